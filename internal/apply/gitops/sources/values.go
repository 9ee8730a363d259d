package sources

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// assignment is one of Helm's values.
type assignment struct {
	key   yamledit.Path
	value any
}

var errNoKey = errors.New("no key of the chart's values sets it; change the template by hand")

// resourcesKey finds keys that templates read although values.yaml lacks them.
var resourcesKey = regexp.MustCompile(`\.Values\.([\w.]*[rR]esources)\b`)

// keyOfResources finds the key that sets the resources of a container. Charts name their keys freely, so each candidate gets an
// amount of its own as a marker, and the rendering shows which one arrives.
func (s *search) keyOfResources(c change) (yamledit.Path, error) {
	r := c.of.Root
	_, values, err := s.Template(r, nil, nil)
	if err != nil {
		return nil, err
	}
	var keys []yamledit.Path
	add := func(p yamledit.Path) {
		at, _ := p.Follow(values)
		if _, isMap := at.(map[string]any); len(p) > 0 && (isMap || at == nil) && !slices.ContainsFunc(p, func(step any) bool { _, isKey := step.(string); return !isKey }) &&
			!slices.ContainsFunc(keys, func(known yamledit.Path) bool { return slices.Equal(known, p) }) {
			keys = append(keys, p)
		}
	}
	render.Visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) > 0 && strings.HasSuffix(strings.ToLower(render.Text(p[len(p)-1])), "resources") || render.Get(v, "requests") != nil || render.Get(v, "limits") != nil {
			add(p)
		}
	})
	render.EachTemplate(s.CopyOf(r.Chart).Folder, func(_ string, template []byte) {
		for _, m := range resourcesKey.FindAllSubmatch(template, -1) {
			add(yamledit.Keys(string(m[1])))
		}
	})
	render.Visit(values, nil, func(p yamledit.Path, v any) {
		if render.Get(v, "image") != nil {
			add(p.To("resources"))
		}
	})
	mark := func(keys []yamledit.Path) (yamledit.Path, error) {
		marker := func(i int) string { return strconv.Itoa(7001+i) + "Mi" }
		var markers any = map[string]any{}
		for i, key := range keys {
			markers = key.To("limits", "memory").With(key.To("requests", "memory").With(markers, marker(i)), marker(i))
		}
		rendered, _, err := s.Template(r, nil, markers)
		for _, o := range rendered {
			for i, key := range keys {
				if o.Is(c.of.ID) && strings.Contains(render.Text(c.resources.Get(o.Value)), marker(i)) {
					return key, nil
				}
			}
		}
		return nil, cmp.Or(err, errNoKey)
	}
	key, err := mark(keys)
	for i := 0; i < len(keys) && key == nil && !errors.Is(err, errNoKey) && s.ctx.Err() == nil; i++ { // a schema refused one of them
		key, _ = mark(keys[i : i+1])
	}
	if key == nil {
		return nil, fmt.Errorf("%s: %w", c.name, errNoKey)
	}
	return key, nil
}

// setResources writes the changes to the resources of one container.
func (s *search) setResources(e render.Edits, step []change) (render.Edits, error) {
	key, err := s.keyOfResources(step[0])
	if err != nil {
		return nil, err
	}
	if s.IsDraft && s.reachesOthers(key, step[0]) {
		return nil, ErrNoDraft
	}
	var few, all []assignment
	for _, c := range step {
		few = append(few, assignment{key.To(c.path[len(c.resources):]...), c.value})
	}
	// A chart may have a default that goes as a whole when the first value is set.
	wanted := step[0].resources.Get(changed([]render.Object{step[0].of}, step)[0].Value)
	render.Visit(wanted, key, func(p yamledit.Path, v any) {
		if _, isMap := v.(map[string]any); !isMap && v != nil {
			all = append(all, assignment{p, v})
		}
	})
	r, err := s.Now(step[0].of.Root, e)
	if err != nil {
		return nil, err
	}
	return s.firstProven(e, step, s.assignWays(r, e, [][]assignment{few, all}))
}

