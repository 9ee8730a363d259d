package kube

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	apijson "k8s.io/apimachinery/pkg/util/json"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// parse reads an object as a client does: whole numbers are int64.
func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	var m map[string]any
	if err := apijson.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// Objects before the first change, each with something absent that Plimsoll writes.
var befores = map[string]string{
	"all there":      `{"metadata":{"annotations":{"a":"b"}},"spec":{"replicas":3,"template":{"metadata":{"annotations":{"x":"y"}},"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1","memory":"1Gi"},"requests":{"cpu":"1"}}}]}}}}`,
	"no resources":   `{"metadata":{},"spec":{"replicas":1,"template":{"metadata":{},"spec":{"containers":[{"name":"app"}]}}}}`,
	"empty ones":     `{"metadata":{"annotations":{}},"spec":{"template":{"metadata":{"annotations":{}},"spec":{"containers":[{"name":"x"},{"name":"app","resources":{"limits":{}}}]}}}}`,
	"no metadata":    `{"metadata":{},"spec":{"template":{"spec":{"containers":[{"name":"app","resources":{}}]}}}}`,
	"a GPU is there": `{"metadata":{},"spec":{"template":{"spec":{"containers":[{"name":"app","resources":{"limits":{"nvidia.com/gpu":"1"}}}]}}}}`,
}

func at(leaf ...string) objects.Path {
	return append(objects.Path{"spec", "template", "spec", "containers", "[app]", "resources"}, leaf...)
}

// changeAll makes the changes of a first trial.
func changeAll(t *testing.T, object map[string]any) (record, *objects.Edit) {
	t.Helper()
	r, e := record{Version: recordVersion, Run: "R"}, objects.NewEdit(object)
	for _, c := range []struct {
		at    objects.Path
		value any
	}{
		{objects.Path{"spec", "replicas"}, int64(2)}, {at("limits", "cpu"), "100m"}, {at("limits", "memory"), "50Mi"},
		{at("requests", "cpu"), nil}, {at("requests", "memory"), "50Mi"}, {deployed.MarkPath, "R-1"},
	} {
		if err := r.set(e, c.at, c.value); err != nil {
			t.Fatal(err)
		}
	}
	if err := r.save(e); err != nil {
		t.Fatal(err)
	}
	return r, e
}

func TestRestoreIsExact(t *testing.T) {
	for name, before := range befores {
		object := parse(t, before)
		_, e := changeAll(t, object)
		if !reflect.DeepEqual(object, parse(t, before)) {
			t.Errorf("%s: making a patch changed the object it is for", name)
		}
		r, err := recordOf(e.Object)
		if err != nil || r == nil {
			t.Fatalf("%s: record %v, %v", name, r, err)
		}
		if d := r.differences(e.Object); len(d) > 0 {
			t.Errorf("%s: nobody changed it, yet %v", name, d)
		}
		back := objects.NewEdit(e.Object)
		foreign, err := r.restore(back, func(objects.Path) bool { return false })
		if err != nil || len(foreign) > 0 {
			t.Errorf("%s: %v, %v", name, foreign, err)
		}
		if err := back.Remove(objects.Path{"metadata", "annotations", recordAnnotation}, 0); err != nil {
			t.Fatal(err)
		}
		want := parse(t, before)
		if m := want["metadata"].(map[string]any); m["annotations"] == nil {
			m["annotations"] = map[string]any{} // an API server leaves an empty one out
		}
		if !reflect.DeepEqual(back.Object, want) {
			t.Errorf("%s: restored to\n%v\nbefore was\n%v", name, back.Object, want)
		}
		// Once more changes nothing: a run killed after this patch finds the record still there.
		again := objects.NewEdit(back.Object)
		if _, err := r.restore(again, func(objects.Path) bool { return false }); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if patch, _ := again.Patch(); patch != nil {
			t.Errorf("%s: restored twice: %s", name, patch)
		}
	}
}

