package reports

import (
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

var checked = map[trial.Judgement]string{
	trial.Pass:         "The limits hold",
	trial.Fail:         "The check failed",
	trial.Inconclusive: "The check could not be measured",
}

// finding is like "regression: p99 response time 18% worse … (trials 1–4)".
func finding(f baseline.Finding) string {
	return fmt.Sprintf("%s: %s (%s)", f.Rule, Clean(f.Text), trialsText(f.Trials))
}

// Next is what to do after the first answer about a workload.
type Next struct {
	// Command finds tested values, in about Time.
	Command string        `json:"command"`
	Time    time.Duration `json:"time_ns"`
}
