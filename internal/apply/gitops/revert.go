package gitops

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// Merged are our commits in the history of a checkout.
type Merged struct{ commits []commit }

// MergedIn is empty for a folder without Git.
func MergedIn(ctx context.Context, folder string) Merged {
	commits, _ := repository{root: folder}.withRecords(ctx, "HEAD") // then verify prints a command for the cluster
	return Merged{slices.DeleteFunc(commits, func(c commit) bool { return strings.HasPrefix(c.message, revertsTitle) })}
}

// Revert returns the command that undoes a change of a workload, and the place that it edits. They are empty unless
// one commit has made exactly that change, and no other place has got the same: that may be another cluster.
func (m Merged) Revert(namespace, kind, name string, before, after trial.Settings) (command, place string) {
	own := beforePlace(namespace, kind, name)
	for _, c := range m.commits {
		if !strings.Contains(c.message, own) {
			continue
		}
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

// Before returns what a workload had before the commit that gave it its present values, and when that was written.
// It is nil if none of ours did.
func (m Merged) Before(namespace, kind, name string, now trial.Settings) (trial.Settings, time.Time) {
	own := beforePlace(namespace, kind, name)
	for _, c := range m.commits {
		if !strings.Contains(c.message, own) {
			continue
		}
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

func countChanges(before, after trial.Settings) (n int) {
	for _, v := range trial.UnchangedValues(after, "") {
		if s := (slot{Limit: v.Limit, setting: v.Setting}); s.in(before) != v.Now {
			n++
		}
	}
	return n
}
