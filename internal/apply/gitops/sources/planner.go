package sources

import (
	"context"

	"github.com/plimsoll/plimsoll/internal/render"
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
