package gitops

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
)

// ignoredAmong returns the files that Git ignores. It asks Git, because a committed file is not ignored even if a
// pattern matches it, and because patterns also come from outside the checkout. A folder without Git ignores nothing.
func (c Config) ignoredAmong(ctx context.Context, files []string) []string {
	if len(files) == 0 {
		return nil
	}
	names := []byte(strings.Join(files, "\x00"))
	listed, _ := repository{root: c.Root}.git(ctx, names, "check-ignore", "-z", "--stdin") // it fails if none is ignored
	return strings.FieldsFunc(listed, func(r rune) bool { return r == 0 })
}

// unseenValues returns the files of values that no commit can hold: those that Git ignores, and those that lie in no
// checkout. Teams keep passwords in such files, so the edit goes to the last of the other files.
func (c Config) unseenValues(ctx context.Context) []string {
	if slices.Contains(c.Allow, apply.AllowIgnored) || !render.IsInCheckout(c.Root) {
		return nil
	}
	unseen := lists.Filter(c.Values, func(file string) bool {
		return !render.IsInCheckout(file) || len(c.ignoredAmong(ctx, []string{file})) > 0
	})
	if n := len(c.Values); n > 0 && slices.Contains(unseen, c.Values[n-1]) {
		c.Say("Git ignores or does not have " + filepath.Base(c.Values[n-1]) + ", so that file is not edited.")
	}
	return unseen
}

// checkIgnored refuses an edit of a file that Git ignores, because no commit would deploy the values. The edits for a
// branch are made in a copy that has only committed files.
func (c Config) checkIgnored(ctx context.Context, e sources.Edit) error {
	if c.past != nil || slices.Contains(c.Allow, apply.AllowIgnored) {
		return nil
	}
	ignored := c.ignoredAmong(ctx, paths(e))
	if len(ignored) == 0 {
		return nil
	}
	why := fmt.Errorf("no commit would have the new values, because Git ignores %s", strings.Join(ignored, ", "))
	return fault.WithRemedy(why, fault.Allow("point --to at files that Git tracks, or", apply.AllowIgnored))
}
