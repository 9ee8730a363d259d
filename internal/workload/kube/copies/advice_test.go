package copies

import (
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAdviceIsFollowedOnlyOnACopy(t *testing.T) {
	limits := trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 500, MemoryLimit: 400 * scenarios.MiB}}}
	for _, c := range []struct{ name, before, after string }{
		{"it fits", `env: [{name: GOMEMLIMIT, value: 350MiB}]`, `env: [{name: GOMEMLIMIT, value: 350MiB}]`},
		{"beside a secret",
			`env: [{name: GOMEMLIMIT, value: 1GiB}, {name: A, valueFrom: {secretKeyRef: {name: a, key: b}}}], args: [-prefix, ""]`,
			`env: [{name: GOMEMLIMIT, value: 360MiB}, {name: A, valueFrom: {secretKeyRef: {name: a, key: b}}}], args: [-prefix, ""]`},
		{"a new variable", `env: [{name: GOGC, value: "off"}]`, `env: [{name: GOGC, value: "off"}, {name: GOMEMLIMIT, value: 360MiB}]`},
		{"set elsewhere",
			`env: [{name: GOGC, value: "off"}, {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}]`,
			`env: [{name: GOGC, value: "off"}, {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}]`},
		{"a heap of fixed size", `command: [java, -Xms1g, -Xmx1g]`, `command: [java, "-XX:MaxRAMPercentage=75.0"]`},
		{"among other options",
			`env: [{name: JAVA_TOOL_OPTIONS, value: "-Da=b -Xmx1g"}]`, `env: [{name: JAVA_TOOL_OPTIONS, value: "-Da=b -XX:MaxRAMPercentage=75.0"}]`},
		{"the image's command", `args: [--max-old-space-size=900, a.js]`, `args: [--max-old-space-size=300, a.js]`},
		{"command and arguments", `command: [gunicorn, -w], args: ["16", app]`, `command: [gunicorn, -w, "3", app]`},
	} {
		t.Run(c.name, func(t *testing.T) {
			with := func(fields string) (o map[string]any) {
				if err := yaml.Unmarshal([]byte("spec: {template: {spec: {containers: [{name: app, "+fields+"}]}}}"), &o); err != nil {
					t.Fatal(err)
				}
				return o
			}
			live := objects.Of(with(c.before))
			k := &Copy{Kube: &kube.Kube{Reader: deployed.Reader{Initial: live}}, manifest: live}
			k.FollowAdvice(k.Advise(limits))
			for s, want := range map[kube.Subject]string{&kube.Live{Kube: k.Kube}: c.before, k: c.after} {
				e := objects.NewEdit(live.Object)
				if err := s.AdaptTemplate(e); err != nil || !reflect.DeepEqual(e.Object, with(want)) {
					t.Errorf("got %v, %v; want %s", e.Object, err, want)
				}
			}
		})
	}
}
