package kube

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/test/earlier"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var (
	recordWith = flag.String("record-with", "", "a `command` such as \"/tmp/plimsoll tune --live\" for TestRecordAKilledRun")
	recordTo   = flag.String("record-to", "", "the `folder` in test/earlier/testdata that gets what it leaves")
)

// leftBehind are the kinds that a run changes or makes, owners first.
const leftBehind = "leases,deploy,hpa,vpa,networkpolicies,jobs,secrets"

// What a killed run of an earlier version left in a cluster is put there again, and today's restore must undo it.
func TestRestoreAfterAnEarlierVersion(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for _, run := range earlier.RunsWith(t, "objects.json") {
		t.Run(run, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, "deploy/web", workloadOf("Deployment", "")+autoscalers)
			before, names := s.snapshot(t), s.namesOfObjects(t)
			s.putObjects(t, string(earlier.Read(t, run, "objects.json")), names)
			if s.namesOfObjects(t) == names {
				t.Fatal("the run left nothing to restore")
			}
			code, printed := s.run(t, "restore", "-n", s.ns)
			if code != 0 {
				t.Errorf("restore ended with %d:\n%s", code, printed)
			}
			kube.Await(t, "the end of all that the run made", func(context.Context) bool { return s.namesOfObjects(t) == names })
			s.unchanged(t, before, printed)
		})
	}
}

func (s site) namesOfObjects(t *testing.T) string {
	return s.Kubectl(t, "-n", s.ns, "get", leftBehind, "-o", "name")
}

// putObjects replaces the objects that are among existing, and creates the others, under plimsoll's field manager.
func (s site) putObjects(t *testing.T, recorded, existing string) {
	var objects []json.RawMessage
	if err := json.Unmarshal([]byte(recorded), &objects); err != nil {
		t.Fatal(err)
	}
	renamed := []string{"NAMESPACE", s.ns}
	for _, text := range objects {
		var o unstructured.Unstructured
		if err := o.UnmarshalJSON([]byte(strings.NewReplacer(renamed...).Replace(string(text)))); err != nil {
			t.Fatal(err)
		}
		uid, path := string(o.GetUID()), filepath.Join(t.TempDir(), "object.json")
		o.SetUID("")
		if o.GetKind() == "Job" { // a guard that ran would restore by itself
			spec := o.Object["spec"].(map[string]any)
			spec["suspend"], spec["manualSelector"] = true, true
		}
		var content any = o.Object
		command := []string{"create", "-f", path}
		if strings.Contains(existing, strings.ToLower(o.GroupVersionKind().GroupKind().String())+"/"+o.GetName()+"\n") {
			command = []string{"patch", o.GetKind(), o.GetName(), "--type", "json", "--patch-file", path}
			content = []map[string]any{{"op": "add", "path": "/spec", "value": o.Object["spec"]},
				{"op": "add", "path": "/metadata/annotations", "value": o.GetAnnotations()}}
		}
		writeJSON(t, path, content)
		renamed = append(renamed, uid, s.Kubectl(t, append(command, "-n", s.ns, "--field-manager", "plimsoll", "-o", "jsonpath={.metadata.uid}")...))
	}
}

// TestRecordAKilledRun makes the files for the test above, at a release.
func TestRecordAKilledRun(t *testing.T) {
	tier.Proof(t, "go test with PLIMSOLL_TIER=proof, -record-with and -record-to")
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+autoscalers)
	s.write(t, file{Trials: 3, DefaultMemory: true}) // an earlier version may not know the keys
	command := strings.Fields(*recordWith)
	image := kube.PlimsollImage + "-" + filepath.Base(command[0])
	s.PlimsollAs(t, command[0], image)
	cmd := exec.CommandContext(t.Context(), command[0], slices.Concat(command[1:],
		[]string{"--yes", "--kubeconfig", s.Kubeconfig, "--load-from", "job", "--image", image, "--metrics", "metrics-server"})...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.dir, t.Output(), t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "a trial with a Job for its load", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "deploy", "-o", `jsonpath={.items[*].spec.template.metadata.annotations.plimsoll\.dev/trial}`) != "" &&
			s.Kubectl(t, "-n", s.ns, "get", "jobs", "-l", "app.kubernetes.io/component=load", "-o", "name") != ""
	})
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // killed: an error
	var list unstructured.UnstructuredList
	if err := list.UnmarshalJSON([]byte(strings.ReplaceAll(s.Kubectl(t, "-n", s.ns, "get", leftBehind, "-o", "json"), s.ns, "NAMESPACE"))); err != nil {
		t.Fatal(err)
	}
	var objects []map[string]any
	for _, o := range list.Items {
		for _, field := range []string{"status", "data", "metadata.resourceVersion", "metadata.generation", "metadata.creationTimestamp"} {
			unstructured.RemoveNestedField(o.Object, strings.Split(field, ".")...)
		}
		objects = append(objects, o.Object)
	}
	if err := os.CopyFS(*recordTo, os.DirFS(s.dir)); err != nil {
		t.Fatal(err)
	}
	writeJSON(t, filepath.Join(*recordTo, "objects.json"), objects)
}

func writeJSON(t *testing.T, path string, v any) {
	t.Helper()
	text, err := json.MarshalIndent(v, "", " ")
	if err == nil {
		err = os.WriteFile(path, append(text, '\n'), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
}
