package recorded

import (
	"slices"
	"strings"
)

// page has the requests of one method whose paths differ only in placeholders.
type page struct {
	method   string
	segments []string
	requests []Request
}

func (p *page) key() string { return p.method + " " + strings.Join(p.segments, "/") }

const (
	// leastUsualNames in one place of a path are those of things, such as categories, and not of routes.
	leastUsualNames = 8
	// So are leastRareNames of one form, if they get rareShare of the requests: users, or products.
	leastRareNames, rareShare = 12, 0.25
	// deepestName is the last segment in which names are looked for.
	deepestName = 12
)

// joinNames gives pages that differ in one name the same segments.
func joinNames(pages []*page) {
	for i := 1; i <= deepestName; i++ {
		siblings := map[string][]*page{}
		for _, p := range pages {
			if i >= len(p.segments) || p.segments[i] == "" || isPlaceholder(p.segments[i]) {
				continue
			}
			others := page{method: p.method, segments: slices.Clone(p.segments)}
			others.segments[i] = anyName
			siblings[others.key()] = append(siblings[others.key()], p)
		}
		for _, alike := range siblings {
			isThing := thingsAmong(alike, i)
			for _, p := range alike {
				if isThing[p.segments[i]] {
					p.segments[i] = anyName
				}
			}
		}
	}
}

// thingsAmong tells which names in segment i are those of things. A name that is rare gets no cover from usual
// ones, nor from names of another form: /products/reindex is no product among /products/red-tea-pot and its like.
func thingsAmong(alike []*page, i int) map[string]bool {
	names := map[string]*evidence{}
	for _, p := range alike {
		name := p.segments[i]
		if names[name] == nil {
			names[name] = &evidence{}
		}
		names[name].add(p.requests...)
	}
	rare, usualNames, allCalls := map[nameForm]nameCount{}, 0, 0.0
	for name, e := range names {
		allCalls += e.calls
		if e.lacks() == "" {
			usualNames++
			continue
		}
		form := formOf(name)
		rare[form] = nameCount{rare[form].names + 1, rare[form].calls + e.calls}
	}
	segments := alike[0].segments
	operation := namesOperation(segments, i)
	// Single words are routes at the top, and below one thing: /pricing, and /orders/7/items.
	wordsAreRoutes := i == 1 || isPlaceholder(segments[i-1])
	isThing := map[string]bool{}
	for name, e := range names {
		form := formOf(name)
		mayBeThing := !operation && (form != oneWord || !wordsAreRoutes)
		manyRare := rare[form].names >= leastRareNames && rare[form].calls >= rareShare*allCalls
		if e.lacks() == "" {
			isThing[name] = form == noWords || mayBeThing && (manyRare || usualNames >= leastUsualNames)
		} else {
			isThing[name] = mayBeThing && manyRare
		}
	}
	return isThing
}

type nameForm int

const (
	oneWord nameForm = iota
	severalWords
	noWords
)

func formOf(name string) nameForm {
	stem, _, _ := strings.Cut(name, ".")
	switch {
	case !IsWords(name):
		return noWords
	case strings.ContainsAny(stem, "-_"):
		return severalWords
	}
	return oneWord
}
