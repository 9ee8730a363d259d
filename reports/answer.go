package reports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// Answer is one request or limit of one container, in millicores or bytes.
type Answer struct {
	Container string         `json:"container"`
	Resource  trial.Resource `json:"resource"`
	// Setting is "request" or "limit".
	Setting string `json:"setting"`
	// Before is the value in the file or on the object; 0: not set.
	Before int64 `json:"before"`
	// Need is the least value that passed, or the measured usage; null for a CPU or memory request, and if not known.
	Need *int64 `json:"need"`
	// Recommended is the value to set; 0: not set; null: none found.
	Recommended *int64 `json:"recommended"`
	// Searched is true for a limit that tune was asked to size, also if it then kept or computed the value; false for a CPU or memory request.
	Searched bool `json:"searched"`
	// Trials that the answer rests on, ascending.
	Trials []int `json:"trials"`
	// Below is the largest value that failed in a short trial, Soak in a soak; null: none failed.
	Below  *trial.Below `json:"failure_below"`
	Soak   *trial.Below `json:"soak_failure"`
	Reason string       `json:"reason"`
	// RestsOn is "test", or "both" if production was compared too; absent if the value was not derived.
	RestsOn trial.Basis `json:"rests_on,omitempty"`
	// kept: a CPU limit that was not bisected, because its request follows usage.
	kept bool
}

// answersOf returns CPU request and limit, then memory request and limit, of each container in the order of the goal.
func answersOf(r Run) []Answer {
	result, _ := r.ended()
	var all []Answer
	for _, before := range r.Goal.Before {
		_, found := result.Settings.Of(before.Container)
		for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
			limit := trial.Limit{Container: before.Container, Resource: resource}
			e := evidence(result, limit)
			for _, setting := range []string{"request", "limit"} {
				of := trial.Settings.Request
				if setting == "limit" {
					of = trial.Settings.Limit
				}
				a := Answer{Container: before.Container, Resource: resource, Setting: setting, Before: of(r.Goal.Before, limit),
					Trials: append([]int{}, e.Trials...), Reason: e.RequestReason}
				if found && (a.Before > 0 || r.Goal.Derives(limit)) { // else it is a default that nobody tested
					a.Recommended = new(of(result.Settings, limit))
				}
				if a.Recommended != nil && r.Goal.Derives(limit) {
					a.RestsOn = basisOf(e, setting)
				}
				if setting == "limit" {
					a.Searched, a.kept = r.Goal.Derives(limit), e.Warm != nil && e.Need == 0
					a.Below, a.Soak, a.Reason = e.Below, e.Soak, e.LimitReason
					if e.Need > 0 {
						a.Need = &e.Need
					}
				}
				all = append(all, a)
			}
		}
	}
	return all
}

// basisOf a value that a search has found.
func basisOf(e trial.Evidence, setting string) trial.Basis {
	floors := e.RequestFloors
	if setting == trial.LimitSetting || len(floors) > 0 && floors[0].Source == trial.FromLimit {
		floors = e.Floors
	}
	if slices.ContainsFunc(floors, func(f trial.Floor) bool { return f.Source == trial.FromProduction }) {
		return trial.OnBoth
	}
	return trial.OnTest
}

// evidence is zero if the limit was not searched.
func evidence(result trial.Result, l trial.Limit) trial.Evidence {
	found, _ := lists.Find(result.Evidence, func(e trial.Evidence) bool { return e.Limit == l })
	return found
}

// evidenceTable has the limits that were searched; no rows if the search found nothing.
func evidenceTable(r Run) document.Table {
	t := document.Table{Head: []string{"Limit", "Need", "New vs. now", "Failed at"}, Amounts: true, Words: []int{3}}
	for _, a := range answersOf(r) {
		if a.Recommended == nil || !a.Searched {
			continue
		}
		t.Add(clean(a.Container)+" "+a.name(), units.Or(a.Need, a.Resource.Text, noFigure), a.change(), a.failed())
		if b := a.worst(); b != nil {
			t.Rows[len(t.Rows)-1][3] += fmt.Sprintf(" (trial %d)", b.Trial)
			t.Link(3, fmt.Sprintf("#trial-%d", b.Trial))
		}
	}
	return t
}

// name is like "CPU request".
func (a Answer) name() string { return clean(a.Resource.Name()) + " " + a.Setting }

// change is "−75%", "+20%" or "same"; empty if there is nothing to compare.
func (a Answer) change() string {
	if a.Recommended == nil || a.Before == 0 {
		return ""
	}
	ratio := float64(*a.Recommended)/float64(a.Before) - 1
	switch {
	case *a.Recommended == 0:
		return "removed"
	case ratio == 0:
		return "same"
	case ratio < 0:
		return "−" + units.Percent(-ratio)
	}
	return "+" + units.Percent(ratio)
}

// worst is the largest value that failed in any trial; nil: none failed.
func (a Answer) worst() *trial.Below {
	if a.Soak != nil && (a.Below == nil || a.Soak.Value > a.Below.Value) {
		return a.Soak
	}
	return a.Below
}

// failed is like "88Mi, 9% below the need: OOM-killed"; empty if the limit was not searched.
func (a Answer) failed() string {
	b := a.worst()
	switch {
	case !a.Searched || a.Recommended == nil:
		return ""
	case b == nil && a.kept:
		return "not searched"
	case b == nil && a.Need == nil:
		return "nothing lower was tried"
	case b == nil && a.Resource == trial.CPU:
		return "nothing below its usage was tried"
	case b == nil:
		return "no lower value failed"
	}
	than, name := *a.Recommended, "recommended value"
	if than == 0 {
		than, name = b.Value, "value tested"
	}
	if a.Need != nil && b.Value < *a.Need {
		than, name = *a.Need, "need"
	}
	distance := "the " + name + " itself"
	switch {
	case b.Value < than:
		distance = fmt.Sprintf("%.0f%% below the %s", 100-100*float64(b.Value)/float64(than), name)
	case b.Value > than: // a lower value passed later
		distance = "above the " + name
	}
	return fmt.Sprintf("%s, %s: %s", a.Resource.Text(b.Value), distance, named(modes, b.Mode))
}

// trialsText is like "trial 2" or "trials 2, 4–6".
func trialsText(numbers []int) string {
	if len(numbers) == 1 {
		return "trial " + ranges(numbers)
	}
	return "trials " + ranges(numbers)
}

// ranges turns 1, 3, 4, 5 into "1, 3–5".
func ranges(numbers []int) string {
	var parts []string
	for i := 0; i < len(numbers); {
		j := i
		for j+1 < len(numbers) && numbers[j+1] == numbers[j]+1 {
			j++
		}
		part := strconv.Itoa(numbers[i])
		switch {
		case j == i+1:
			part += ", " + strconv.Itoa(numbers[j])
		case j > i+1:
			part += "–" + strconv.Itoa(numbers[j])
		}
		parts = append(parts, part)
		i = j + 1
	}
	return strings.Join(parts, ", ")
}
