package copies

import (
	"reflect"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	typed "k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

func patchedCopy(t *testing.T, patch string) (*Copy, error) {
	t.Helper()
	file, err := scenarios.Read("f", []byte(`
workload: {kind: kubernetes, object: deploy/web, port: 80, containers: [{name: app}, {name: proxy, tune: false}], copy_patch: `+patch+`}
traffic: {hits: [{name: a, path: /}]}
scenarios: [{name: s, kind: soak, rate: 1/s, for: 1m}]
slos: [p99 < 1s]`), scenarios.Environment{})
	if err != nil {
		return nil, err
	}
	k := copyIn(&kubernetes.Client{Typed: typed.NewSimpleClientset()},
		deployed.Target{Kind: deployed.Deployment, Object: "web"})
	k.SetFile(file)
	k.Initial = objects.Of(
		parse(t, `{"spec":{"template":{"spec":{"volumes":[{"name":"files","nfs":{"server":"s","path":"/"}}],
	 "initContainers":[{"name":"migrate"}],
	 "containers":[{"name":"app","image":"web","env":[{"name":"URL","valueFrom":{"secretKeyRef":{"name":"live","key":"url"}}},{"name":"KEY","value":"live"}]},{"name":"proxy"}]}}}}`))
	k.manifest = newManifest(k.Original(), deployed.CopyName(k.Original().Object), k.Initial, nil, false)
	return k, k.patch(file.Workload.CopyPatch.Reveal(), k.SettingSources(t.Context(), true))
}

func TestPatchedCopy(t *testing.T) {
	k, err := patchedCopy(t, `{spec: {volumes: [{name: files, emptyDir: {}}], initContainers: [{name: db, restartPolicy: Always, resources: {limits: {cpu: 0.5}}}], `+
		`containers: [{name: app, env: [{name: URL, value: own}, {name: KEY, valueFrom: {secretKeyRef: {name: test, key: k}}}, {name: NEW, value: x}]}, {name: proxy, $patch: delete}]}}`)
	if err != nil {
		t.Fatal(err)
	}
	spec := k.Pod().Spec
	if env := spec.Containers[0].Env; env[0] != (core.EnvVar{Name: "URL", Value: "own"}) || env[1].Value != "" || env[1].ValueFrom.SecretKeyRef.Name != "test" {
		t.Errorf("variables: %+v", env)
	}
	if spec.Volumes[0].NFS != nil || spec.Volumes[0].EmptyDir == nil || spec.InitContainers[0].Name != "db" ||
		len(k.File().Workload.Containers) != 1 {
		t.Errorf("the Pod: %+v\nthe file: %+v", spec, k.File().Workload.Containers)
	}
	want := []string{"adds container db, which is not tuned", "replaces variable URL of container app", "replaces variable KEY of container app",
		"adds variable NEW to container app", "removes container proxy", "sets volume files"}
	if !reflect.DeepEqual(k.patchLines, want) {
		t.Errorf("the plan: %q", k.patchLines)
	}
	if k.Template().Spec.Volumes[0].NFS == nil {
		t.Error("the original was changed")
	}
}

func TestRefusedPatches(t *testing.T) {
	for patch, want := range map[string]string{
		`[a]`:              "a mapping with spec or metadata",
		`{containers: []}`: "a Pod template has spec and metadata",
		`{spec: {containers: [{name: app, enw: []}]}}`:                          "spec.containers[0].enw",
		`{spec: {containers: [{name: app, env: [{name: A, value: 1}]}]}}`:       "env.value",
		`{spec: {containers: [{name: app, env: [{value: hunter2}]}]}}`:          "lacks its name",
		`{spec: {containers: [{name: app, image: other}]}}`:                     "changes its image",
		`{spec: {containers: [{name: app, $patch: delete}]}}`:                   "removes container app",
		`{spec: {containers: [{name: proxy, resources: {limits: {cpu: 1}}}]}}`:  "changes the resources",
		`{metadata: {labels: {plimsoll.dev/copy: null}}}`:                       "changes the label",
		`{spec: {containers: [a], volumes: [{name: [a]}], initContainers: {}}}`: "",
	} {
		if _, err := patchedCopy(t, patch); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v, want %q", patch, err, want)
		}
	}
}
