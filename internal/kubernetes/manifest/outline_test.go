package manifest

import (
	"reflect"
	"testing"
)

func TestOutlineOf(t *testing.T) {
	objects := Outline{HasObjects: true}
	for text, want := range map[string]Outline{
		"# nothing\n---\n":                            {},
		"apiVersion: v1\nkind: Service\n":             objects,
		"  Kind: Service\n  metadata: {}\n":           objects,
		`[{"apiVersion": "v1", "kind": "Service"}]`:   objects,
		"b:\n  apiVersion: 1\n  kind: x\na: 1\n":      {Keys: []string{"a", "b"}},
		"apiVersion: v2\nname: chart\n":               {Keys: []string{"apiVersion", "name"}},
		"a: 1\n---\napiVersion: v1\nkind: Service\n":  {HasObjects: true, Keys: []string{"a"}},
		"apiVersion: v1\nkind: Service\nmetadata: [a": {HasObjects: true, IsMalformed: true},
		"workload: [a":                                {IsMalformed: true, Keys: []string{"workload"}},
		"../settings.yaml":                            {IsMalformed: true},
	} {
		if got := OutlineOf([]byte(text)); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	}
}

// Whatever Parse reads as objects must count as manifests, or a folder would lose the file.
func FuzzOutlineOf(f *testing.F) {
	f.Add("apiVersion: v1\nkind: Service\n")
	f.Add(`{"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "v1", "kind": "Service"}]} {}`)
	f.Add("[[{apiVersion: v1, kind: Service}]]")
	f.Add("Pulled: chart\n---\n# Source: a\napiVersion: v1\nkind: Service\n")
	f.Fuzz(func(t *testing.T, text string) {
		outline := OutlineOf([]byte(text))
		if set, err := Parse("a.yaml", []byte(text)); err == nil && len(set.Objects) > 0 && !outline.HasObjects {
			t.Errorf("%q has objects, and the outline %+v", text, outline)
		}
	})
}
