package gitops

import (
	"context"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// Merged are our commits in the history of a checkout.
type Merged struct{ records memory }

// MergedIn is empty for a folder without Git.
func MergedIn(ctx context.Context, folder string) Merged {
	records, _ := repository{root: folder}.remember(ctx, "HEAD") // then verify prints a command for the cluster
	return Merged{records}
}

// Revert returns the command that undoes a change of a workload. It is empty unless one commit has made that change and
// nothing else, and no other place has got the same: that may be another cluster.
func (m Merged) Revert(namespace, kind, name string, before, after trial.Settings) string {
	isOwn := func(r record) bool {
		return strings.HasPrefix(r.workload, beforePlace(namespace, kind, name)) &&
			r.from == r.in(before) && r.to == r.in(after)
	}
	var newest record
	for _, r := range m.records {
		doesMore := func(other record) bool { return other.commit == r.commit && !isOwn(other) }
		switch {
		case !isOwn(r) || r.from == r.to || slices.ContainsFunc(m.records, doesMore):
		case newest.commit == "":
			newest = r
		case r.workload != newest.workload:
			return ""
		}
	}
	if newest.commit == "" {
		return ""
	}
	return "git revert " + newest.commit
}
