package pod

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/reports"
)

// fileWarnings name what the scenario file says but may not mean. No report has them.
func fileWarnings(c session.Config) (all []string) {
	warn := func(text string) { all = append(all, strings.ReplaceAll(text, filepath.Dir(c.File)+"/", "")) }
	_, _, _ = subject.Files{LookupEnv: c.LookupEnv, Warn: warn}.Read(c.File) // the session returns the mistakes
	return forStatus(all)
}

func warningsOf(report reports.Run) (all []string) {
	if assumed := report.File.Traffic.Assumed; len(assumed) > 0 {
		all = append(all, fmt.Sprintf("plimsoll assumed the %s of the requests; set the real traffic, and delete traffic.assumed",
			strings.Join(assumed, " and ")))
	}
	if report.Check != nil {
		for _, f := range report.Check.Findings {
			if f.Rule == baseline.Growth && !f.Error { // the message has a leak
				all = append(all, f.Text+"; look for a leak")
			}
		}
	}
	if step := report.Result; step != nil && step.Result != nil {
		all = append(all, step.Result.Warnings...)
	}
	return append(all, report.Warnings...)
}

// forStatus words the warnings for a LoadTest, and keeps them small enough for an annotation of the Job.
func forStatus(warnings []string) (kept []string) {
	const most, size = 20, 1000
	for _, text := range warnings {
		text = strings.ReplaceAll(text, "add --allow ", "add to spec.allow: ")
		if text = api.Clip(text, size); len(kept) < most && !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
