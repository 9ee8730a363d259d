// Summary reads the events of `go test -json`, and says whether a run of test/all.sh has passed. It prints the slowest
// tests, the skipped tests, and what the run has left to later tiers.
//
//	summary -packages "PACKAGE..." EVENTS...   prints the summary, and exits with 1 if the run has failed
//	summary -second-tries EVENTS...            prints the failed tests that measure time, as "PACKAGE TEST"
//
// A later result of a test replaces an earlier one. With CI=true, a skip fails the run unless test/skips.txt lists it.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
)

func main() {
	packages := flag.String("packages", "", "the `packages` that must have a result, separated by white space")
	secondTries := flag.Bool("second-tries", false, "print only the failed tests that may be tried again")
	flag.Parse()
	run, list, err := readAll(flag.Args())
	if err != nil {
		fmt.Fprintln(os.Stderr, "summary:", err)
		os.Exit(2)
	}
	if *secondTries {
		for _, test := range run.secondTries(list) {
			fmt.Println(test.pkg, test.name)
		}
		return
	}
	s := summary{
		run:      run,
		list:     list,
		packages: strings.Fields(*packages),
		inCI:     os.Getenv("CI") == "true",
		isRoot:   os.Getuid() == 0,
	}
	fmt.Print(s.text())
	if len(s.failures()) > 0 {
		os.Exit(1)
	}
}

// readAll returns the results in these files of events, and the committed list of skips.
func readAll(files []string) (*results, skipList, error) {
	text, err := os.ReadFile(skipsFile)
	if err != nil {
		return nil, nil, err
	}
	list, err := parseSkips(string(text))
	if err != nil {
		return nil, nil, err
	}
	run := newResults()
	for _, file := range files {
		events, err := os.ReadFile(file)
		if err != nil {
			return nil, nil, err
		}
		run.add(string(events))
	}
	return run, list, nil
}
