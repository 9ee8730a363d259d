package sources

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
)

// makerWays change a field of a carrier that a chart makes: in the chart's values, or in the template that has the carrier.
func (s *search) makerWays(e edits, c change) []way {
	var having, lacking []way
	for _, file := range s.factsOf(c.of.root.chart.folder).makers {
		content, _ := e.read(file) // it was rendered
		masked, actions := mask(string(content))
		documents, _ := yamledit.Read([]byte(masked)) // then the template is left alone
		for _, o := range objectsIn(file, documents) {
			if o.kind != c.of.kind || !glob(maskedAction.ReplaceAllString(o.name, unknown))(c.of.name) {
				continue
			}
			try := func() (edits, error) { return s.setInTemplate(e, o.at, masked, actions, c) }
			if at, _ := c.path.Follow(o.value); mapOf(at) == nil && maskedAction.MatchString(text(at)) {
				continue
			} else if c.path.Get(o.value) != nil {
				having = append(having, try)
			} else {
				lacking = append(lacking, try)
			}
		}
	}
	_, values, _ := s.template(c.of.root, e, nil) // it was rendered
	return slices.Concat(having, s.assignWays(c.of.root, e, passedOn(values, c)), lacking)
}

var (
	maskedAction = regexp.MustCompile(`plimsoll\d+action`)
	maskedLine   = regexp.MustCompile(`(?m)^([ \t]*)((?:plimsoll\d+action[ \t]*)+\r?)$`)
)

// mask makes YAML of a template: an action becomes a word, and a line of actions a comment. actions has each word and its action.
func mask(template string) (masked string, actions []string) {
	masked = action.ReplaceAllStringFunc(template, func(written string) string {
		actions = append(actions, fmt.Sprintf("plimsoll%daction", len(actions)), written)
		return actions[len(actions)-2]
	})
	return maskedLine.ReplaceAllString(masked, "$1#plimsoll#$2"), append(actions, "#plimsoll#", "")
}

func (s *search) setInTemplate(e edits, at spot, masked string, actions []string, c change) (edits, error) {
	next := edits{}
	maps.Copy(next, e)
	next[at.file] = []byte(masked)
	next, err := s.set(next, at, c.path, c.value)
	if err == nil {
		next[at.file] = []byte(strings.NewReplacer(actions...).Replace(string(next[at.file])))
	}
	return next, err
}

// passedOn finds the keys from which a chart may copy a field into the carrier that it makes. They end like the field, and lie in the
// entry that has the carrier's name, if there is such an entry.
func passedOn(values any, c change) (tries [][]assignment) {
	field := slices.DeleteFunc(slices.Clone(c.path), func(step any) bool { return step == yamledit.Inside{} })
	start := 1 + slices.IndexFunc(field, func(step any) bool { return step == "values" || step == "valuesObject" })
	var entries []yamledit.Path
	visit(values, nil, func(p yamledit.Path, v any) {
		if len(p) > 0 && mapOf(v) != nil && (p[len(p)-1] == c.of.name || word(v, "name") == c.of.name) {
			entries = append(entries, p)
		}
	})
	missing := func(try []assignment) int { _, n := try[0].key.Follow(values); return len(try[0].key) - n }
	for _, entry := range append(entries, nil)[:max(1, len(entries))] {
		visit(entry.Get(values), entry, func(p yamledit.Path, v any) {
			for i, step := range field[:min(len(field), start+1)] {
				_, has := mapOf(v)[text(step)]
				if has || i == start && mapOf(v) != nil && len(p) <= len(entry)+1 && entry != nil || i == start-1 && len(p) == len(entry) {
					tries = append(tries, []assignment{{p.To(field[i:]...), c.value}})
				}
			}
			if old := c.path.Get(c.of.value); old != nil && sameAmount(v, old) {
				tries = append(tries, []assignment{{p, c.value}})
			}
		})
	}
	slices.SortStableFunc(tries, func(a, b []assignment) int { return missing(a) - missing(b) })
	return tries[:min(len(tries), mostKeys)]
}

// mostKeys limits the keys that are tried for one field of a carrier, because each costs a rendering.
const mostKeys = 12
