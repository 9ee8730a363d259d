package sources

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// makerWays change a field of a carrier that a chart makes: in the chart's values, or in the template that has the carrier.
func (s *search) makerWays(e render.Edits, c change) []way {
	var having, lacking []way
	for _, file := range s.FactsOf(c.of.Root.Chart.Folder).Makers {
		content, _ := e.Read(file) // it was rendered
		masked, actions := mask(string(content))
		documents, _ := yamledit.Read([]byte(masked)) // then the template is left alone
		for _, o := range render.ObjectsIn(file, documents) {
			if o.Kind != c.of.Kind || !render.Glob(maskedAction.ReplaceAllString(o.Name, render.Unknown))(c.of.Name) {
				continue
			}
			try := func() (render.Edits, error) { return s.setInTemplate(e, o.At, masked, actions, c) }
			if at, _ := c.path.Follow(o.Value); render.MapOf(at) == nil && maskedAction.MatchString(render.Text(at)) {
				continue
			} else if c.path.Get(o.Value) != nil {
				having = append(having, try)
			} else {
				lacking = append(lacking, try)
			}
		}
	}
	_, values, _ := s.Template(c.of.Root, e, nil) // it was rendered
	return slices.Concat(having, s.assignWays(c.of.Root, e, passedOn(values, c)), lacking)
}

var (
	maskedAction = regexp.MustCompile(`plimsoll\d+action`)
	maskedLine   = regexp.MustCompile(`(?m)^([ \t]*)((?:plimsoll\d+action[ \t]*)+\r?)$`)
)

// mask makes YAML of a template: an action becomes a word, and a line of actions a comment. actions has each word and its action.
func mask(template string) (masked string, actions []string) {
	masked = render.TemplateAction.ReplaceAllStringFunc(template, func(written string) string {
		actions = append(actions, fmt.Sprintf("plimsoll%daction", len(actions)), written)
		return actions[len(actions)-2]
	})
	return maskedLine.ReplaceAllString(masked, "$1#plimsoll#$2"), append(actions, "#plimsoll#", "")
}

func (s *search) setInTemplate(e render.Edits, at render.Spot, masked string, actions []string, c change,
) (render.Edits, error) {
	next := render.Edits{}
	maps.Copy(next, e)
	next[at.File] = []byte(masked)
	next, err := s.set(next, at, c.path, c.value)
	if err == nil {
		next[at.File] = []byte(strings.NewReplacer(actions...).Replace(string(next[at.File])))
	}
	return next, err
}

// passedOn finds the keys from which a chart may copy a field into the carrier that it makes. They end like the field, and lie in the
// entry that has the carrier's name, if there is such an entry.
func passedOn(values any, c change) (tries [][]assignment) {
	field := slices.DeleteFunc(slices.Clone(c.path), func(step any) bool { return step == yamledit.Inside{} })
	start := 1 + slices.IndexFunc(field, func(step any) bool { return step == "values" || step == "valuesObject" })
	var entries []yamledit.Path
	render.Visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) > 0 && render.MapOf(v) != nil && (p[len(p)-1] == c.of.Name || render.Word(v, "name") == c.of.Name) {
			entries = append(entries, p)
		}
	})
	missing := func(try []assignment) int { _, n := try[0].key.Follow(values); return len(try[0].key) - n }
	for _, entry := range append(entries, nil)[:max(1, len(entries))] {
		render.Visit(entry.Get(values), entry, func(p yamledit.Path, v any) {
			for i, step := range field[:min(len(field), start+1)] {
				_, has := render.MapOf(v)[render.Text(step)]
				if has || i == start && render.MapOf(v) != nil && len(p) <= len(entry)+1 && entry != nil || i == start-1 && len(p) == len(entry) {
					tries = append(tries, []assignment{{p.To(field[i:]...), c.value}})
				}
			}
			if old := c.path.Get(c.of.Value); old != nil && sameAmount(v, old) {
				tries = append(tries, []assignment{{p, c.value}})
			}
		})
	}
	slices.SortStableFunc(tries, func(a, b []assignment) int { return missing(a) - missing(b) })
	return tries[:min(len(tries), mostKeys)]
}

// mostKeys limits the keys that are tried for one field of a carrier, because each costs a rendering.
const mostKeys = 12