func TestForeignChangesAreLeft(t *testing.T) {
	_, e := changeAll(t, parse(t, befores["all there"]))
	foreign := objects.NewEdit(e.Object)
	if _, err := foreign.Set(at("limits", "memory"), "2Gi"); err != nil {
		t.Fatal(err)
	}
	r, _ := recordOf(foreign.Object)
	if d := r.differences(foreign.Object); len(d) != 1 || !strings.Contains(d[0].String(), "2Gi") || !strings.Contains(d[0].String(), "50Mi") {
		t.Errorf("differences: %v", d)
	}
	back := objects.NewEdit(foreign.Object)
	left, err := r.restore(back, func(objects.Path) bool { return false })
	if err != nil || len(left) != 1 || left[0].Now != "2Gi" || left[0].Was != "1Gi" {
		t.Fatalf("left %v, %v", left, err)
	}
	if now := at("limits", "memory").At(back.Object); now != "2Gi" {
		t.Errorf("a foreign value became %v", now)
	}
	if now := at("limits", "cpu").At(back.Object); now != "1" {
		t.Errorf("the CPU limit beside it is %v, want 1", now)
	}
}

// What others may change is no difference, and is restored whatever it holds.
func TestFreeReplicas(t *testing.T) {
	for _, before := range []string{befores["all there"], `{"metadata":{},"spec":{"replicas":2}}`} {
		object := parse(t, before)
		r, e := record{Version: recordVersion, Run: "R"}, objects.NewEdit(object)
		if err := r.set(e, replicasPath, int64(2)); err != nil {
			t.Fatal(err)
		}
		r.free(e, replicasPath)
		if err := r.save(e); err != nil {
			t.Fatal(err)
		}
		scaled := objects.NewEdit(e.Object)
		if _, err := scaled.Set(replicasPath, int64(7)); err != nil {
			t.Fatal(err)
		}
		got, err := recordOf(scaled.Object)
		if err != nil || len(got.differences(scaled.Object)) > 0 {
			t.Fatalf("%+v, %v", got.differences(scaled.Object), err)
		}
		back := objects.NewEdit(scaled.Object)
		foreign, err := got.restore(back, func(objects.Path) bool { return false })
		if was := replicasPath.At(object); err != nil || len(foreign) > 0 || replicasPath.At(back.Object) != was {
			t.Errorf("replicas are %v, want %v: %v, %v", replicasPath.At(back.Object), was, foreign, err)
		}
	}
	if _, err := decodeRecord(`{"version":1,"run":"R","fields":[{"at":"/spec/maxReplicas","was":1,"set":2,"free":true}]}`); err == nil {
		t.Error("another field than the replicas may be anything")
	}
}

// Lists are restored whole, at the places that have them and at no others.
func TestListsAreRestored(t *testing.T) {
	before := `{"metadata":{},"spec":{"maxReplicas":4,"metrics":[{"type":"Resource","resource":{"name":"cpu","target":{"averageUtilization":80}}}]}}`
	object := parse(t, before)
	r, e := record{Version: recordVersion, Run: "R", For: "deploy/web"}, objects.NewEdit(object)
	patch := parse(t, `{"maxReplicas":8,"metrics":[{"type":"Pods"}],"resourcePolicy":{"containerPolicies":[{"containerName":"app"}]}}`)
	if err := leaves(objects.Path{"spec"}, patch, func(p objects.Path, value any) error { return r.set(e, p, value) }); err != nil {
		t.Fatal(err)
	}
	if err := r.save(e); err != nil {
		t.Fatal(err)
	}
	got, err := recordOf(e.Object)
	if err != nil || len(got.Fields) != 3 || len(got.differences(e.Object)) > 0 {
		t.Fatalf("%+v, %v", got, err)
	}
	back := objects.NewEdit(e.Object)
	if _, err := got.restore(back, func(objects.Path) bool { return false }); err != nil {
		t.Fatal(err)
	}
	if spec := back.Object["spec"]; !reflect.DeepEqual(spec, object["spec"]) {
		t.Errorf("restored to %v, before was %v", spec, object["spec"])
	}
	if _, err := decodeRecord(`{"version":1,"run":"R","fields":[{"at":"/spec/replicas","was":[1],"set":2}]}`); err == nil {
		t.Error("a list of replicas was accepted")
	}
}

