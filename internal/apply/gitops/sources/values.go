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

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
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
	r := c.of.root
	_, values, err := s.template(r, nil, nil)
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
	visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) > 0 && strings.HasSuffix(strings.ToLower(text(p[len(p)-1])), "resources") || get(v, "requests") != nil || get(v, "limits") != nil {
			add(p)
		}
	})
	eachTemplate(s.copyOf(r.chart).folder, func(_ string, template []byte) {
		for _, m := range resourcesKey.FindAllSubmatch(template, -1) {
			add(yamledit.Keys(string(m[1])))
		}
	})
	visit(values, nil, func(p yamledit.Path, v any) {
		if get(v, "image") != nil {
			add(p.To("resources"))
		}
	})
	mark := func(keys []yamledit.Path) (yamledit.Path, error) {
		marker := func(i int) string { return strconv.Itoa(7001+i) + "Mi" }
		var markers any = map[string]any{}
		for i, key := range keys {
			markers = key.To("limits", "memory").With(key.To("requests", "memory").With(markers, marker(i)), marker(i))
		}
		rendered, _, err := s.template(r, nil, markers)
		for _, o := range rendered {
			for i, key := range keys {
				if o.is(c.of.id) && strings.Contains(text(c.resources.Get(o.value)), marker(i)) {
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
func (s *search) setResources(e edits, step []change) (edits, error) {
	key, err := s.keyOfResources(step[0])
	if err != nil {
		return nil, err
	}
	if s.isDraft && s.reachesOthers(key, step[0]) {
		return nil, ErrNoDraft
	}
	var few, all []assignment
	for _, c := range step {
		few = append(few, assignment{key.To(c.path[len(c.resources):]...), c.value})
	}
	// A chart may have a default that goes as a whole when the first value is set.
	visit(step[0].resources.Get(changed([]object{step[0].of}, step)[0].value), key, func(p yamledit.Path, v any) {
		if _, isMap := v.(map[string]any); !isMap && v != nil {
			all = append(all, assignment{p, v})
		}
	})
	r, err := s.now(step[0].of.root, e)
	if err != nil {
		return nil, err
	}
	return s.firstProven(e, step, s.assignWays(r, e, [][]assignment{few, all}))
}

// valueWays write one change through any key that leads to it: one that has the present value, or is named like the field.
func (s *search) valueWays(e edits, c change) []way {
	r := c.of.root
	_, values, _ := s.template(r, e, nil) // it was rendered
	var likely, others [][]assignment
	was, is := yamledit.Difference(text(c.old), text(c.value))
	variable, isVariable := c.path[max(0, len(c.path)-2)].(yamledit.Named)
	visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) == 0 {
			return
		}
		name := strings.ToLower(text(p[len(p)-1]))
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
			if number, err := strconv.Atoi(text(c.value)); err == nil && !isText {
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
func (s *search) assignWays(r *root, e edits, tries [][]assignment) (ways []way) {
	for _, try := range tries {
		removes := slices.ContainsFunc(try, func(a assignment) bool { return a.value == yamledit.Removed{} })
		for _, l := range s.writable(r, e, try) {
			ways = append(ways, func() (edits, error) { return s.assignIn(e, r.chart, l, try, yamledit.Removed{}) })
			if removes { // only null removes what a weaker layer sets
				ways = append(ways, func() (edits, error) { return s.assignIn(e, r.chart, l, try, nil) })
			}
		}
	}
	return ways
}

// writable are the layers that may take assignments: those that have their keys first, then the strongest. The values of the
// chart are among them only if nothing overrides them.
func (s *search) writable(r *root, e edits, try []assignment) []layer {
	c := r.chart
	layers := slices.DeleteFunc(slices.Clone(c.layers), func(l layer) bool {
		return l.key != "" || l.readOnly || l.file != "" && l.holder.root != nil && s.inBase(l.holder.root, l.file)
	})
	slices.Reverse(layers)
	if defaults := filepath.Join(c.folder, "values.yaml"); c.folder != "" && !c.frozen && !c.hasValues() && exists(defaults) {
		layers = append(layers, layer{file: defaults})
	}
	rank := func(l layer) (steps int) {
		values := l.values(e)
		for _, a := range try {
			_, n := a.key.Follow(values)
			steps = max(steps, 2*n)
		}
		if values != nil || l.file != "" && l.path == nil {
			steps++
		}
		return steps
	}
	slices.SortStableFunc(layers, func(a, b layer) int { return rank(b) - rank(a) })
	return layers
}

// assignIn writes assignments to a layer, or to a stronger one that has the key. gone is written for a value that must go.
func (s *search) assignIn(e edits, r *release, chosen layer, try []assignment, gone any) (next edits, err error) {
	var waiting []assignment
	for i := 0; i < len(try)+len(waiting); i++ {
		a, l := slices.Concat(try, waiting)[i], chosen
		for _, stronger := range slices.Backward(r.layers) {
			if stronger.file == chosen.file && stronger.holder.id == chosen.holder.id && slices.Equal(stronger.path, chosen.path) {
				break
			}
			if stronger.key == a.key.String() || stronger.key == "" && !stronger.readOnly && a.key.Get(stronger.values(e)) != nil {
				l = stronger
				break
			}
		}
		if a.value == (yamledit.Removed{}) {
			a.value = gone
		}
		switch {
		case l.file != "" && l.holder.value == nil:
			next, err = s.set(e, spot{file: l.file, path: l.path}, a.key, a.value)
		case l.file != "":
			next, err = s.set(e, spot{file: l.file}, a.key, a.value)
		case l.key == "":
			next, err = s.setField(e, change{of: l.holder, path: l.path.To(a.key...), value: a.value})
		case a.value == yamledit.Removed{} && l.holder.kind == "Application":
			next, err = s.setField(e, change{of: l.holder, path: l.path[:len(l.path)-1], value: a.value})
		default:
			next, err = s.setField(e, change{of: l.holder, path: l.path, value: cmp.Or(text(a.value), "null")})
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
