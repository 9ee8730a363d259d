package sources

import (
	"context"
	"reflect"
	"testing"
)

// Plan has a planner of its own.
func Plan(ctx context.Context, want Want, where Where) (Edit, error) {
	p, err := NewPlanner(where)
	if err != nil {
		return Edit{}, err
	}
	defer p.Close()
	return p.Plan(ctx, want)
}

// compareWithDraft fails if a proven draft is not the edit that Plan has found.
func compareWithDraft(t *testing.T, want Want, where Where, planned Edit) {
	p, err := NewPlanner(where)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	e, err := p.Draft(t.Context(), want)
	if p.Keep(e); err != nil || !p.Prove() {
		t.Log("no draft:", err)
		return
	}
	if e.draft, e.Rendered, planned.Rendered = nil, nil, nil; !reflect.DeepEqual(e, planned) {
		t.Errorf("the draft, for %d roots:\n%s\nthe plan, for %d:\n%s", e.Roots, e.Diff(), planned.Roots, planned.Diff())
	}
}
