package gitops

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
)

const joinedTitle = `Set the requests and limits of several workloads

Their new lines touch or share a key, so Git can revert them only together.

`

// joinEntangled makes one commit of the steps that can't be reverted alone. Helm values that share a new key are the
// usual case: if that key stayed behind without a value, it would remove the chart's defaults.
func joinEntangled(ctx context.Context, steps []step) (joined []step, err error) {
	steps = slices.Clone(steps)
	for i, s := range steps {
		later := steps[i+1:]
		var last []sources.File
		for _, next := range later {
			last = withFiles(last, next.files)
		}
		_, err := s.takenOutOf(ctx, last)
		switch {
		case err == nil || s.message == apartMessage:
			joined = append(joined, s)
			continue
		case errors.Is(err, errConflict):
			err = s.moveInto(ctx, later)
		}
		if err != nil {
			return nil, fmt.Errorf("checking that the commit of %s can be reverted: %w", s.workload, err)
		}
	}
	return joined, nil
}

// moveInto joins s with the first of the later steps that builds on it, and lets the others before that pass.
func (s step) moveInto(ctx context.Context, later []step) error {
	s.files = slices.Clone(s.files)
	for i, next := range later {
		alone, err := s.takenOutOf(ctx, next.files)
		if errors.Is(err, errConflict) || i == len(later)-1 {
			message := joinedTitle + strings.ReplaceAll(s.message+"\n\n"+next.message, joinedTitle, "")
			later[i] = step{next.workload, message, slices.Concat(s.records, next.records), withFiles(s.files, next.files)}
			return nil
		}
		if err != nil {
			return err
		}
		for n, f := range alone {
			if at := indexOf(s.files, f.Path); at >= 0 {
				s.files[at].Before, s.files[at].After = f.After, next.files[n].After
			}
		}
		later[i].files = alone
	}
	return nil
}

// takenOutOf returns the edits that follow s as they would be without it.
func (s step) takenOutOf(ctx context.Context, later []sources.File) (_ []sources.File, err error) {
	later = slices.Clone(later)
	for _, own := range s.files {
		if at := indexOf(later, own.Path); at >= 0 && err == nil {
			later[at].Before = own.Before
			later[at].After, err = reverted(ctx, own, later[at].After)
		}
	}
	return later, err
}

var errConflict = errors.New("the revert conflicts")

// reverted asks Git to take an edit out of a later text.
func reverted(ctx context.Context, edit sources.File, text []byte) ([]byte, error) {
	folder, err := os.MkdirTemp("", "plimsoll-revert-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(folder) }() // it is temporary
	for name, content := range map[string][]byte{"now": text, "after": edit.After, "before": edit.Before} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o600); err != nil {
			return nil, err
		}
	}
	merged, err := exec.CommandContext(ctx, "git", "-C", folder, "merge-file", "-p", "now", "after", "before").Output()
	// Git merges no file that it takes for binary, as it does UTF-16.
	if err != nil && (bytes.Contains(merged, []byte("<<<<<<<")) || bytes.ContainsRune(text, 0)) {
		return nil, errConflict
	}
	return merged, err
}

// withFiles has one edit for each file.
func withFiles(first, then []sources.File) []sources.File {
	all := slices.Clone(first)
	for _, f := range then {
		if at := indexOf(all, f.Path); at >= 0 {
			all[at].After = f.After
		} else {
			all = append(all, f)
		}
	}
	return all
}

func indexOf(files []sources.File, path string) int {
	return slices.IndexFunc(files, func(f sources.File) bool { return f.Path == path })
}
