package sources

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/trial"
)

// Planner plans the edits of one checkout. Nothing but its own edits may change the checkout meanwhile.
type Planner struct {
	*render.Renderer
	batch batch
}

// NewPlanner returns one that has to be closed.
func NewPlanner(where render.Where) (*Planner, error) {
	renderer, err := render.NewRenderer(where)
	return &Planner{Renderer: renderer}, err
}

// Plan returns the edit that gives the workload what it wants, and changes no file.
func (p *Planner) Plan(ctx context.Context, want Want) (Edit, error) {
	s, err := p.begin(ctx, want)
	if err != nil {
		return Edit{}, err
	}
	return s.run()
}

// begin returns a search that plans the edit for want.
func (p *Planner) begin(ctx context.Context, want Want) (*search, error) {
	s, err := p.NewSearch(ctx, want.Workload)
	if err != nil {
		return nil, err
	}
	return &search{Search: *s, ctx: ctx, want: want, batch: &p.batch, random: map[string]bool{}}, nil
}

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
				c.Resources = render.ContainerOf(o.Value, c).Resources
				return c
			})
		}
	}
	return places, ctx.Err()
}

// HasValuesOf reports whether a place is a file of Helm values that the checkout still has. Places misses such a
// file if only the user's flags tie it to its chart.
func (p *Planner) HasValuesOf(ctx context.Context, want Want, place string) bool {
	s, err := p.NewSearch(ctx, want.Workload)
	return err == nil && (p.Where.Chart != "" || len(p.Where.Values) > 0) && s.HasValuesNamed(place)
}
