package snapshot

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
)

const webDeployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas:
  template:
    spec:
      containers: [{name: app, resources: {limits: {memory: 256Mi}}}]
`

const webVPA = `---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: {name: web}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  updatePolicy:
    updateMode: Recreate
`

func checked(text string) ([]unstructured.Unstructured, []string, error) {
	set, err := manifest.Parse("f", []byte(text))
	if err != nil {
		return nil, nil, err
	}
	return Checked(set)
}

func TestChecked(t *testing.T) {
	for _, test := range []struct{ from, to, want string }{
		{"", "", ""},
		{"256Mi", "256m", "f: document 1, line 1: Deployment web: the memory limit of container app is 256m, which is 0.256 bytes; did you mean 256Mi?"},
		{"256Mi", "256", "which is 256 bytes; write a unit such as Mi"},
		{"256Mi", "1288490188800m", ""},
		{"Recreate", "Off", `f: document 2, line 16: VerticalPodAutoscaler web: spec.updatePolicy.updateMode is read as true or false, but must be text; write "Off", in quotes`},
		{"name: app,", "name: app, env: [{name: PORT, value: 8080}],", `line 8: Deployment web: spec.containers.0.env.0.value is read as a number, but must be text; write "8080", in quotes`},
		{"Deployment, name: web", "Deployment, name: wbe", "VerticalPodAutoscaler web: not checked: its target, Deployment wbe, is not among these workloads"},
		{"autoscaling.k8s.io/v1", "autoscaling/v1", "not checked: its apiVersion is autoscaling/v1, but this kind belongs to autoscaling.k8s.io"},
		{"---\n", webVPA + "---\n", "it is given twice, first in f: document 2, line 10"},
		{"---\n", "---\n{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: r}, spec: {workloadRef: {name: web}}}\n---\n", "Rollout r: not checked"},
	} {
		_, warnings, err := checked(strings.Replace(webDeployment+webVPA, test.from, test.to, 1))
		got := strings.Join(warnings, "\n")
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: %q, want %q", test.to, got, test.want)
		}
	}
}

// With the index, each workload gets the snapshot that it gets from all objects.
func TestIndexLosesNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(of ...string) string { return of[random.IntN(len(of))] }
	labels := func() string { return pick("{}", "{app: a}", "{app: b}", "{app: a, tier: x}", "{tier: x}") }
	selector := func() string {
		return fmt.Sprintf("{matchLabels: %s, matchExpressions: [%s]}", labels(),
			pick("", "", "{key: app, operator: In, values: [a, b]}", "{key: app, operator: NotIn, values: [a]}", "{key: tier, operator: Exists}"))
	}
	var text strings.Builder
	add := func(apiVersion, kind, more, format string, args ...any) {
		fmt.Fprintf(&text, "---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: %q%s}, spec: {%s}}\n",
			apiVersion, kind, pick("a", "b", "c"), pick("", "one", "two"), more, fmt.Sprintf(format, args...))
	}
	for range 30 {
		add("apps/v1", pick("Deployment", "StatefulSet"), "", "selector: %s, template: {metadata: {labels: %s}}", selector(), labels())
		add("policy/v1", "PodDisruptionBudget", "", "minAvailable: 1, selector: %s", selector())
		add("autoscaling/v2", "HorizontalPodAutoscaler", "", "scaleTargetRef: {kind: Deployment, name: %s}", pick("a", "b"))
		add("keda.sh/v1alpha1", "ScaledObject", "", "scaleTargetRef: {name: %s}", pick("a", "c"))
		add("v1", "Pod", ", ownerReferences: [{name: x}], labels: "+labels(), "")
		add("v1", pick("ResourceQuota", "Node", "Service"), "", "")
	}
	objects, _, err := checked(text.String())
	if err != nil {
		t.Fatal(err)
	}
	x, found := newIndex(objects), 0
	for i := 0; i < len(objects); i += 6 {
		want, err := build(objects[i], objects, x.configMapsOf(objects[i]))
		got, err2 := build(objects[i], x.around(objects[i]), x.configMapsOf(objects[i]))
		if diff := cmp.Diff(want, got); err != nil || err2 != nil || diff != "" {
			t.Fatalf("%v, %v\n%s", err, err2, diff)
		}
		found += min(len(got.PDBs), len(got.HPAs), len(got.Pods), len(got.Quotas))
	}
	if found == 0 {
		t.Error("no workload has objects of every kind")
	}
}
