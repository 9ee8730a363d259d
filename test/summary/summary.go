package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// mostBusySkips is how many tests may skip for a busy machine. A run with more such skips has measured too little.
const mostBusySkips = 2

// summary judges the results of a run.
type summary struct {
	run  *results
	list skipList
	// packages are the import paths that the run had to test.
	packages     []string
	inCI, isRoot bool
}

// skips returns the tests of this tier that were skipped, and how many tests each later command runs.
func (s summary) skips() (ofThisTier []testID, leftTo map[string]int) {
	leftTo = map[string]int{}
	for _, id := range s.run.tests(skipped) {
		if command, isLeftOut := strings.CutPrefix(s.run.of[id].reason(), tier.LeftOut); isLeftOut {
			leftTo[command]++
		} else {
			ofThisTier = append(ofThisTier, id)
		}
	}
	return ofThisTier, leftTo
}

// failures returns a line for each reason why the run has failed.
func (s summary) failures() []string {
	var lines []string
	for _, id := range s.run.tests(failed) {
		lines = append(lines, id.String())
	}
	for _, pkg := range s.packages {
		id := testID{pkg: pkg}
		switch r := s.run.of[id]; {
		case r == nil || r.action == "":
			lines = append(lines, "the package "+id.String()+" has no result")
		case r.action == failed:
			lines = append(lines, "the package "+id.String())
		}
	}
	skips, _ := s.skips()
	for _, id := range skips {
		reason := s.run.of[id].reason()
		if s.inCI && !s.list.allows(id, reason, s.isRoot) {
			lines = append(lines, fmt.Sprintf("%s was skipped, and %s does not list that: %s", id, skipsFile, reason))
		}
	}
	if busy := len(s.run.busySkips()); busy > mostBusySkips {
		lines = append(lines, fmt.Sprintf("%d tests were skipped on a busy machine, and only %d may be",
			busy, mostBusySkips))
	}
	return lines
}

// text returns the summary. The last line has the numbers of tests, with their subtests.
func (s summary) text() string {
	skips, leftTo := s.skips()
	var secondTries []string
	for _, id := range slices.Concat(s.run.tests(passed), skips) {
		if s.run.of[id].failedBefore {
			secondTries = append(secondTries, id.String())
		}
	}
	return section("The slowest tests", s.slowest()) +
		section("Failed at the first try", secondTries) +
		section("Skipped on this machine", s.skipLines(skips)) +
		section("Left out, and what runs them", leftOutLines(leftTo)) +
		section("FAILED", s.failures()) +
		fmt.Sprintf("\n%d passed, %d failed, %d skipped\n",
			len(s.run.tests(passed)), len(s.run.tests(failed)), len(skips))
}

// skipLines returns a line for each reason of a skip, with the first test that gave the reason.
func (s summary) skipLines(skips []testID) []string {
	var reasons []string
	tests := map[string][]testID{}
	for _, id := range skips {
		reason := s.run.of[id].reason()
		if tests[reason] == nil {
			reasons = append(reasons, reason)
		}
		tests[reason] = append(tests[reason], id)
	}
	var lines []string
	for _, reason := range reasons {
		who := tests[reason][0].String()
		if more := len(tests[reason]) - 1; more > 0 {
			who += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, who+": "+reason)
	}
	return lines
}

// slowest returns a line for each of the five top-level tests that took longest.
func (s summary) slowest() []string {
	ids := slices.DeleteFunc(s.run.tests(passed), func(id testID) bool { return id != id.root() })
	slices.SortStableFunc(ids, func(a, b testID) int { return cmp.Compare(s.run.of[b].seconds, s.run.of[a].seconds) })
	var lines []string
	for _, id := range ids[:min(len(ids), 5)] {
		lines = append(lines, fmt.Sprintf("%4.0f s  %s", s.run.of[id].seconds, id))
	}
	return lines
}

// leftOutLines returns a line for each later tier. The long proofs share one line.
func leftOutLines(leftTo map[string]int) []string {
	const row = "%4d  %-17s %s"
	var lines []string
	rest := maps.Clone(leftTo)
	for _, later := range []struct{ command, what string }{
		{"make integration", "a cluster, Docker, brokers, a browser, other programs, and more real runs"},
		{"make e2e", "the other tests on a cluster, and the runs that take minutes"},
	} {
		if n := rest[later.command]; n > 0 {
			lines = append(lines, fmt.Sprintf(row, n, later.command, later.what))
		}
		delete(rest, later.command)
	}
	proofs := 0
	for _, n := range rest {
		proofs += n
	}
	if proofs > 0 {
		lines = append(lines, fmt.Sprintf(row, proofs, "make proofs", "lists the long proofs, each with its target"))
	}
	return lines
}

// section returns the lines below their title, or "" if there are no lines.
func section(title string, lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return "\n=== " + title + "\n" + strings.Join(lines, "\n") + "\n"
}
