package reports

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/capacity"
)

// capacityFigures are the curves of throughput and response time over the rate.
func capacityFigures(r Run) ([]figure, rampData) {
	c := *r.Capacity
	if len(c.Points) < 2 {
		return nil, rampData{}
	}
	d, line := rampData{Bounds: responseBounds(r, r.Trials[0].Step.Scenario)}, rampLine{Name: "one Pod", Knee: column{}}
	var numbers []int
	for _, p := range c.Points {
		d.Offered, line.Throughput = append(d.Offered, p.Offered), append(line.Throughput, p.Throughput)
		line.P50, line.P99 = append(line.P50, milliseconds(p.P50)), append(line.P99, milliseconds(p.P99))
		numbers = append(numbers, p.Trial)
	}
	sentence := "It kept up with every rate."
	if c.Hits != nil && c.Breaks != nil {
		line.Knee = column{*c.Hits, *c.Breaks}
		sentence = fmt.Sprintf("One Pod holds %s, and fails at %s.", units.Rate(*c.Hits), units.Rate(*c.Breaks))
	}
	d.Trials = []rampLine{line}
	table := ratesTable(c.Points)
	return []figure{
		{Kind: "ramp-throughput", Title: "Answered over offered requests per second", Sentence: sentence, Trials: links(r, numbers...), Table: table},
		{Kind: "ramp-response", Title: "p50 and p99 over offered requests per second", Sentence: capacityLatency(c), Trials: links(r, numbers...), Table: table},
	}, d
}

func capacityLatency(c capacity.Capacity) string {
	first, last := c.Points[0], c.Points[len(c.Points)-1]
	if first.P99 == nil || last.P99 == nil {
		return "The response times of some rates are not known."
	}
	return fmt.Sprintf("p99 is %s at %s and %s at %s.", units.Time(*first.P99), units.Rate(first.Offered), units.Time(*last.P99), units.Rate(last.Offered))
}
