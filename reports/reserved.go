package reports

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// reservedFact says why the Pod reserves more than its containers' new requests; it is empty if it does not.
func reservedFact(r Run) string {
	result, _ := r.ended()
	switch x := r.Goal.Reserved; {
	case result.Settings == nil:
	case x.Fargate:
		return fmt.Sprintf("On Fargate each Pod pays for a whole machine: %s with the new values, and %s today. "+
			"The price follows these sizes, at the rates of tuning.prices.",
			machineText(x, result.Settings), machineText(x, r.Goal.Before))
	case x.Own != scenarios.Resources{}:
		return "The Pod keeps its own requests (spec.resources): its containers alone would not be Guaranteed. " +
			"To save, give each of them requests that equal its limits, or choose another tuning.qos."
	case policy.Scheduled(x, result.Settings)[len(result.Settings)].Resources != x.Beside:
		return "An init container requests more than the new values, and the Pod reserves that for its whole life. " +
			"Lower it to save more."
	}
	return ""
}

// machineText is in the words of AWS: "0.25 vCPU and 0.5 GB".
func machineText(x trial.Reserved, s trial.Settings) string {
	cpu, memory := policy.Scheduled(x, s).Requested()
	return units.Number(cpu.Cores()) + " vCPU and " + units.Number(float64(memory)/float64(scenarios.GiB)) + " GB"
}
