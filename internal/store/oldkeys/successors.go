package oldkeys

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

// moveToSuccessors replaces the old keys of an object by their successors. name is the key of the object, or that of
// its list. Many old files have a value under both keys, and then the old key is only removed.
func moveToSuccessors(name string, o object) {
	switch name {
	case "limits":
		fill(o, "recommended", remove(o, "derived"))
		delete(o, "confidence_ratio") // it repeats that of the evidence
	case "evidence":
		convertEvidence(o)
	case "findings":
		fill(o, "patch", remove(o, "mend"))
	case "verdict":
		convertVerdict(o)
	case "values":
		convertAbsoluteTarget(o)
	case "tuning":
		if o["start"] == "relaxed" {
			o["start"] = string(scenarios.Ample)
		}
	}
}

// convertEvidence takes as the need what the first search estimated: the derived value without its margin.
func convertEvidence(evidence object) {
	derived, _ := number(remove(evidence, "derived"))
	margin, hasMargin := number(evidence["margin_ratio"])
	recommended, _ := number(evidence["recommended"])
	if recommended == 0 && derived > 0 {
		evidence["recommended"] = int64(derived)
		if resource, _ := evidence["resource"].(string); hasMargin {
			evidence["need"] = min(trial.Resource(resource).RoundUp(derived/(1+max(margin, 0))), int64(derived))
		}
	}
	if need, _ := number(evidence["need"]); need > 0 && margin == recommended/need-1 {
		delete(evidence, "margin_ratio") // later releases computed the margin from those two values
	}
}

// convertVerdict turns leaks and creeps into growth, and makes a lone culprit the only suspect.
func convertVerdict(verdict object) {
	if culprit := verdict["culprit"]; culprit != nil {
		fill(verdict, "suspects", []any{culprit})
	}
	var growth []any
	for _, leak := range objects(remove(verdict, "leaks")) {
		leak["metric"] = string(metric.MemoryUse)
		leak["trend"] = remove(leak, "growth")
		leak["time_to_limit_ns"] = remove(leak, "time_to_oom_ns")
		if perSecond, known := number(remove(leak, "slope_bytes_per_second")); known {
			leak["per_hour"] = perSecond * 3600
		}
		growth = append(growth, leak)
	}
	for _, creep := range objects(remove(verdict, "creeps")) {
		creep["trend"] = remove(creep, "growth")
		creep["time_to_limit_ns"] = remove(creep, "time_to_bound_ns")
		growth = append(growth, creep)
	}
	if growth != nil {
		fill(verdict, "growth", growth)
	}
}

// convertAbsoluteTarget converts the changed target of an HPA as one release wrote it: with the absolute amount in
// "field" and "to", the percentage in "percent", and a "from" like "80%".
func convertAbsoluteTarget(value object) {
	percent := remove(value, "percent")
	if percent == nil {
		return
	}
	name, _ := value["name"].(string)
	field, _ := value["field"].(string)
	from, _ := value["from"].(string)
	value["absolute_field"] = field
	value["absolute_to"] = value["to"]
	value["name"] = name + " in %"
	value["field"] = strings.Replace(field, ".averageValue", ".averageUtilization", 1)
	value["from"] = strings.TrimSuffix(from, "%")
	value["to"] = percent
}

// remove deletes a key, and returns its value, or nil if there was none.
func remove(o object, key string) any {
	value := o[key]
	delete(o, key)
	return value
}

// fill gives a key a value, unless the key has one already or the value is null.
func fill(o object, key string, value any) {
	if o[key] == nil && value != nil {
		o[key] = value
	}
}

// objects returns the objects in a list, and nothing for any other value.
func objects(list any) (all []object) {
	items, _ := list.([]any)
	for _, item := range items {
		if o, isObject := item.(object); isObject {
			all = append(all, o)
		}
	}
	return all
}

// number returns a value as a finite number. It goes by the value's text, because the decoders have many types of
// number.
func number(value any) (_ float64, isNumber bool) {
	parsed, err := strconv.ParseFloat(fmt.Sprint(value), 64)
	if err != nil || math.IsNaN(parsed) || math.IsInf(parsed, 0) {
		return 0, false
	}
	return parsed, true
}
