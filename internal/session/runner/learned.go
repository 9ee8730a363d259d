package runner

import (
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// memoryWords are those by which runtimes say that they lack memory. A verdict needs them, even if a URL has them too.
const memoryWords = "java lang insufficient memory for the Java Runtime Could not reserve enough space JavaScript " +
	"heap out of std bad alloc cannot Cannot allocate runtime"

// hideLearned takes the values of real URLs out of the last output of containers, which often is their access log.
func hideLearned(kills []trial.Kill, traffic scenarios.Traffic) {
	if !traffic.Learned || len(kills) == 0 {
		return
	}
	values := redact.LearnedIn(traffic.Hits)
	for word := range strings.FieldsSeq(memoryWords) {
		delete(values, word)
	}
	for i, k := range kills {
		kills[i].Output = lists.Map(k.Output, values.Hide)
	}
}