// Every operation that changes is tested for by the one before it, at the same path.
func TestEveryChangeIsCompareAndSet(t *testing.T) {
	for name, before := range befores {
		object := parse(t, before)
		_, e := changeAll(t, object)
		for i, o := range e.Ops {
			if o.Op == "test" {
				continue
			}
			if i == 0 || e.Ops[i-1].Op != "test" || e.Ops[i-1].Path != o.Path {
				t.Errorf("%s: nothing tests %s %s", name, o.Op, o.Path)
			}
		}
	}
}

// What an API server makes of the patch is what the edit says: the same library applies it.
func TestPatchDoesWhatTheEditSays(t *testing.T) {
	for name, before := range befores {
		object := parse(t, before)
		_, e := changeAll(t, object)
		patch, err := e.Patch()
		if err != nil {
			t.Fatal(err)
		}
		got, err := applyPatch([]byte(before), patch)
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, patch)
		}
		if !reflect.DeepEqual(parse(t, string(got)), e.Object) {
			t.Errorf("%s: the patch makes\n%s\nthe edit\n%v", name, got, e.Object)
		}
		if _, err := applyPatch(got, patch); err == nil {
			t.Errorf("%s: applied twice, nothing refused it", name)
		}
	}
}

func FuzzDecodeRecord(f *testing.F) {
	for _, before := range befores {
		var m map[string]any
		_ = apijson.Unmarshal([]byte(before), &m)
		r, e := record{Version: recordVersion, Run: "R"}, objects.NewEdit(m)
		_ = r.set(e, at("limits", "cpu"), "100m")
		text, _ := r.encode()
		f.Add(text)
	}
	f.Add(`{"version":1,"run":"R","fields":[{"at":"/spec/template/spec/containers/[app]/image","was":"evil"}]}`)
	f.Add(`{"version":1,"run":"R","fields":[{"at":"/spec/replicas","was":1.5,"set":2}]}`)
	f.Add(`{"version":1,"run":"R","fields":[{"at":"/spec/metrics","was":[{"type":"Pods"}],"set":[]},{"at":"/spec/replicas","was":1,"set":2,"free":true}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		r, err := decodeRecord(text)
		if err != nil {
			return
		}
		for _, x := range r.Fields {
			if !recorded.MatchString(x.At.String()) {
				t.Errorf("%s was accepted", x.At)
			}
		}
		again, err := r.encode()
		if err != nil {
			t.Fatal(err)
		}
		twice, err := decodeRecord(again)
		if err != nil || !reflect.DeepEqual(r, twice) {
			t.Errorf("%q became %q: %v", text, again, err)
		}
		for _, before := range befores {
			object := parse(t, before)
			e := objects.NewEdit(object)
			_, _ = r.restore(e, func(objects.Path) bool { return false }) // must not panic, whatever the object
			if !json.Valid([]byte(before)) || e.Object == nil {
				t.Fatal("lost the object")
			}
			r.differences(runtime.DeepCopyJSON(object))
		}
	})
}

// What an HPA makes of the replicas once it is pinned is restored too, and what a person makes of them is not touched.
func TestNotedReplicas(t *testing.T) {
	for name, c := range map[string]struct{ pinned, left int64 }{"the HPA did": {1, 3}, "nobody did": {3, 3}, "a person did": {5, 5}} {
		object := parse(t, befores["all there"])
		r := record{Version: recordVersion, Run: "R"}
		r.note(objects.NewEdit(object), replicasPath, int64(1))
		object["spec"].(map[string]any)["replicas"] = c.pinned
		if all := r.differences(object); len(all) > 0 {
			t.Errorf("%s: %v, though plimsoll has written nothing yet", name, all)
		}
		e := objects.NewEdit(object)
		if foreign, err := r.restore(e, history); err != nil || len(foreign) > 0 {
			t.Fatalf("%s: %v, %v", name, foreign, err)
		}
		if got := replicasPath.At(e.Object); got != c.left {
			t.Errorf("%s: killed before the first trial: %v replicas are left, want %d", name, got, c.left)
		}
		e = objects.NewEdit(object)
		r.renew(e, replicasPath)
		if err := r.set(e, replicasPath, int64(1)); err != nil {
			t.Fatal(err)
		}
		if _, err := r.restore(e, history); err != nil {
			t.Fatal(err)
		}
		if got := replicasPath.At(e.Object); got != c.left {
			t.Errorf("%s: after a trial: %v replicas are left, want %d", name, got, c.left)
		}
	}
}
