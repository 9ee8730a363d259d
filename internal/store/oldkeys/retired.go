package oldkeys

import (
	"reflect"
	"strings"

	"github.com/plimsoll/plimsoll/trial"
)

// Retired has the values of an old file whose keys have no successor. Each stands under its path in that file, such as
// ".result.sigma_ln" or ".trials[3].observation.pile_up".
type Retired map[string]any

const inStall = ".safe_limit.stall"

// retiredKeys are the keys without a successor. If such a key is still in use elsewhere, its entry is the end of the
// path of the objects in which the key is retired.
var retiredKeys = map[string]string{
	// The first search estimated a probability.
	"confidence_ratio": "",
	"margin_ratio":     "",
	"safety_ratio":     "",
	"sigma_ln":         "",

	// Growth had bounds, and other ways to end a trial.
	"growth_allowed_bytes_per_hour":  "",
	"heaps_follow":                   "",
	"leaks":                          ".observation",
	"may_grow_in_heap":               "",
	"rise_high_ratio":                "",
	"rise_low_ratio":                 "",
	"rise_ratio":                     "",
	"slope_bytes_per_hit":            "",
	"slope_high_bytes_per_second":    "",
	"slope_low_bytes_per_second":     "",
	"smallest_leak_bytes_per_second": "",
	"tight_heaps":                    "",

	// A stall was estimated from requests that were sent at once.
	"computed_bytes":   inStall,
	"covers_any":       inStall,
	"covers_ns":        inStall,
	"fits_in_flight":   inStall,
	"keeps_limit":      inStall,
	"killed":           inStall,
	"levels_off":       inStall,
	"line":             inStall,
	"pile_up":          ".observation",
	"pile_up_requests": "",

	// An HPA on response times was suggested.
	"hpa_on_latency": "",
}

// take moves the retired keys of the object at path into r.
func (r Retired) take(path string, o object) {
	for key := range o {
		if within, isRetired := retiredKeys[key]; isRetired && strings.HasSuffix(path, within) {
			r.add(path+"."+key, remove(o, key))
		}
	}
}

// takeAdvice moves the advice at the top of a report into r, unless it only repeats result.advice. Other advice does
// not belong into the result, because no soak has tested it.
func (r Retired) takeAdvice(report object) {
	result, _ := report["result"].(object)
	if advice := remove(report, "advice"); !reflect.DeepEqual(advice, result["advice"]) {
		r.add(".advice", advice)
	}
}

// add keeps a value unless it is null, which old files have for a key without a value.
func (r Retired) add(path string, value any) {
	if value != nil {
		r[path] = value
	}
}

// retiredOutcomes are the headlines for the ways in which a search no longer ends.
var retiredOutcomes = map[trial.Outcome]string{
	"not_monotone": "A larger limit failed where a smaller one passed",
	"too_noisy":    "The service is too noisy to tell limits apart",
	"leak":         "Memory grows without end",
}

// Headline returns the headline for an outcome that only old files have, and "" for any other outcome. Such an outcome
// is not converted, because none of today's means the same.
func Headline(outcome trial.Outcome) string { return retiredOutcomes[outcome] }
