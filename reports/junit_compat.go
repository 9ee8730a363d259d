package reports

import (
	"strings"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
)

// compatCases has one case per rule. It fails if the rule found an error, and is skipped if the rule could not be
// checked.
func compatCases(class string, c Compat) []testCase {
	var cases []testCase
	for _, rule := range autoscaling.Rules() {
		t := testCase{Class: class, Name: rule.ID + ": " + rule.Title, Time: seconds(0)}
		var errors, others, unchecked []string
		for _, f := range c.Findings {
			text := clean(f.Object.String() + ", " + f.Field + ": " + f.Value + ": " + f.Why + "; " + f.Fix)
			switch {
			case f.Rule != rule.ID:
			case f.Severity == autoscaling.Error:
				errors = append(errors, text)
			default:
				others = append(others, string(f.Severity)+": "+text)
			}
		}
		for _, u := range c.Unchecked {
			if u.Rule == rule.ID {
				unchecked = append(unchecked, clean(strings.TrimSpace(string(u.Kind)+" "+u.Why)))
			}
		}
		t.Output = strings.Join(others, "\n")
		switch {
		case len(errors) > 0:
			t.Failure = &problem{Message: errors[0], Type: rule.ID, Text: strings.Join(errors, "\n")}
		case len(others) == 0 && len(unchecked) > 0:
			t.Skipped = &problem{Message: strings.Join(unchecked, "; ")}
		}
		cases = append(cases, t)
	}
	return cases
}
