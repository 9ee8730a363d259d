package scan

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

// vpa recommends target for the container app of a workload in the namespace shop.
func vpa(name, kind, workload string, target map[string]any) unstructured.Unstructured {
	return unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": name, "namespace": "shop"},
		"spec":     map[string]any{"targetRef": map[string]any{"kind": kind, "name": workload}},
		"status": map[string]any{"recommendation": map[string]any{"containerRecommendations": []any{
			map[string]any{"containerName": "app", "target": target}, map[string]any{"containerName": "gone", "target": target}}}},
	}}
}

func running(namespace, kind, name string) ranking.Workload {
	return ranking.Workload{Namespace: namespace, Kind: kind, Name: name, Containers: []ranking.Container{{Name: "app"}}}
}

func TestRecommendationsGoToTheirContainers(t *testing.T) {
	r := ranking.Reading{Workloads: []ranking.Workload{running("shop", "Deployment", "web"), running("shop", "StatefulSet", "web"), running("other", "Deployment", "web"),
		running("shop", "Deployment", "odd")}}
	addVPAs(&r, []unstructured.Unstructured{
		vpa("a", "Deployment", "web", map[string]any{"cpu": "25m", "memory": "262144k"}),
		vpa("b", "Deployment", "web", map[string]any{"cpu": "11m"}),
		vpa("c", "StatefulSet", "web", map[string]any{"memory": "64Mi"}),
		vpa("d", "Deployment", "odd", map[string]any{"cpu": "much"}),
	})
	want := []ranking.Container{{Name: "app", VPACPU: new(scenarios.MilliCPU(25)), VPAMemory: new(250 * scenarios.MiB)},
		{Name: "app", VPAMemory: new(64 * scenarios.MiB)}, {Name: "app"}, {Name: "app"}}
	for i, w := range r.Workloads {
		if diff := cmp.Diff(want[i], w.Containers[0]); diff != "" {
			t.Errorf("%s %s/%s: %s", w.Namespace, w.Kind, w.Name, diff)
		}
	}
	if len(r.Unread) != 1 || !strings.Contains(r.Unread[0], "VPA d") {
		t.Errorf("unread: %q", r.Unread)
	}
}

func TestMissingVPAsReplaceNone(t *testing.T) {
	r := ranking.Reading{Workloads: []ranking.Workload{running("shop", "Deployment", "api"), running("shop", "Deployment", "web"), running("shop", "Job", "import"),
		running("shop", "Rollout", "web"), running("other", "Deployment", "api")}}
	addVPAs(&r, []unstructured.Unstructured{vpa("web", "Deployment", "api", nil)})
	want := []ranking.VPA{{Namespace: "shop", Name: "web-2", TargetKind: "Deployment", TargetName: "web"}, {Namespace: "shop", Name: "web-3", TargetKind: "Rollout", TargetName: "web"}, {Namespace: "other", Name: "api", TargetKind: "Deployment", TargetName: "api"}}
	if diff := cmp.Diff(want, r.MissingVPAs()); diff != "" {
		t.Error(diff)
	}
}
