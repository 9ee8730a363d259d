package copies

import (
	"reflect"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestFullHeapsKeepTheOptionsOfThePod(t *testing.T) {
	const limited = "resources: {limits: {memory: 1Gi}}, "
	for _, c := range []struct{ name, before, after string }{
		{"no variables", limited, limited + `env: [{name: _J, value: FILL}]`},
		{"no limit", ``, ``},
		{"a value", limited + `env: [{name: _J, value: -Da=b}]`, limited + `env: [{name: _J, value: -Da=b FILL}]`},
		{"valueFrom", limited + `env: [{name: _J, valueFrom: {secretKeyRef: {name: a, key: b}}}]`,
			limited + `env: [{name: _J}, {name: _J, valueFrom: {secretKeyRef: {name: a, key: b}}}, {name: _J, value: $(_J) FILL}]`},
		{"envFrom", limited + `envFrom: [{secretRef: {name: a}}, {prefix: X, configMapRef: {name: b}}]`,
			limited + `envFrom: [{secretRef: {name: a}}, {prefix: X, configMapRef: {name: b}}],
				env: [{name: _J}, {name: _J, valueFrom: {secretKeyRef: {name: a, key: _J, optional: true}}}, {name: _J, value: $(_J) FILL}]`},
	} {
		t.Run(c.name, func(t *testing.T) {
			with := func(fields string) (o map[string]any) {
				fields = strings.NewReplacer("_J", "_JAVA_OPTIONS", "\t", " ", "FILL", runtimes.HeapChanges{Full: []string{"app"}}.Options("app", runtimes.Program{}, scenarios.MiB)).Replace(fields)
				if err := yaml.Unmarshal([]byte("spec: {template: {spec: {containers: [{name: app, "+fields+"}]}}}"), &o); err != nil {
					t.Fatal(err)
				}
				return o
			}
			live := objects.Of(with(c.before))
			k := &Copy{Kube: &kube.Kube{Reader: deployed.Reader{Initial: live}}, manifest: live}
			e := objects.NewEdit(live.Object)
			for _, step := range []struct {
				full []string
				want string
			}{{[]string{"app"}, c.after}, {[]string{"app"}, c.after}, {nil, c.before}} {
				if err := k.ChangeHeaps(runtimes.HeapChanges{Full: step.full}); err != nil {
					t.Fatal(err)
				}
				if err := k.AdaptTemplate(e); err != nil || !reflect.DeepEqual(e.Object, with(step.want)) {
					t.Errorf("got %v, %v; want %s", e.Object, err, step.want)
				}
				k.HeapChanges = k.NextHeapChanges
			}
		})
	}
}

func TestOurVariableKeepsTheHeapOfTheImage(t *testing.T) {
	from := []core.EnvFromSource{{ConfigMapRef: &core.ConfigMapEnvSource{}}}
	for want, c := range map[string]core.Container{
		"-Xmx1g ours": {},
		"-Xmx1g":      {EnvFrom: from}, // until a later entry replaces it
		"-Xmx2g ours": {Env: []core.EnvVar{{Name: runtimes.FillVariable, Value: "-Xmx2g"}}},
	} {
		if got := withJavaOptions(c, "-Xmx1g", "ours"); got[0].Value != want {
			t.Errorf("got %+v, want %s first", got, want)
		}
	}
}
