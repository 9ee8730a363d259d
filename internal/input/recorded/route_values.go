package recorded

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// value is what a target has in one place: a segment of its path, or a parameter of its query.
type value struct{ place, text string }

// valuesOf leaves out ids and the names of files, which choose no action. The name of a parameter is a value too.
func valuesOf(target string) (all []value) {
	path, query, _ := strings.Cut(target, "?")
	real := strings.Split(path, "/")
	for i, segment := range segmentsOf(path) {
		text := unescapePercent(real[i])
		if segment != anyID && segment != anyFile || formOfValue(text) == oddValue {
			all = append(all, value{strconv.Itoa(i), text})
		}
	}
	for key, text := range parametersOf(query) {
		if text == "" && isID(key) { // as in /logo.png?1712345678
			key = anyID
		}
		all = append(all, value{"?" + key, ""})
		if text != "" && (!isID(text) || actionKey.MatchString(key)) {
			all = append(all, value{key + "=", text})
		}
	}
	return all
}

type valueForm int

const (
	// wordValue is a word, a slug or a token, and textValue may have spaces and slashes.
	wordValue valueForm = iota
	textValue
	// oddValue has quotes, brackets or a URL.
	oddValue
)

var (
	plainWord = regexp.MustCompile(`^[\pL\pN\pM_.,:@+~-]*=*$`)
	plainText = regexp.MustCompile(`^[\pL\pN\pM_.,:@+~*/ -]*=*$`)
)

func formOfValue(text string) valueForm {
	switch {
	case strings.Contains(text, "//"), !plainText.MatchString(text):
		return oddValue
	case plainWord.MatchString(text):
		return wordValue
	}
	return textValue
}

// placeAndForm groups the values that are alike.
type placeAndForm struct {
	place string
	form  valueForm
}

// valueEvidence counts the values in the requests of one route.
type valueEvidence struct {
	seen map[value]*evidence
	// calls are those of the route, and rare the values that lack evidence of their own.
	calls float64
	rare  map[placeAndForm]nameCount
	// attacked: a scanner has found the route, so its odd values may all be tricks.
	attacked bool
}

// nameCount counts different names or values, and their calls.
type nameCount struct{ names, calls float64 }

// usual returns the requests of one route, without those that have something that too few others have.
func usual(requests []Request) []Request {
	e := valueEvidence{seen: map[value]*evidence{}, rare: map[placeAndForm]nameCount{}}
	values, attacks := map[string][]value{}, map[string]bool{} // by target
	for _, r := range requests {
		if _, known := values[r.Target]; !known {
			values[r.Target], attacks[r.Target] = valuesOf(r.Target), looksLikeAttack(r.Target)
		}
		e.attacked = e.attacked || attacks[r.Target]
		e.add(r, values[r.Target])
	}
	for v, seen := range e.seen {
		if seen.lacks() != "" {
			alike := placeAndForm{v.place, formOfValue(v.text)}
			e.rare[alike] = nameCount{e.rare[alike].names + 1, e.rare[alike].calls + seen.calls}
		}
	}
	return slices.DeleteFunc(slices.Clone(requests), func(r Request) bool {
		return attacks[r.Target] || slices.ContainsFunc(values[r.Target], e.isUnusual)
	})
}

func (e *valueEvidence) add(r Request, values []value) {
	e.calls += r.Calls
	for i, v := range values {
		if slices.Contains(values[:i], v) { // a request counts once
			continue
		}
		if e.seen[v] == nil {
			e.seen[v] = &evidence{}
		}
		e.seen[v].add(r)
	}
}

// isUnusual is true for a rare value, unless such values are what users send in its place, as for a search or for
// the articles of a blog. That never holds for a parameter that chooses an action.
func (e valueEvidence) isUnusual(v value) bool {
	if e.seen[v].lacks() == "" {
		return false
	}
	form := formOfValue(v.text)
	alike := e.rare[placeAndForm{v.place, form}]
	areUsual := alike.names >= leastRareNames && alike.calls >= rareShare*e.callsWith(v.place)
	isAction := actionKey.MatchString(strings.TrimSuffix(v.place, "="))
	return !areUsual || isAction || form == oddValue && e.attacked
}

// callsWith counts the requests that have this place.
func (e valueEvidence) callsWith(place string) float64 {
	if key, ofQuery := strings.CutSuffix(place, "="); ofQuery {
		return e.seen[value{"?" + key, ""}].calls
	}
	return e.calls
}
