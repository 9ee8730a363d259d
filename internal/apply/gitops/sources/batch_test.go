package sources

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/test/chart"
)

// Plan has a planner of its own.
func Plan(ctx context.Context, want Want, where render.Where) (Edit, error) {
	p, err := NewPlanner(where)
	if err != nil {
		return Edit{}, err
	}
	defer p.Close()
	return p.Plan(ctx, want)
}

// The draft for the worker would hide that the one for web reaches it.
func TestAKeyThatOthersFallBackOnGetsNoDraft(t *testing.T) {
	chart.NeedHelm(t)
	const deployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s},
  spec: {template: {spec: {containers: [{name: app, image: "web:1", resources: {{ toJson (%s) }} }]}}}}`
	for resources, want := range map[string]error{"": nil, " | default .Values.resources": ErrNoDraft} {
		root := checkoutOf(t, files{
			"Chart.yaml":            "{apiVersion: v2, name: web, version: 1.0.0}",
			"values.yaml":           "resources: {limits: {memory: 1Gi}}\nworker: {resources: {}}\n",
			"templates/web.yaml":    fmt.Sprintf(deployment, "web", ".Values.resources"),
			"templates/worker.yaml": fmt.Sprintf(deployment, "worker", ".Values.worker.resources"+resources),
		})
		p, err := NewPlanner(render.Where{Root: root, Path: root})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Close)
		if _, err := p.Draft(t.Context(), memory()); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

// compareWithDraft fails if a proven draft is not the edit that Plan has found.
func compareWithDraft(t *testing.T, want Want, where render.Where, planned Edit) {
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
	e.ConfigMap, planned.ConfigMap = nil, nil // functions are never equal
	if e.draft, e.Rendered, planned.Rendered = nil, nil, nil; !reflect.DeepEqual(e, planned) {
		t.Errorf("the draft, for %d roots:\n%s\nthe plan, for %d:\n%s", e.Roots, e.Diff(), planned.Roots, planned.Diff())
	}
}
