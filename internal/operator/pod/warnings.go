package pod

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

// fileWarnings name what the scenario file says but may not mean. No report has them.
func fileWarnings(c session.Config) (all []string) {
	warn := func(p scenarios.Problem) {
		p.File = filepath.Base(p.File)
		all = append(all, p.String())
	}
	text, _ := os.ReadFile(c.File) // the session returns the mistakes
	env := scenarios.Environment{Dir: filepath.Dir(c.File), LookupEnv: c.LookupEnv, Warn: warn}
	_, _ = scenarios.Read(c.File, text, env)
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

// forStatus keeps the warnings small enough for an annotation of the Job.
func forStatus(warnings []string) (kept []string) {
	const most, size = 20, 1000
	for _, text := range warnings {
		if text = api.Clip(text, size); len(kept) < most && !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
