package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/scenarios"
)

func (a *app) envelopeCommand() *cobra.Command {
	var o sessionOptions
	var config session.EnvelopeConfig
	var peak, maxRate, headroom string
	var sizes []string
	plan := &config.Plan
	c := &cobra.Command{
		Use:   "envelope [deploy/NAME | FILE]",
		Short: "Find the cheapest size and number of Pods for a peak load",
		Long: `Few large Pods or many small ones? It measures what one Pod handles at several CPU sizes, and what 2, 4 and more
Pods handle together, and interpolates the rest. In a cluster it loads a copy that gets no live traffic.
The copy uses the workload's real database (docs/safety.md).

It prints the cheapest replicas, CPU and memory for the peak, half the peak and twice the peak. It names the bottleneck,
and says whether the Pods hold the load if a Pod or a zone fails. A trial checks the interpolation, and a soak
confirms the answer.

Exits 1 if the Pods can't reach the peak together, and 3 if no answer was confirmed.`,
		Example: `  plimsoll envelope deploy/web --path /orders --peak 2000/s
  plimsoll envelope deploy/web --peak 2000/s --resume           continue after Ctrl-C or the budget
  plimsoll envelope -f scenarios.yaml --cpu 250m,500m,1 --max-replicas 4`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, _ []string) error {
			err := cmp.Or(o.complete(&config.Config), parseRate("--peak", peak, &plan.Peak),
				parseRate("--max-rate", maxRate, &plan.MaxRate),
				parseHeadroom(headroom, &plan.Headroom), parseSizes(sizes, &plan.CPUs))
			if err != nil {
				return err
			}
			return a.runSession(&o, &config.Config, func(listen event.Listener) (*session.Result, error) {
				return session.Envelope(c.Context(), config, a.ask, listen)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&peak, "peak", "", "`rate` that all Pods together must carry, such as 2000/s (default: the scenario file's peak rate)")
	f.StringVar(&maxRate, "max-rate", "", "highest `rate` to send; the load also reaches your dependencies (default: four times the peak)")
	f.StringSliceVar(&sizes, "cpu", nil, "CPU `sizes` to measure (default: 100m,250m,500m,1,1500m,2,2500m and the current size, within tuning.bounds)")
	f.IntVar(&plan.MaxReplicas, "max-replicas", 0, "largest `number` of Pods to run (default: 8, or the current replicas if there are more)")
	f.StringVar(&plan.Container, "container", "", "`name` of the container whose size changes (default: the first tuned container)")
	f.IntVar(&plan.Zones, "zones", envelope.DefaultZones, "`number` of zones, to plan for the loss of a zone")
	f.StringVar(&headroom, "headroom", units.Percent(envelope.DefaultHeadroom), "spare capacity above the peak, in `percent`")
	f.DurationVar(&plan.Budget, "max-time", 0, "time limit for all trials (default: 20m, or 90m in a cluster)")
	f.BoolVar(&config.Resume, "resume", false, "continue the latest envelope run of this scenario file; pass the same flags again")
	o.register(c, &config.Config, envelopeFormats())
	f.Lookup("rate").Usage = "the same as --peak: a `rate` over all replicas"
	a.takeArguments(c, &o, &config.Config, arguments.TestOne)
	shortenHelp(c, "file", "path", "slo", "output", "max-time", "peak", "cpu", "max-replicas", "resume",
		"dry-run", "yes")
	return c
}

func parseHeadroom(text string, ratio *float64) error {
	number, isPercent := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(number, 64)
	if err != nil || !isPercent {
		return usage(fmt.Errorf("--headroom: %q given; write it like 10%%", text))
	}
	*ratio = percent / 100
	return nil
}

func parseSizes(texts []string, sizes *[]scenarios.MilliCPU) error {
	for _, text := range texts {
		cpu, err := scenarios.ParseMilliCPU(strings.TrimSpace(text))
		if err != nil {
			return usage(fmt.Errorf("--cpu: %q given; write it like 250m,500m,1,1500m", text))
		}
		*sizes = append(*sizes, cpu)
	}
	return nil
}

// envelopeFormats are ascending: those of a capacity, and what changes a manifest.
func envelopeFormats() []string {
	return slices.Sorted(slices.Values(append(capacityFormats(), "patch", "kubectl", "kustomize", "helm-values", "yaml")))
}
