package sources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// difference is a field in which two renderings differ. It has no path if only one of them has the object.
type difference struct {
	of       object
	path     yamledit.Path
	from, to any
}

func (d difference) String() string {
	return strings.TrimSuffix(d.of.String()+": "+d.path.String(), ": ")
}

// key is the same for objects with random names.
func (d difference) key() string {
	if d.path == nil {
		return d.of.kind
	}
	return d.String()
}

// withValues shows only the words that differ, and nothing of a Secret.
func (d difference) withValues() string {
	if d.path == nil || d.of.kind == "Secret" {
		return d.String()
	}
	from, to := yamledit.Difference(text(d.from), text(d.to))
	return fmt.Sprintf("%s: %.80s → %.80s", d, cmp.Or(from, "none"), cmp.Or(to, "none"))
}

// differing compares two renderings. Null is like a missing key.
func differing(a, b []object) (all []difference) {
	rest := map[id][]object{}
	for _, o := range b {
		rest[o.id] = append(rest[o.id], o)
	}
	for _, o := range a {
		if len(rest[o.id]) == 0 {
			all = append(all, difference{of: o})
			continue
		}
		compare(o.value, rest[o.id][0].value, nil, func(p yamledit.Path, from, to any) {
			all = append(all, difference{o, slices.Clone(p), from, to})
		})
		rest[o.id] = rest[o.id][1:]
	}
	for _, o := range b {
		if len(rest[o.id]) > 0 {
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
		if inner := (yamledit.Path{yamledit.Inside{}}).Get(b); mapOf(inner) != nil || isList && text(inner) != strings.TrimSpace(written) {
			compare(a, inner, append(p, yamledit.Inside{}), differs)
		} else {
			differs(p, a, b)
		}
	case isMap && alsoMap, amounts && (isMap && b == nil || alsoMap && a == nil): // "limits: {}" sets nothing
		for _, key := range keysOf(x, y) {
			compare(x[key], y[key], append(p, key), differs)
		}
	case isList && alsoList && len(v) == len(w):
		if p[len(p)-1] == "env" && !strings.Contains(text(a), "$(") { // only a reference makes the order matter
			byName := func(a, b any) int { return strings.Compare(word(a, "name"), word(b, "name")) }
			v, w = slices.SortedStableFunc(slices.Values(v), byName), slices.SortedStableFunc(slices.Values(w), byName)
		}
		for i := range v {
			var step any = i
			if name, ok := mapOf(v[i])["name"].(string); ok {
				step = yamledit.Named(name)
			}
			compare(v[i], w[i], append(p, step), differs)
		}
	case isMap || alsoMap || isList || alsoList, a != b && (!amounts || !sameAmount(a, b)):
		differs(p, a, b)
	}
}
