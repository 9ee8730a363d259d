package scenarios

import (
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// A visit is an entry of traffic.hits that has steps. Traffic.Hits lists its steps one after the other, each with the
// name, the weight and the data of the visit. So a step has the share of the requests that its weight says, like any
// other request.

const longestPause = 10 * time.Minute

// Visits splits hits into the groups that are sent together: the steps of one visit, or a single request.
func Visits(hits []Hit) [][]Hit {
	var all [][]Hit
	for len(hits) > 0 {
		n := 1
		for n < len(hits) && hits[n].Visit != "" && hits[n].Visit == hits[0].Visit {
			n++
		}
		all = append(all, hits[:n])
		hits = hits[n:]
	}
	return all
}

// HasVisits reports whether any entry of traffic.hits has steps.
func (t Traffic) HasVisits() bool {
	return slices.ContainsFunc(t.Hits, func(h Hit) bool { return h.Visit != "" })
}

// LongestVisit returns the most time that one visit spends in pauses. A load reaches its rate only after this time.
func (t Traffic) LongestVisit() time.Duration {
	var most time.Duration
	for _, steps := range Visits(t.Hits) {
		var pauses time.Duration
		for _, step := range steps[:len(steps)-1] {
			pauses += step.Pause
		}
		most = max(most, pauses)
	}
	return most
}

// hitsValue reads traffic.hits, whose entries are requests or visits.
func hitsValue(to *[]Hit) value {
	v := list(to, 1, hitValue)
	readRequests := v.read
	visit := func() value { return visitValue(make([]Hit, 1), []bool{false}) }
	v.schema = func() schema {
		entry := schema{"anyOf": []schema{hitValue(new(Hit)).schema(), visit().schema()}}
		return schema{"type": "array", "minItems": 1, "items": entry}
	}
	v.parts = func() []part { return append(hitValue(new(Hit)).parts(), visit().parts()...) }
	v.read = func(r *reader, n node) bool {
		if n.Kind != yaml.SequenceNode || len(n.Content) == 0 {
			return readRequests(r, n)
		}
		// The reader knows values by their addresses, so the slice must not grow.
		size := 0
		for _, entry := range n.Content {
			size += max(countRequests(pausesIn(entry)), 1)
		}
		*to = make([]Hit, size)
		ok := true
		free := *to
		for i, entry := range n.Content {
			isPause := pausesIn(entry)
			if steps := countRequests(isPause); steps > 0 {
				ok = r.value(visitValue(free[:steps], isPause), element(n, i)) && ok
				free = free[steps:]
			} else {
				ok = r.value(hitValue(&free[0]), element(n, i)) && ok
				free = free[1:]
			}
		}
		return ok
	}
	return v
}

// countSteps returns 0 for a mapping without the key steps. With the key it returns at least 1, whatever its value is.
func countSteps(n *yaml.Node) int {
	if steps := entry(n, "steps"); steps != nil {
		return max(len(steps.Content), 1)
	}
	return 0
}

// pausesIn reports for each step of an entry whether the step has only a pause, and so is no request.
// A visit needs a request, so in a visit that has nothing else, the first step counts as one.
func pausesIn(n *yaml.Node) []bool {
	isPause := make([]bool, countSteps(n))
	if len(isPause) == 0 {
		return nil
	}
	for i, step := range entry(n, "steps").Content {
		isPause[i] = step.Kind == yaml.MappingNode && len(step.Content) == 2 && step.Content[0].Value == "pause"
	}
	if countRequests(isPause) == 0 {
		isPause[0] = false
	}
	return isPause
}

// countRequests returns how many steps of a visit are requests.
func countRequests(isPause []bool) int {
	return lists.Count(isPause, func(pauses bool) bool { return !pauses })
}

// stepsValue reads a list of n steps. The function step returns the value for the step with that index.
func stepsValue(n int, step func(i int) value) value {
	v := list(new([]Hit), 1, func(*Hit) value { return step(0) })
	refuse := v.read
	v.to = nil
	v.read = func(r *reader, at node) bool {
		if at.Kind != yaml.SequenceNode || len(at.Content) != n {
			return refuse(r, node{&yaml.Node{Kind: at.Kind, Line: at.Line, Column: at.Column}, at.path})
		}
		ok := true
		for i := range n {
			ok = r.value(step(i), element(at, i)) && ok
		}
		return ok
	}
	return v
}

// visitValue reads a visit into requests. isPause has an element for each step in the file, as from pausesIn.
// A step that has only a pause adds to the pause of the request before it.
func visitValue(requests []Hit, isPause []bool) value {
	first := &requests[0]
	weight := 1.0
	steps := make([]*Hit, len(isPause))
	for i := range steps {
		if isPause[i] {
			steps[i] = new(Hit)
		} else {
			steps[i] = &requests[0]
			requests = requests[1:]
		}
		steps[i].setDefaults()
	}
	v := object(nil, "a visit in traffic.hits", func() []field {
		return []field{
			must(field{key: "name", value: scalar(&first.Visit, name()), doc: "Name of the visit."}),
			{key: "weight", value: scalar(&weight, number(0, 1_000_000)),
				doc: "How often this visit begins, relative to the other entries."},
			{key: "data", value: dataValue(&first.Data),
				doc: "A [data file](load.md#data-files). All steps of one visit get the same row."},
			must(field{key: "steps", value: stepsValue(len(steps), func(i int) value { return stepValue(steps[i]) }),
				doc: "The requests of the [visit](load.md#visits), in order. They share their cookies."}),
		}
	})
	readKeys := v.read
	v.read = func(r *reader, n node) bool {
		ok := readKeys(r, n)
		if first.Visit == "" { // the name could not be read, and the steps are still checked together
			first.Visit = n.path
		}
		var before *Hit
		for i, step := range steps {
			if isPause[i] {
				r.addPause(before, step)
				continue
			}
			before = step
			r.warnOfPause(step)
			step.Visit = first.Visit
			step.Weight = weight
			if !r.given(&step.Name) {
				step.Name = fmt.Sprintf("%s-%d", first.Visit, i+1)
				r.places[&step.Name] = r.at(step, &first.Visit)
			}
		}
		return ok
	}
	return v
}

// addPause adds the time of a step that has only a pause to the request before it, which may be nil.
func (r *reader) addPause(before, step *Hit) {
	if before == nil {
		r.warn(r.at(step), "a pause before the first request has no effect, because the rate decides when visits begin")
		return
	}
	before.Pause += step.Pause
}

// warnOfPause warns of a request that looks like a pause, such as {name: think, pause: 2s}.
func (r *reader) warnOfPause(step *Hit) {
	keys := len(r.at(step).Content) / 2
	hasNameAtMost := keys == 1 || (keys == 2 && r.given(&step.Name))
	if r.given(&step.Pause) && hasNameAtMost {
		r.warn(r.at(step), "this step sends GET / before its pause; write path: / if you mean that. "+
			"A step only pauses if it follows a request, and has no other key")
	}
}

func stepValue(h *Hit) value {
	return object(h, "a step of a visit", func() []field {
		own := []field{
			{key: "name", value: scalar(&h.Name, name()),
				doc: "Name in reports and SLOs. Default: the name of the visit with the number of the step."},
			saveField(&h.Save, "Values to take from the reply, for the templates of the later steps."),
			{key: "pause", value: scalar(&h.Pause, duration(0, longestPause)),
				doc: "How long the user waits between the reply and the next step. " +
					"A step with no other key only waits."},
		}
		return append(own, stepFields(h)...)
	})
}

// stepFields are the keys of a request without data, which the steps of a visit or a log-in share.
func stepFields(h *Hit) []field {
	return slices.DeleteFunc(callFields(h), func(f field) bool { return f.key == "data" })
}

// finishHits checks the measured requests. A step may use the values that the steps before it save.
func (r *reader) finishHits(t *Traffic) {
	unique(r, "request", t.Hits, func(h *Hit) *string { return &h.Name })
	visitLines := map[string]int{}
	for i := range t.Hits {
		visit := &t.Hits[i].Visit
		if !r.given(visit) || !r.sound(visit) {
			continue
		}
		if line, double := visitLines[*visit]; double {
			r.problem(r.at(visit), "a second visit is called %q; the first is in line %d", *visit, line)
		}
		visitLines[*visit] = r.at(visit).Line
		if t.Protocol == GRPCP {
			r.problem(r.at(visit), "steps are for HTTP; for a sequence of gRPC calls, %s", useCommand)
		}
	}
	for _, steps := range Visits(t.Hits) {
		if !r.sound(&steps[0].Data) {
			continue // its columns are not known
		}
		var saved []Saved
		for i := range steps {
			r.finishHit(&steps[i], t, t.Login.Names(), saved)
			r.checkSaved(steps[i].Save, steps[i].Data)
			saved = append(saved, steps[i].Save...)
		}
	}
}