// valueWays write one change through any key that leads to it: one that has the present value, or is named like the field.
func (s *search) valueWays(e render.Edits, c change) []way {
	r := c.of.Root
	_, values, _ := s.Template(r, e, nil) // it was rendered
	var likely, others [][]assignment
	was, is := yamledit.Difference(render.Text(c.old), render.Text(c.value))
	variable, isVariable := c.path[max(0, len(c.path)-2)].(yamledit.Named)
	render.Visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) == 0 {
			return
		}
		name := strings.ToLower(render.Text(p[len(p)-1]))
		add := func(key yamledit.Path, value any) {
			if !slices.ContainsFunc([]string{"cpu", "replica"}, func(hint string) bool {
				return strings.Contains(strings.ToLower(c.name), hint) != strings.Contains(strings.ToLower(key.String()), hint)
			}) {
				likely = append(likely, []assignment{{key, value}})
			} else {
				others = append(others, []assignment{{key, value}})
			}
		}
		switch now, isText := v.(string); {
		case c.old != nil && v != nil && sameAmount(v, c.old):
			if number, err := strconv.Atoi(render.Text(c.value)); err == nil && !isText {
				add(p, number)
			} else {
				add(p, c.value)
			}
		case c.old != nil && isText && was != "" && strings.Contains(now, was):
			add(p, strings.Replace(now, was, is, 1))
		case c.old != nil:
		case isVariable && (strings.HasSuffix(name, "env") || strings.HasSuffix(name, "envs") || strings.HasSuffix(name, "envvars")):
			add(p.To(variable, "value"), c.value)
			add(p.To(string(variable)), c.value)
		default:
			if at := slices.Index(c.path, p[len(p)-1]); at >= max(1, len(c.path)-2) {
				add(p.To(c.path[at+1:]...), c.value)
			}
		}
	})
	tries := append(likely, others...)
	for i, try := range tries { // a layer replaces a list as a whole, so one that lacks it must get all of it
		if at := slices.IndexFunc(try[0].key, func(step any) bool { _, isKey := step.(string); return !isKey }); at > 0 {
			whole := try[0].key[:at]
			tries = append(tries, []assignment{{whole, whole.Get(tries[i][0].key.With(values, try[0].value))}})
		}
	}
	return s.assignWays(r, e, tries)
}

// assignWays write sets of assignments to the layers of a release.
func (s *search) assignWays(r *render.Root, e render.Edits, tries [][]assignment) (ways []way) {
	for _, try := range tries {
		removes := slices.ContainsFunc(try, func(a assignment) bool { return a.value == yamledit.Removed{} })
		for _, l := range s.writable(r, e, try) {
			ways = append(ways, func() (render.Edits, error) {
				return s.assignIn(e, r.Chart, l, try, yamledit.Removed{})
			})
			if removes { // only null removes what a weaker layer sets
				ways = append(ways, func() (render.Edits, error) { return s.assignIn(e, r.Chart, l, try, nil) })
			}
		}
	}
	return ways
}

// writable are the layers that may take assignments: those that have their keys first, then the strongest. The values of the
// chart are among them only if nothing overrides them.
func (s *search) writable(r *render.Root, e render.Edits, try []assignment) []render.Layer {
	c := r.Chart
	layers := slices.DeleteFunc(slices.Clone(c.Layers), func(l render.Layer) bool {
		return l.Key != "" || l.ReadOnly || l.File != "" && l.Holder.Root != nil && s.inBase(l.Holder.Root, l.File)
	})
	slices.Reverse(layers)
	if defaults := filepath.Join(c.Folder, "values.yaml"); c.Folder != "" && !c.Frozen && !c.HasValues() && render.Exists(defaults) {
		layers = append(layers, render.Layer{File: defaults})
	}
	rank := func(l render.Layer) (steps int) {
		values := l.Values(e)
		for _, a := range try {
			_, n := a.key.Follow(values)
			steps = max(steps, 2*n)
		}
		if values != nil || l.File != "" && l.Path == nil {
			steps++
		}
		return steps
	}
	slices.SortStableFunc(layers, func(a, b render.Layer) int { return rank(b) - rank(a) })
	return layers
}

// assignIn writes assignments to a layer, or to a stronger one that has the key. gone is written for a value that must go.
func (s *search) assignIn(e render.Edits, r *render.Release, chosen render.Layer, try []assignment, gone any,
) (next render.Edits, err error) {
	var waiting []assignment
	for i := 0; i < len(try)+len(waiting); i++ {
		a, l := slices.Concat(try, waiting)[i], chosen
		for _, stronger := range slices.Backward(r.Layers) {
			if stronger.File == chosen.File && stronger.Holder.ID == chosen.Holder.ID && slices.Equal(stronger.Path, chosen.Path) {
				break
			}
			if stronger.Key == a.key.String() || stronger.Key == "" && !stronger.ReadOnly && a.key.Get(stronger.Values(e)) != nil {
				l = stronger
				break
			}
		}
		if a.value == (yamledit.Removed{}) {
			a.value = gone
		}
		switch {
		case l.File != "" && l.Holder.Value == nil:
			next, err = s.set(e, render.Spot{File: l.File, Path: l.Path}, a.key, a.value)
		case l.File != "":
			next, err = s.set(e, render.Spot{File: l.File}, a.key, a.value)
		case l.Key == "":
			next, err = s.setField(e, change{of: l.Holder, path: l.Path.To(a.key...), value: a.value})
		case a.value == yamledit.Removed{} && l.Holder.Kind == "Application":
			next, err = s.setField(e, change{of: l.Holder, path: l.Path[:len(l.Path)-1], value: a.value})
		default:
			next, err = s.setField(e, change{of: l.Holder, path: l.Path, value: cmp.Or(render.Text(a.value), "null")})
		}
		switch {
		case errors.Is(err, yamledit.ErrShared) && i < len(try):
			waiting = append(waiting, a)
		case err != nil:
			return nil, err
		default:
			e = next
		}
	}
	return e, nil
}
