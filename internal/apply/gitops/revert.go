package gitops

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// Merged is the history of a checkout.
type Merged struct {
	// commits are ours.
	commits []commit
	// past is nil for a folder without Git.
	past      *past
	isShallow bool
}

// MergedIn is empty for a folder without Git. It has to be closed.
func MergedIn(ctx context.Context, folder string) Merged {
	root, err := repository{root: folder}.git(ctx, nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return Merged{} // then verify prints a command for the cluster
	}
	scratch, err := os.MkdirTemp("", "plimsoll-git-")
	if err != nil {
		return Merged{}
	}
	r := repository{root: root, index: filepath.Join(scratch, "index")}
	commits, _ := r.withRecords(ctx, "HEAD") // a repository without a commit has none
	commits = slices.DeleteFunc(commits, func(c commit) bool { return strings.HasPrefix(c.message, revertsTitle) })
	where := render.Where{Root: root, Path: root}
	where.Remotes, where.Branch = r.identity(ctx)
	return Merged{commits, newPast(r, "HEAD", where, scratch), r.isShallow(ctx)}
}

// Close removes the copies of earlier commits.
func (m Merged) Close() {
	if m.past != nil {
		m.past.close()
		_ = os.RemoveAll(m.past.scratch) // the system cleans up what stays
	}
}

// Revert returns the command that undoes a change of a workload, and the place that it edits. They are empty unless
// one commit has made exactly that change, and no other place has got the same: that may be another cluster.
func (m Merged) Revert(namespace, kind, name string, before, after trial.Settings) (command, place string) {
	own := beforePlace(namespace, kind, name)
	for _, c := range m.commits {
		changes := slices.DeleteFunc(c.records(), func(r record) bool { return r.from == r.to })
		isOther := func(r record) bool {
			return !strings.HasPrefix(r.workload, own) || r.from != r.in(before) || r.to != r.in(after)
		}
		switch {
		case len(changes) == 0 || len(changes) != countChanges(before, after) || slices.ContainsFunc(changes, isOther):
		case command == "":
			command, place = "git revert "+c.short(), strings.TrimPrefix(changes[0].workload, own)
		case changes[0].workload != own+place:
			return "", ""
		}
	}
	return command, place
}

// Before returns what a workload had before it got its present values, and when that change was committed. It
// returns nil if there was no change after since. known is false if Git can't tell.
func (m Merged) Before(ctx context.Context, since time.Time, namespace, kind, name string, now trial.Settings,
) (before trial.Settings, at time.Time, known bool) {
	if before, at = m.recorded(namespace, kind, name, now); at.After(since) {
		return before, at, true
	}
	if m.past == nil {
		return nil, time.Time{}, false
	}
	want := sources.Want{Kind: kind, Namespace: namespace, Name: name, Settings: now}
	// Each place with the present values may be that of this cluster, so all of them have to agree.
	for place, settings := range m.past.placesAt(ctx, m.past.tip, want) {
		if !slices.Equal(settings, now) {
			continue
		}
		earlier, until := m.past.lastOther(ctx, since, want, place)
		if known && !slices.Equal(earlier, before) {
			return nil, time.Time{}, false
		}
		before = earlier
		at = until
		known = true
	}
	sawAll := !m.isShallow && ctx.Err() == nil
	if !known || (before == nil && !sawAll) {
		return nil, time.Time{}, false
	}
	return before, at, true
}

// recorded is Before for a change that our trailers record. It returns nil if none does.
func (m Merged) recorded(namespace, kind, name string, now trial.Settings) (trial.Settings, time.Time) {
	own := beforePlace(namespace, kind, name)
	for _, c := range m.commits {
		changes := slices.DeleteFunc(c.records(), func(r record) bool { return !strings.HasPrefix(r.workload, own) })
		if len(changes) == 0 || slices.ContainsFunc(changes, func(r record) bool { return r.to != r.in(now) }) {
			continue // it may be for another cluster
		}
		values := trial.UnchangedValues(now, "")
		for i, v := range values {
			if r, changed := memory(changes).last(slot{changes[0].workload, v.Limit, v.Setting}); changed {
				values[i].Now = r.from
			}
		}
		return trial.Proposal{Values: values}.Today(), changes[0].at
	}
	return nil, time.Time{}
}

func countChanges(before, after trial.Settings) int {
	return lists.Count(trial.UnchangedValues(after, ""), func(v trial.ProposedValue) bool {
		return slot{Limit: v.Limit, setting: v.Setting}.in(before) != v.Now
	})
}
