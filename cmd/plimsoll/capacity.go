package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

func (a *app) capacityCommand() *cobra.Command {
	var o sessionOptions
	var config session.CapacityConfig
	var maxRate, peak string
	c := &cobra.Command{
		Use:   "capacity [MANIFESTS] [deploy/NAME] | FILE | URL",
		Short: "Measure how much load one Pod of the present size handles, and suggest an HPA",
		Long: `Raises the rate until an SLO fails twice or the CPU limit is used up, and then holds a rate just below for a minute.
It tests the present requests and limits. In a cluster it loads a copy that gets no live traffic, as check does.
If the copy starts slowly, it also tries a start with more CPU.
The copy uses the workload's real database (docs/safety.md).

It names the bottleneck (CPU, memory, a lock or a dependency, the load generator). It says how many Pods a peak needs,
and which HPA or ScaledObject fits.

Exits 1 if even the lowest rate fails, and 3 if the capacity could not be measured.`,
		Example: `  plimsoll capacity deploy/web --path /orders
  plimsoll capacity deploy/web --peak 2000/s --zones 3         how many Pods for the peak?
  plimsoll capacity k8s/ --path /orders --peak 300/s           a service that is not deployed yet
  plimsoll capacity deploy/web -o hpa > hpa.yaml
  plimsoll capacity -f scenarios.yaml --slo 'p99 < 100ms'
  plimsoll capacity http://127.0.0.1:8080/ --max-rate 1000/s`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			err := cmp.Or(o.complete(&config.Config), parseRate("--max-rate", maxRate, &config.MaxRate),
				parseRate("--peak", peak, &config.Peak))
			if err != nil {
				return err
			}
			return a.runSession(&o, &config.Config, func(listen event.Listener) (*session.Result, error) {
				return session.Capacity(c.Context(), config, a.ask, listen)
			})
		},
	}
	f := c.Flags()
	o.register(c, &config.Config, capacityFormats())
	f.Lookup("rate").Usage = "first `rate` to try, in requests over all replicas, such as 200/s (default: the scenario file's peak rate)"
	f.StringVar(&maxRate, "max-rate", "", "highest `rate` to try, in requests over all replicas (default: 5000/s or ten times --rate, whichever is higher)")
	f.StringVar(&peak, "peak", "", "also tell how many Pods this `rate` needs, such as 2000/s")
	f.IntVar(&config.Zones, "zones", 0, "with --peak: `number` of zones, to plan for the loss of a zone")
	f.StringVar(&config.HitsMetric, "hits-metric", autoscaling.HitsMetric, "`name` of the custom metric for requests per second, for -o hpa-hits")
	f.BoolVar(&config.OnLatency, "latency-trigger", false, "with -o keda: also add Pods if p99 nears its SLO while the Pods are busy")
	f.DurationVar(&config.MaxTime, "max-time", session.DefaultCapacityTime, "time limit for all trials")
	c.Long += dockerHelp
	takeDocker(c, &config.Config)
	takeRelease(c, &config.Config)
	a.takeArguments(c, &o, &config.Config, arguments.TestOne)
	shortenHelp(c, "file", "path", "rate", "slo", "output", "max-time", "max-rate", "peak", "zones", "dry-run", "yes")
	return c
}

// parseRate leaves rate as it is if the flag was not given.
func parseRate(flag, text string, rate *float64) (err error) {
	if text == "" {
		return nil
	}
	if *rate, err = scenarios.ParseRate(text); err != nil || *rate <= 0 {
		return usage(fmt.Errorf("%s: %q given; write it like 200/s or 90/m", flag, text))
	}
	return nil
}

// autoscalerFormats write one manifest that fits the capacity.
func autoscalerFormats() map[string]func(autoscaling.Combination) *autoscaling.Patch {
	return map[string]func(autoscaling.Combination) *autoscaling.Patch{
		"hpa":      func(k autoscaling.Combination) *autoscaling.Patch { return k.OnCPU },
		"hpa-hits": func(k autoscaling.Combination) *autoscaling.Patch { return k.OnHits },
		"vpa":      func(k autoscaling.Combination) *autoscaling.Patch { return k.VPA },
		"keda":     func(k autoscaling.Combination) *autoscaling.Patch { return k.OnQuery },
	}
}

func capacityFormats() []string {
	all := slices.AppendSeq([]string{"html", "json", "markdown", "table"}, maps.Keys(autoscalerFormats()))
	slices.Sort(all)
	return all
}

// writeAutoscaler is a format.
func writeAutoscaler(name string, pick func(autoscaling.Combination) *autoscaling.Patch) format {
	return func(w io.Writer, r reports.Run) error {
		if r.Autoscalers() == nil {
			return errors.New("no autoscaler is suggested: the run has confirmed no load for one workload in a cluster")
		}
		if slices.Contains(r.File.Traffic.Assumed, scenarios.AssumedPath) {
			return errors.New("no autoscaler is written: the requests went to the health check, which does less than the service; run it again with --path")
		}
		k := *r.Autoscalers()
		switch patch := pick(k); {
		case patch != nil:
			_, err := io.WriteString(w, reports.WithCommand(*patch))
			return err
		case k.QueueLength > 0:
			return errors.New(strings.Join(append([]string{"a worker scales on the length of its queue, by -o keda"}, k.Notes...), "; "))
		case name == "keda" && k.OnHits != nil:
			return errors.New(strings.Join(k.Notes, "; ") + "; -o hpa keeps it")
		case k.OnQuery == nil && k.OnHits == nil:
			return errors.New("a DaemonSet has one Pod on each node, so no autoscaler can add any")
		case k.OnHits == nil:
			return errors.New("a ScaledObject already scales the workload, and a second HPA would conflict with it; -o keda changes the ScaledObject")
		}
		return errors.New("the CPU time of a request is not known, so no CPU target can be given; -o hpa-hits needs none")
	}
}
