package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// These are the actions with which a test or a package ends.
const (
	passed  = "pass"
	failed  = "fail"
	skipped = "skip"
)

// testID names a test. The name is empty for a whole package.
type testID struct{ pkg, name string }

// folder returns the package as a path in the repository.
func (id testID) folder() string { return strings.TrimPrefix(id.pkg, "github.com/plimsoll/plimsoll/") }

// String returns the folder and the name of the test.
func (id testID) String() string { return strings.TrimSpace(id.folder() + " " + id.name) }

// root returns the top-level test to which a subtest belongs.
func (id testID) root() testID {
	name, _, _ := strings.Cut(id.name, "/")
	return testID{id.pkg, name}
}

// result is what a test or a package did in its last try.
type result struct {
	// action is empty if the test has begun and not ended.
	action  string
	seconds float64
	output  []string
	// failedBefore is true if an earlier try has failed.
	failedBefore bool
}

// logLine matches the beginning of what a test has logged.
var logLine = regexp.MustCompile(`^ +\w+\.go:\d+: `)

// reason returns the first line of the last message of a test, which is why a skipped test was skipped.
func (r result) reason() string {
	for _, line := range slices.Backward(r.output) {
		if prefix := logLine.FindString(line); prefix != "" && !strings.HasPrefix(prefix, "     ") {
			return strings.TrimSpace(line[len(prefix):])
		}
	}
	return "no reason was given"
}

// results holds the tests and packages of a run.
type results struct{ of map[testID]*result }

// newResults returns the results of a run in which nothing has happened yet.
func newResults() *results { return &results{of: map[testID]*result{}} }

// add reads events of `go test -json`. It ignores other lines, such as the messages of the go command.
func (all *results) add(events string) {
	for line := range strings.Lines(events) {
		var event struct {
			Action, Package, Test, Output string
			Elapsed                       float64
		}
		if json.Unmarshal([]byte(line), &event) != nil || event.Package == "" {
			continue
		}
		id := testID{event.Package, event.Test}
		last := all.of[id]
		if last == nil || event.Action == "run" || event.Action == "start" {
			all.of[id] = &result{failedBefore: last != nil && (last.failedBefore || last.action == failed)}
		}
		r := all.of[id]
		switch event.Action {
		case "output":
			r.output = append(r.output, event.Output)
		case passed, failed, skipped:
			r.action = event.Action
			r.seconds = event.Elapsed
		}
	}
}

// tests returns the tests and subtests that have ended with this action, in the order of their names.
func (all *results) tests(action string) []testID {
	ids := slices.SortedFunc(maps.Keys(all.of), func(a, b testID) int { return cmp.Compare(a.String(), b.String()) })
	return slices.DeleteFunc(ids, func(id testID) bool { return id.name == "" || all.of[id].action != action })
}

// busySkips returns the tests that have skipped because the machine was too busy.
func (all *results) busySkips() []testID {
	return slices.DeleteFunc(all.tests(skipped), func(id testID) bool {
		return !strings.HasPrefix(all.of[id].reason(), tier.TooBusy)
	})
}

// secondTries returns the top-level tests that may be tried again, because only tests that measure time have failed in
// their packages. A panic, a time-out and a data race get no second try. If more tests have skipped for a busy machine
// than a run may have, those are tried again too.
func (all *results) secondTries(list skipList) []testID {
	var again []testID
	if busy := all.busySkips(); len(busy) > mostBusySkips {
		for _, id := range busy {
			if !slices.Contains(again, id.root()) && all.of[id.root()].action != failed {
				again = append(again, id.root())
			}
		}
	}
	refused := map[string]bool{}
	for _, id := range all.tests(failed) {
		ranToItsEnd := slices.Contains(all.of[testID{pkg: id.pkg}].output, "FAIL\n")
		hasRace := slices.Contains(all.of[id].output, "WARNING: DATA RACE\n")
		if !ranToItsEnd || hasRace || !list.measuresTime(id) {
			refused[id.pkg] = true
		}
		if id == id.root() {
			again = append(again, id)
		}
	}
	return slices.DeleteFunc(again, func(id testID) bool { return refused[id.pkg] })
}
