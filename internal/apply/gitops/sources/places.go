package sources

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

type absentError struct{ error }

func (e absentError) Unwrap() error { return e.error }

// IsAbsent reports whether Plan has failed because nothing below Where.Path renders the workload.
func IsAbsent(err error) bool { return errors.As(err, new(absentError)) }

// Places returns the requests and limits of a workload in each place of the whole checkout that deploys it, for the
// containers of want.Settings. The keys are like Edit.Place. A place that probably has the workload, but can't be
// rendered, has nil.
func (p *Planner) Places(ctx context.Context, want Want) (map[string]trial.Settings, error) {
	s, err := p.newSearch(ctx, want)
	if err != nil {
		return nil, err
	}
	s.findRoots()
	places := map[string]trial.Settings{}
	for _, r := range s.roots {
		if r.only != "" {
			continue
		}
		found := s.lookIn([]*root{r})
		if len(found.broken) > 0 {
			places[s.describe(r)] = nil
		}
		for _, o := range found.matches {
			places[s.describe(r)] = lists.Map(want.Settings, func(c trial.ContainerSettings) trial.ContainerSettings {
				c.Resources = containerOf(o.value, o.value, c).Resources
				return c
			})
		}
	}
	return places, ctx.Err()
}

// HasValuesOf reports whether a place is a file of Helm values that the checkout still has. Places misses such a
// file if only the user's flags tie it to its chart.
func (p *Planner) HasValuesOf(place string) bool {
	name, isOfHelm := strings.CutPrefix(place, "the Helm values ")
	name, _, _ = strings.Cut(name, " for the chart ")
	_, missing := os.Stat(filepath.Join(p.where.Root, name))
	return isOfHelm && missing == nil && (p.where.Chart != "" || len(p.where.Values) > 0)
}
