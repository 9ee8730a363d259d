package sources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// difference is a field in which two renderings differ. It has no path if only one of them has the object.
type difference struct {
	of       render.Object
	path     yamledit.Path
	from, to any
}

func (d difference) String() string {
	return strings.TrimSuffix(d.of.String()+": "+d.path.String(), ": ")
}

// key is the same for objects with random names.
func (d difference) key() string {
	if d.path == nil {
		return d.of.Kind
	}
	return d.String()
}

// withValues shows only the words that differ, and nothing of a Secret.
func (d difference) withValues() string {
	if d.path == nil || d.of.Kind == "Secret" {
		return d.String()
	}
	from, to := yamledit.Difference(render.Text(d.from), render.Text(d.to))
	return fmt.Sprintf("%s: %.80s → %.80s", d, cmp.Or(from, "none"), cmp.Or(to, "none"))
}

// resizesContainer reports whether the field is among the resources of a container.
func (d difference) resizesContainer() bool {
	at := slices.Index(d.path, any("resources"))
	return at >= 2 && (d.path[at-2] == "containers" || d.path[at-2] == "initContainers")
}

// pairedBy returns the ID by which an object is found in another rendering. Jobs and Pods are paired by their order,
// because a chart often gives a hook a new name in each rendering.
func pairedBy(o render.Object) render.ID {
	if o.Kind == "Job" || o.Kind == "Pod" {
		o.Name = ""
	}
	return o.ID
}

// differing compares two renderings. Null is like a missing key.
func differing(a, b []render.Object) (all []difference) {
	rest := map[render.ID][]render.Object{}
	for _, o := range b {
		rest[pairedBy(o)] = append(rest[pairedBy(o)], o)
	}
	for _, o := range a {
		if len(rest[pairedBy(o)]) == 0 {
			all = append(all, difference{of: o})
			continue
		}
		compare(o.Value, rest[pairedBy(o)][0].Value, nil, func(p yamledit.Path, from, to any) {
			all = append(all, difference{o, slices.Clone(p), from, to})
		})
		rest[pairedBy(o)] = rest[pairedBy(o)][1:]
	}
	for _, o := range b {
		if len(rest[pairedBy(o)]) > 0 {
			all = append(all, difference{of: o})
		}
	}
	return all
}

func compare(a, b any, p yamledit.Path, differs func(p yamledit.Path, from, to any)) {
	amounts := slices.ContainsFunc(p, func(step any) bool { return step == "resources" || step == "limits" || step == "requests" })
	x, isMap := a.(map[string]any)
	y, alsoMap := b.(map[string]any)
	v, isList := a.([]any)
	w, alsoList := b.([]any)
	written, isText := b.(string)
	switch {
	case isText && (isMap || isList): // a change inside of a string has replaced the string by what it holds
		if inner := (yamledit.Path{yamledit.Inside{}}).Get(b); render.MapOf(inner) != nil || isList && render.Text(inner) != strings.TrimSpace(written) {
			compare(a, inner, append(p, yamledit.Inside{}), differs)
		} else {
			differs(p, a, b)
		}
	case isMap && alsoMap, amounts && (isMap && b == nil || alsoMap && a == nil): // "limits: {}" sets nothing
		for _, key := range render.KeysOf(x, y) {
			compare(x[key], y[key], append(p, key), differs)
		}
	case isList && alsoList && len(v) == len(w):
		if p[len(p)-1] == "env" && !strings.Contains(render.Text(a), "$(") { // only a reference makes the order matter
			byName := func(a, b any) int { return strings.Compare(render.Word(a, "name"), render.Word(b, "name")) }
			v, w = slices.SortedStableFunc(slices.Values(v), byName), slices.SortedStableFunc(slices.Values(w), byName)
		}
		for i := range v {
			var step any = i
			if name, ok := render.MapOf(v[i])["name"].(string); ok {
				step = yamledit.Named(name)
			}
			compare(v[i], w[i], append(p, step), differs)
		}
	case isMap || alsoMap || isList || alsoList, a != b && (!amounts || !sameAmount(a, b)):
		differs(p, a, b)
	}
}

// sameAmount is true of 1 and "1000m".
func sameAmount(a, b any) bool {
	x, err := resource.ParseQuantity(render.Text(a))
	y, other := resource.ParseQuantity(render.Text(b))
	return render.Text(a) == render.Text(b) || err == nil && other == nil && x.Cmp(y) == 0
}
