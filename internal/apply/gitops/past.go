package gitops

import (
	"context"
	"fmt"
	"iter"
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

// past renders the checkout as earlier commits had it. That shows the changes which left no trailer: those by hand,
// and those whose messages a squash has dropped.
type past struct {
	repository repository
	tip        string
	// where is the checkout at tip. Each earlier commit gets a folder in scratch.
	where    render.Where
	scratch  string
	planners map[string]*sources.Planner
	states   map[time.Time][]state
}

// mostStates are rendered of a history, however many commits it has. A value that has lasted only between two of them
// is missed.
const mostStates = 8

// state is a commit, and the time at which the next one replaced it.
type state struct {
	id    string
	until time.Time
}

func newPast(r repository, tip string, where render.Where, scratch string) *past {
	return &past{r, tip, where, scratch, map[string]*sources.Planner{}, map[time.Time][]state{}}
}

func (p *past) close() {
	for _, planner := range p.planners {
		if planner != nil {
			planner.Close()
		}
	}
}

// statesSince returns states of the branch before its tip, the newest first: those before the commits that name CPU or
// memory, evenly spaced if there are too many. The last one is that of since.
func (p *past) statesSince(ctx context.Context, since time.Time) []state {
	since = since.Truncate(time.Hour)
	if known, isRead := p.states[since]; isRead {
		return known
	}
	states := p.statesBefore(ctx, since, "-m", "--no-patch", "--regexp-ignore-case", "-Gcpu|memory")
	if all := p.statesBefore(ctx, since); len(all) > 0 {
		states = lists.AppendNew(states, all[len(all)-1])
	}
	if len(states) > mostStates {
		spaced := make([]state, mostStates)
		for i := range spaced {
			spaced[i] = states[i*(len(states)-1)/(mostStates-1)]
		}
		states = spaced
	}
	p.states[since] = states
	return states
}

// statesBefore returns the parent of each commit after since that the options of "git log" select.
func (p *past) statesBefore(ctx context.Context, since time.Time, options ...string) (all []state) {
	command := []string{"log", "--first-parent", "--no-show-signature", "--format=%ct %P", fmt.Sprint(-mostCommits),
		"--since=" + since.Format(time.RFC3339)}
	command = slices.Concat(command, options, []string{p.tip, "--"})
	listed, _ := p.repository.git(ctx, nil, command...) // then there are none
	for line := range strings.Lines(listed) {
		var seconds int64
		var parent string
		if _, err := fmt.Sscan(line, &seconds, &parent); err == nil {
			all = append(all, state{parent, time.Unix(seconds, 0)})
		}
	}
	return all
}

// placesAt returns the settings of a workload in each place of a commit. It is empty if the commit can't be rendered.
func (p *past) placesAt(ctx context.Context, id string, want sources.Want) map[string]trial.Settings {
	planner, isTried := p.planners[id]
	if !isTried {
		root := filepath.Join(p.scratch, id)
		if os.MkdirAll(root, 0o700) == nil && p.repository.export(ctx, id, root) == nil {
			planner, _ = sources.NewPlanner(movedTo(root, p.where)) // without a scratch folder, only charts fail
		}
		p.planners[id] = planner
	}
	if planner == nil {
		return nil
	}
	places, _ := planner.Places(ctx, want) // an old commit that is broken shows nothing
	return places
}

// settingsSince yields what a workload had in a place, and until when, the newest first. A commit that lacks the place
// counts if it has the workload in only one other place, from where the files were then moved.
func (p *past) settingsSince(ctx context.Context, since time.Time, want sources.Want, place string,
) iter.Seq2[time.Time, trial.Settings] {
	return func(yield func(time.Time, trial.Settings) bool) {
		for _, s := range p.statesSince(ctx, since) {
			places := p.placesAt(ctx, s.id, want)
			for name, settings := range places {
				if (name == place || len(places) == 1) && settings != nil && !yield(s.until, settings) {
					return
				}
			}
		}
	}
}

// lastOther returns the newest settings of a workload that differ from want.Settings, and until when it had them. It
// returns nil if it has had no others after since.
func (p *past) lastOther(ctx context.Context, since time.Time, want sources.Want, place string,
) (trial.Settings, time.Time) {
	for until, settings := range p.settingsSince(ctx, since, want, place) {
		if !slices.Equal(settings, want.Settings) {
			return settings, until
		}
	}
	return nil, time.Time{}
}

// movedTo returns where for a copy of its checkout in the folder root.
func movedTo(root string, where render.Where) render.Where {
	move := func(path string) string {
		if slices.Contains(where.Unseen, path) { // no commit has this file
			return path
		}
		if below, err := filepath.Rel(where.Root, path); err == nil && filepath.IsLocal(below) {
			return filepath.Join(root, below)
		}
		return path
	}
	moved := where
	moved.Root = root
	moved.Path = move(where.Path)
	moved.Chart = move(where.Chart)
	moved.Values = lists.Map(where.Values, move)
	return moved
}
