package reports

import (
	"fmt"
	"math"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/trial"
)

// overcommitFacts say how far the memory limits exceed the nodes' memory, or else the requests.
func overcommitFacts(r ranking.Ranking) (facts []string) {
	o := r.Overcommit
	if o == nil {
		return nil
	}
	last := o.Today
	if o.New != nil {
		last = *o.New
	}
	switch {
	case o.Today.Limits == 0 && last.Limits == 0:
		return []string{"No container has a memory limit."}
	case o.Today.OverNodes != nil:
		facts = append(facts, limitsOverNodes(*o))
	default:
		facts = append(facts, limitsOverRequests(*o))
	}
	var rest []string
	if o.OverShrunkNodes != nil {
		rest = append(rest, "If the nodes shrink with the requests, that becomes "+wholePercent(*o.OverShrunkNodes)+".")
	} else if r.Reading.Namespace != "" {
		rest = append(rest, "With -A, scan compares them with the nodes' memory.")
	}
	if last.Unlimited > 0 {
		rest = append(rest, "Not counted: "+units.Count(last.Unlimited, "container")+" without a limit.")
	}
	if len(rest) > 0 {
		facts = append(facts, strings.Join(rest, " "))
	}
	return facts
}

func limitsOverNodes(o ranking.Overcommit) string {
	text := "Memory limits are " + wholePercent(*o.Today.OverNodes) + " of the nodes' memory"
	if o.New == nil {
		return text + "."
	}
	return text + " today, and " + wholePercent(*o.New.OverNodes) + " with the new values."
}

func limitsOverRequests(o ranking.Overcommit) string {
	switch {
	case o.Today.OverRequests == nil:
		return "Memory limits are " + wholePercent(*o.New.OverRequests) + " of their requests with the new values."
	case o.New == nil || o.New.OverRequests == nil:
		return "Memory limits are " + wholePercent(*o.Today.OverRequests) + " of their requests."
	}
	return fmt.Sprintf("Memory limits are %s of their requests today, and %s with the new values.",
		wholePercent(*o.Today.OverRequests), wholePercent(*o.New.OverRequests))
}

func wholePercent(ratio float64) string {
	if ratio < 0.01 {
		return units.Percent(ratio)
	}
	return fmt.Sprintf("%.0f%%", 100*ratio)
}

// testCouldSave adds up what tests could save in a month; nil if none could.
func testCouldSave(all []trial.Proposal) (sum *float64, currency string) {
	var total float64
	for _, p := range all {
		if p.TestCouldSave != nil {
			total, currency = total+*p.TestCouldSave, p.Currency
		}
	}
	if total == 0 {
		return nil, ""
	}
	return new(math.Round(100*total) / 100), currency
}

func testSavingFacts(all []trial.Proposal) []string {
	sum, currency := testCouldSave(all)
	if sum == nil {
		return nil
	}
	const text = "Load tests could save up to %s a month more, where a memory request falls only with its limit."
	return []string{clean(fmt.Sprintf(text, units.Money(*sum, currency)))}
}

// testSavingText is like "up to $12 a month"; empty if a test could save nothing on memory.
func testSavingText(p trial.Proposal) string {
	if p.TestCouldSave == nil {
		return ""
	}
	return clean("up to " + units.Money(*p.TestCouldSave, p.Currency) + " a month")
}
