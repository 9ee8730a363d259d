package sources

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// Places returns the requests and limits of a workload in each place of the whole checkout that deploys it, for the
// containers of want.Settings. The keys are like Edit.Place. A place that probably has the workload, but can't be
// rendered, has nil.
func (p *Planner) Places(ctx context.Context, want Want) (map[string]trial.Settings, error) {
	s, err := p.NewSearch(ctx, want.Workload)
	if err != nil {
		return nil, err
	}
	s.FindRoots()
	places := map[string]trial.Settings{}
	for _, r := range s.Roots {
		if r.Only != "" {
			continue
		}
		found := s.LookIn([]*render.Root{r})
		if len(found.Broken) > 0 {
			places[s.Describe(r)] = nil
		}
		for _, o := range found.Matches {
			places[s.Describe(r)] = lists.Map(want.Settings, func(c trial.ContainerSettings) trial.ContainerSettings {
				c.Resources = render.ContainerOf(o.Value, o.Value, c).Resources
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
	_, missing := os.Stat(filepath.Join(p.Where.Root, name))
	return isOfHelm && missing == nil && (p.Where.Chart != "" || len(p.Where.Values) > 0)
}
