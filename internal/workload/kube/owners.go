package kube

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// changedBy returns the field manager other than Plimsoll that last wrote the value at p, and the time of the write if
// that is known. It returns "" if the manager is unknown.
func changedBy(object map[string]any, p objects.Path) string {
	managers := managersOf(object, p)
	if len(managers) == 0 {
		return ""
	}
	by := fmt.Sprintf("%q", managers[0].Manager)
	if at := managers[0].Time; at != nil {
		by += " at " + at.UTC().Format("15:04:05 UTC")
	}
	return by
}

// managersOf returns the entries of managedFields, other than Plimsoll's, that own the field at p.
func managersOf(object map[string]any, p objects.Path) []meta.ManagedFieldsEntry {
	u := unstructured.Unstructured{Object: object}
	return slices.DeleteFunc(u.GetManagedFields(), func(m meta.ManagedFieldsEntry) bool {
		var fields map[string]any
		return m.FieldsV1 == nil || m.Manager == kubernetes.FieldManager ||
			json.Unmarshal(m.FieldsV1.GetRawBytes(), &fields) != nil || !owns(fields, p)
	})
}

// ownerName returns the name under which an entry of managedFields is recorded, such as "Update kubectl-create" or
// "Update/scale kubectl".
func ownerName(operation, subresource, manager any) string {
	if subresource != nil && subresource != "" {
		return fmt.Sprintf("%v/%v %v", operation, subresource, manager)
	}
	return fmt.Sprintf("%v %v", operation, manager)
}

// fieldOwners returns the field managers, other than Plimsoll, that own the field at p. Writing a field takes the
// ownership away from these managers. Restoring gives the ownership back, so that their next apply works as before.
func fieldOwners(object map[string]any, p objects.Path) []string {
	return lists.Map(managersOf(object, p), func(m meta.ManagedFieldsEntry) string {
		return ownerName(m.Operation, m.Subresource, m.Manager)
	})
}

// fieldNames returns the elements of p in the notation of managedFields (structured-merge-diff,
// fieldpath/serialize-pe.go).
func fieldNames(p objects.Path) []string {
	var all []string
	for _, k := range p {
		if e, listed := objects.Entry(k); listed {
			quoted, _ := json.Marshal(map[string]string{"name": e})
			all = append(all, "k:"+string(quoted))
		} else {
			all = append(all, "f:"+k)
		}
	}
	return all
}

func owns(fields map[string]any, p objects.Path) bool {
	_, isOwned := objects.Path(fieldNames(p)).At(fields).(map[string]any)
	return isOwned
}

// own adds the path p to fields, which is the set of fields that one manager owns. When an owned field gets its first
// child, the field also gets the key ".", which says that the field itself is still owned.
func own(fields map[string]any, p objects.Path) {
	there := true
	for i, name := range fieldNames(p) {
		if i > 0 && len(fields) == 0 && there {
			fields["."] = map[string]any{}
		}
		next, ok := fields[name].(map[string]any)
		if !ok {
			next = map[string]any{}
			fields[name] = next
			there = false
		}
		fields = next
	}
}

func returnOwnership(e *objects.Edit, r record) {
	lost := map[string][]objects.Path{}
	for _, f := range r.Fields {
		if f.Was == nil || !reflect.DeepEqual(f.At.At(e.Object), f.Was) {
			continue
		}
		for _, owner := range f.Owners {
			lost[owner] = append(lost[owner], f.At)
		}
	}
	for i, m := range objects.MapsAt(e.Object, "metadata", "managedFields") {
		owner := ownerName(m["operation"], m["subresource"], m["manager"])
		fields, ok := m["fieldsV1"].(map[string]any)
		if !ok || lost[owner] == nil {
			continue
		}
		path := fmt.Sprintf("/metadata/managedFields/%d", i)
		e.Add("test", path+"/manager", m["manager"])
		e.Add("test", path+"/fieldsV1", fields)
		fields = runtime.DeepCopyJSON(fields)
		for _, p := range lost[owner] {
			// The API server drops a map that has lost its last key. A manager that wrote the key by an update
			// owned the map itself too.
			if in := p[:len(p)-1]; m["operation"] == "Update" && slices.Equal(in, podRequestsPath) &&
				!owns(fields, in) {
				own(fields, in)
			}
			own(fields, p)
		}
		e.Add("add", path+"/fieldsV1", fields)
		delete(lost, owner)
	}
	appendOwners(e, lost)
}

// appendOwners recreates the managedFields entries of the managers that owned only fields that Plimsoll changed. lost
// maps each of these managers to the fields that it owned.
func appendOwners(e *objects.Edit, lost map[string][]objects.Path) {
	for _, owner := range slices.Sorted(maps.Keys(lost)) {
		operation, manager, _ := strings.Cut(owner, " ")
		fields := map[string]any{}
		for _, p := range lost[owner] {
			own(fields, p)
		}
		added := map[string]any{
			"manager": manager, "apiVersion": e.Object["apiVersion"], "fieldsType": "FieldsV1", "fieldsV1": fields,
		}
		if how, subresource, ok := strings.Cut(operation, "/"); ok {
			operation = how
			added["subresource"] = subresource
		}
		added["operation"] = operation
		e.Add("add", "/metadata/managedFields/-", added)
	}
}

// disown removes Plimsoll's entries from the managedFields of the edited object.
func disown(e *objects.Edit) {
	removed := 0
	for i, m := range objects.MapsAt(e.Object, "metadata", "managedFields") {
		if m["manager"] != kubernetes.FieldManager {
			continue
		}
		path := fmt.Sprintf("/metadata/managedFields/%d", i-removed)
		e.Add("test", path+"/manager", kubernetes.FieldManager)
		e.Add("remove", path, nil)
		removed++
	}
}
