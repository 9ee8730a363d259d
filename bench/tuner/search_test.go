package main

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// A small fleet that is always the same guards the figures of docs/evidence.md.
func TestSearchesAreShortAndTheirValuesPass(t *testing.T) {
	endings, err := searchAll(fleets()[0].specimens(60, 1, 0.1))
	if err != nil {
		t.Fatal(err)
	}
	if s := summarise(endings); s.services < 50 || s.none > 0 || s.trialsPerLimit > 4.6 || s.kills > 1 || s.pass < 0.99 {
		t.Errorf("%+v", s)
	}
}

func TestConfirmedMemoryLastsAnHour(t *testing.T) {
	var all []lasted
	for i, kind := range slices.Repeat(memoryKinds(), 2) {
		e, err := search(newLasting(rand.New(rand.NewPCG(1, uint64(i))), kind, 0))
		if err != nil {
			t.Fatal(err)
		}
		l, err := anHourLater(e)
		if err != nil {
			t.Fatal(err)
		}
		if l.killed || l.kills > 3*len(l.specimen.service.Containers) {
			t.Errorf("%s: %d OOM kills in the search; killed within an hour: %v", kind.name, l.kills, l.killed)
		}
		all = append(all, l)
	}
	// The two leaks must not be confirmed, and a service that fills slowly may run out of time.
	if open := slices.DeleteFunc(all, func(l lasted) bool { return l.result.Verified }); len(open) < 2 || len(open) > 4 {
		t.Errorf("%d results are not confirmed", len(open))
	}
}
