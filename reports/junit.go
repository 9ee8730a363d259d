package reports

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// suites has one suite for the outcome and the SLOs, one for the trials, and one for autoscalers.
type suites struct {
	XMLName  xml.Name `xml:"testsuites"`
	Name     string   `xml:"name,attr"`
	Tests    int      `xml:"tests,attr"`
	Failures int      `xml:"failures,attr"`
	Skipped  int      `xml:"skipped,attr"`
	Time     string   `xml:"time,attr"`
	Suites   []suite  `xml:"testsuite"`
}

type suite struct {
	Name     string     `xml:"name,attr"`
	Tests    int        `xml:"tests,attr"`
	Failures int        `xml:"failures,attr"`
	Skipped  int        `xml:"skipped,attr"`
	Time     string     `xml:"time,attr"`
	Stamp    string     `xml:"timestamp,attr,omitempty"`
	Cases    []testCase `xml:"testcase"`
}

type testCase struct {
	Class   string   `xml:"classname,attr"`
	Name    string   `xml:"name,attr"`
	Time    string   `xml:"time,attr"`
	Failure *problem `xml:"failure"`
	Skipped *problem `xml:"skipped"`
	Output  string   `xml:"system-out,omitempty"`
}

type problem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// JUnit writes the run as JUnit XML. In a search, only the outcome, the SLOs of the deciding trial and the confirming
// soak can fail: probing trials are meant to. A check has a case for each rule, each SLO and each figure of the
// baseline. Unknown values and inconclusive trials are skipped, never passed.
func JUnit(w io.Writer, r Run) error {
	name := "plimsoll " + clean(title(r))
	all := suites{Name: name, Time: seconds(r.elapsed()), Suites: []suite{
		newSuite(name+" outcome", r, outcomeCases(r)), newSuite(name+" trials", r, trialCases(r)),
	}}
	if r.Compat != nil {
		all.Suites = append(all.Suites, newSuite(name+" compat", r, compatCases("plimsoll."+clean(title(r))+".compat", *r.Compat)))
	}
	for _, s := range all.Suites {
		all.Tests, all.Failures, all.Skipped = all.Tests+s.Tests, all.Failures+s.Failures, all.Skipped+s.Skipped
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	return write(w, xml.Header+string(text)+"\n")
}

func newSuite(name string, r Run, cases []testCase) suite {
	s := suite{Name: name, Tests: len(cases), Time: seconds(r.elapsed()), Cases: cases}
	if !r.Started.IsZero() {
		s.Stamp = r.Started.UTC().Format("2006-01-02T15:04:05")
	}
	s.Failures = lists.Count(cases, func(c testCase) bool { return c.Failure != nil })
	s.Skipped = lists.Count(cases, func(c testCase) bool { return c.Skipped != nil })
	return s
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

func outcomeCases(r Run) []testCase {
	class := "plimsoll." + clean(title(r))
	result, ended := r.ended()
	why, kind := result.Why, string(result.Outcome)
	if r.Check != nil {
		failed, _ := firstError(*r.Check)
		why, kind = r.Check.Why, string(failed.Rule)
	}
	outcome := testCase{Class: class, Name: "outcome", Time: seconds(0), Output: clean(why)}
	if text := assumed(r); text != "" {
		outcome.Output += "; " + clean(text)
	}
	if r.Simulated {
		outcome.Output = simulatedText + " " + outcome.Output
	}
	switch trialsTone(r).String() {
	case "bad":
		outcome.Failure = &problem{Message: headline(r), Type: kind, Text: clean(why)}
	case "doubt":
		outcome.Skipped = &problem{Message: headline(r)}
	}
	cases := []testCase{outcome}
	if r.Check != nil {
		return append(append(cases, checkCases(class, *r.Check)...), checkSLOCases(class, r)...)
	}
	if found := launchOf(r); found != nil {
		cases = append(cases, launchCase(class, found.Verdict(), LaunchWarnings(r)))
	}
	tr, ok := deciding(r)
	if !ended || !ok {
		return cases
	}
	for _, m := range tr.Verdict.Margins {
		if isSLO(m) {
			cases = append(cases, sloCase(class, m, tr))
		}
	}
	return cases
}

// launchCase returns the case that says whether the workload carries its launch. A doubt skips the case.
func launchCase(class string, verdict trial.Judgement, warnings []string) testCase {
	c := testCase{Class: class, Name: "launch", Time: seconds(0)}
	switch p := (&problem{Message: clean(strings.Join(warnings, "; "))}); {
	case verdict == trial.Fail:
		c.Failure = p
	case len(warnings) > 0:
		c.Skipped = p
	}
	return c
}

// isSLO is false for a margin that is only measured.
func isSLO(m trial.Margin) bool { return m.Met != nil || m.Unknown != "" }

func sloCase(class string, m trial.Margin, tr trial.Trial) testCase {
	c := testCase{Class: class + ".slo", Name: clean(m.Name), Time: seconds(tr.Elapsed)}
	switch {
	case m.Met == nil || m.Value == nil:
		c.Skipped = &problem{Message: fmt.Sprintf("not known in trial %d: %s", tr.Number, clean(m.Unknown))}
	case *m.Met:
		c.Output = fmt.Sprintf("%s, allowed %s (trial %d)", m.Text(*m.Value), m.Text(m.Bound), tr.Number)
	default:
		c.Failure = &problem{Message: fmt.Sprintf("%s, allowed %s (trial %d)", m.Text(*m.Value), m.Text(m.Bound), tr.Number), Type: string(m.Metric)}
	}
	return c
}

func trialCases(r Run) []testCase {
	var cases []testCase
	for _, t := range r.Trials {
		name := StepText(r.Goal, t.Step)
		c := testCase{Class: "plimsoll." + clean(title(r)) + ".trials", Name: fmt.Sprintf("trial %d: %s", t.Number, name),
			Time: seconds(t.Elapsed), Output: judgement(t.Verdict.Judgement) + ": " + clean(t.Verdict.Why)}
		switch {
		case r.Check != nil && t.Verdict.Judgement == trial.Fail && !slices.Contains(failedTrials(*r.Check), t.Number):
			c.Skipped = &problem{Message: "failed, and the same again passed: " + clean(t.Verdict.Why)}
		case t.Verdict.Judgement == trial.Fail && (r.Check != nil || t.Step.Purpose == trial.Confirm):
			c.Failure = &problem{Message: clean(t.Verdict.Why), Type: string(t.Verdict.Mode)}
		case t.Verdict.Judgement == trial.Inconclusive:
			c.Skipped = &problem{Message: clean(t.Verdict.Why)}
		}
		cases = append(cases, c)
	}
	return cases
}
