package runner

import (
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// hideLearned takes the values of real URLs out of the last output of containers, which often is their access log.
func hideLearned(kills []trial.Kill, traffic scenarios.Traffic) {
	if !traffic.HasRecordedValues() || len(kills) == 0 {
		return
	}
	values := redact.LearnedIn(traffic.Hits)
	for i, k := range kills {
		kills[i].Output = lists.Map(k.Output, func(line string) string { return trial.HideInOutput(line, values.Hide) })
	}
}
