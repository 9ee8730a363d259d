package oldkeys

import (
	"fmt"
	"maps"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// ConvertRecord returns a record of an old run log in today's shape. It adds the values without a successor to r, under
// the paths that they have in the run's report. trials and extraTrials count those that the log has before the record.
// It returns nil for the record by which a later release has said that it goes on with the log: see FillHeadroom.
func (r Retired) ConvertRecord(encoded []byte, trials, extraTrials int) ([]byte, error) {
	decoded, err := packed.DecodeUntyped(encoded)
	if err != nil {
		return nil, err
	}
	record, _ := decoded.(object)
	switch step, isResult := record["result"].(object); {
	case record["format_version"] != nil && record["header"] == nil:
		return nil, nil
	case record["trial"] != nil: // the search went on, so its result and the extra trials no longer count
		r.forget(".result.")
		r.forget(".extra_trials[")
		r.convert(fmt.Sprintf(".trials[%d]", trials), "trials", record["trial"])
	case record["extra"] != nil:
		r.convert(fmt.Sprintf(".extra_trials[%d]", extraTrials), "extra_trials", record["extra"])
	case isResult:
		r.forget(".result.")
		r.convert(".result", "result", step["result"])
	default:
		r.convert("", "", record["header"])
	}
	return packed.Encode(decoded)
}

// forget removes the values whose paths begin with prefix.
func (r Retired) forget(prefix string) {
	maps.DeleteFunc(r, func(path string, _ any) bool { return strings.HasPrefix(path, prefix) })
}

// FillHeadroom is for a log that a later release has resumed. If the search was begun with a safety instead of a
// headroom, that release went on with the default headroom, which the log does not record.
func (r Retired) FillHeadroom(file, goal *scenarios.Tuning) {
	if r[".goal.tuning.safety_ratio"] != nil {
		file.Headroom = scenarios.Headroom{CPU: 0.2, Memory: 0.2}
		goal.Headroom = file.Headroom
	}
}
