package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // Windows and our image have no zones

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/production/history"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
)

type replayOptions struct {
	replay.Config
	history         history.Config
	files, proposed []string
	capacity        string
	// perPod, since and zone are parsed into the configs.
	perPod, since, zone string
	outputs             outputs
	kubectl             *genericclioptions.ConfigFlags
}

func (a *app) replayCommand() *cobra.Command {
	o := replayOptions{kubectl: kubernetes.Flags()}
	o.kubectl.CacheDir = nil // its default is the user's own
	c := &cobra.Command{
		Use:   "replay [deploy/NAME]",
		Short: "Simulate an HPA or ScaledObject over past traffic, and find better settings",
		Long: `Simulates the HPA or ScaledObject of a workload over a history of its rate, in virtual time. It takes what one Pod can
handle, and how long it needs to start, from the last "plimsoll capacity". It changes nothing in the cluster.

It reports minutes over capacity, requests at risk, Pod-hours, money and flapping, and checks itself against the real
replicas. It then finds cheaper or safer settings on the first days of the history, tests them on the remaining
days, and says whether scaling by a forecast would do better.

Exits 1 if the autoscaler is over capacity for longer than --max-over. With --proposed, it exits 1 only if the
proposed autoscaler exceeds --max-over and does worse than the present autoscaler.
Exits 3 if the replay does not match the real replicas.`,
		Example: `  plimsoll replay deploy/web --prometheus-url "$PROMETHEUS"
  plimsoll replay deploy/web --csv rate.csv -o manifest > autoscaler.yaml
  plimsoll replay deploy/web --log access.log --proposed hpa.yaml`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.complete(c.Flags()); err != nil {
				return err
			}
			return a.replay(c.Context(), o, args)
		},
	}
	o.register(c.Flags())
	return c
}

func (o *replayOptions) register(f *pflag.FlagSet) {
	h := &o.history
	f.StringArrayVarP(&o.files, "filename", "f", nil, "take the autoscaler from this `file` or directory of manifests, not from the cluster; can be repeated")
	f.StringArrayVar(&o.proposed, "proposed", nil, "also simulate the autoscaler in this `file`; the exit code then judges this autoscaler")
	f.DurationVar(&o.Bound, "max-over", 2*time.Minute, "how long per day, on average, the load may exceed the Pods' capacity")
	f.IntVar(&o.Min, "min-replicas", 0, "lowest minReplicas to suggest (default 2, or the present minReplicas if lower)")
	f.IntVar(&o.Max, "max-replicas", 0, "maxReplicas of the suggested autoscaler (default: unchanged)")
	f.StringVar(&o.HitsMetric, "hits-metric", "", "`name` of the HPA metric or KEDA trigger that counts all requests; write NAME=per-minute if it counts per minute")
	o.outputs.register(f, []string{"html", "json", "manifest", "table"})

	registerPrometheus(f, &h.Prometheus)
	h.Prometheus.Services = kubernetes.Services(o.kubectl)
	f.Lookup("prometheus-url").Usage = "`address` of a Prometheus that holds the past traffic"
	f.StringVar(&h.RateQuery, "rate-query", "", "`PromQL` for the past requests per second; a suggested ScaledObject uses it too (default: detected from well-known metrics)")
	registerHistogram(f, &h.Histogram)
	f.StringVar(&h.ReplicasQuery, "replicas-query", "", "`PromQL` for the past replica counts (default: kube-state-metrics, else the kubelets' series)")
	f.StringVar(&o.Address, "keda-prometheus-url", "", "`address` at which KEDA reaches Prometheus, for a suggested ScaledObject (default: http://prometheus-operated.monitoring:9090)")
	f.StringVar(&o.since, "since", "", "`length` of the recent history to use, such as 14d (default: 30d with Prometheus, otherwise the whole file)")
	f.StringVar(&h.CSV, "csv", "",
		"`file` with timestamps and request rates, as CSV (a column \"replicas\" is optional) or Prometheus JSON; - is standard input")
	f.StringVar(&h.ReplicasCSV, "replicas-csv", "", "`file` with timestamps and past replica counts")
	f.StringVar(&h.Table.Column, "column", "",
		"with --csv: `name` or number of the column with the rate; a name with * adds up all matching columns")
	f.StringVar(&h.Table.Unit, "unit", "", "with --csv: `unit` of the rate column: "+strings.Join(history.Units(), ", ")+" (default: guessed from the column's name)")
	f.StringVar(&h.Table.Decimal, "decimal", "", "with --csv: the decimal `mark`, if the numbers are ambiguous")
	f.StringVar(&o.zone, "timezone", "", "time `zone` for the report and for CSV timestamps without a zone, such as Europe/Berlin (default UTC)")
	f.StringArrayVar(&h.Logs, "log", nil, "access log with the history: a `file` or folder; can be repeated")
	f.StringVar(&h.Log.Host, "host", "", "with --log: count only the requests to this host `name`, or \"all\"")
	f.StringArrayVar(&h.Log.Fields, "field", nil, "with --log: which log field holds a part of the request, as `part=name`, such as time=ts; can be repeated")
	f.StringVar(&h.Log.Pattern, "pattern", "", "with --log: a `regexp` for the log's lines, like init --pattern")

	f.StringVar(&o.capacity, "capacity", "", "a `run` of \"plimsoll capacity\": its folder, report.json or run.plimsoll (default: this workload's newest, unless --per-pod is given)")
	f.StringVar(&o.perPod, "per-pod", "", "`rate` that one Pod can handle, such as 200/s (default: from the capacity report)")
	o.Stated.Start = f.Duration("start", 0, "time until a new Pod is Ready (default: from the capacity report)")
	o.Stated.WarmUp = f.Duration("warm-up", 0, "how long a new Pod is slow after it is Ready (default: 1m if new Pods were slow in the capacity report)")
	o.Stated.NodeWait = f.Duration("node-wait", 0, "time that a Pod waits for a new node (default: no wait)")
	f.DurationVar(&o.Stated.MetricDelay, "metric-delay", autoscaling.DefaultMetricDelay, "age of the metrics that the autoscaler reads")
	f.DurationVar(&o.Sync, "sync-period", autoscaling.DefaultSync, "time between two rounds of the HPA controller")
	o.kubectl.AddFlags(f)
}

func (o *replayOptions) complete(f *pflag.FlagSet) (err error) {
	for name, value := range map[string]**time.Duration{"start": &o.Stated.Start, "warm-up": &o.Stated.WarmUp, "node-wait": &o.Stated.NodeWait} {
		if !f.Changed(name) {
			*value = nil
		}
	}
	if o.zone != "" {
		if o.Zone, err = time.LoadLocation(o.zone); err != nil {
			return usage(fmt.Errorf("--timezone: %q given; write it like Europe/Berlin or UTC", o.zone))
		}
		o.history.Table.Zone = o.Zone
	}
	if o.since != "" {
		o.history.Since, err = time.ParseDuration(o.since)
		if days, wrong := strconv.ParseFloat(strings.TrimSuffix(o.since, "d"), 64); wrong == nil && strings.HasSuffix(o.since, "d") {
			o.history.Since, err = time.Duration(min(days, 1000)*24*float64(time.Hour)), nil
		}
		if err != nil || o.history.Since < time.Minute || o.history.Since > 400*24*time.Hour {
			return usage(fmt.Errorf("--since: %q given; write it like 14d or 36h, up to 400d", o.since))
		}
	}
	if u, err := url.Parse(o.Address); o.Address != "" && (err != nil || u.Host == "" || u.User != nil) {
		return usage(errors.New("--keda-prometheus-url: allowed: an address such as http://prometheus.monitoring:9090, without a password; KEDA takes that from a TriggerAuthentication"))
	}
	o.QueryGuessed = o.history.GuessesQuery()
	return cmp.Or(parseRate("--per-pod", o.perPod, &o.Stated.Capacity), o.outputs.validate(), o.history.Validate())
}

func (a *app) replay(ctx context.Context, o replayOptions, args []string) (err error) {
	switch {
	case len(o.files) > 0:
		o.Snapshot, err = a.scaledIn(o.files, args)
		o.Snapshot.Workload.Namespace = cmp.Or(o.Snapshot.Workload.Namespace, *o.kubectl.Namespace)
	case len(args) == 0 || isFile(args[0]):
		err = usage(errors.New(`name a workload ("deploy/web"), or give its autoscaler with -f`))
	default:
		var all []autoscaling.Snapshot
		if all, err = a.snapshots(ctx, compatOptions{Flags: o.kubectl}, args); err == nil {
			o.Snapshot = all[0]
		}
	}
	if err != nil {
		return err
	}
	w := o.Snapshot.Workload.Ref
	if len(o.proposed) > 0 {
		proposed, err := a.scaledIn(o.proposed, []string{w.Name})
		if err != nil {
			return err
		}
		h, _ := proposed.Scaler() // scaledIn found one
		o.Proposed = &h
	}
	if o.capacity != "" || o.perPod == "" {
		if o.Measured, err = a.reports().ReadCapacity(o.capacity, w.Name, a.notice); err != nil {
			return err
		}
	}
	if o.History, o.Query, err = o.history.Read(ctx, w, a.In, time.Now()); err != nil {
		return err
	}
	result, err := replay.Run(o.Config)
	if err != nil {
		return usage(err)
	}
	return errors.Join(a.deliverReplay(result, o.outputs), judged(result.Judgement))
}

// scaledIn is the one workload that an autoscaler in the files scales, or the one that args names.
func (a *app) scaledIn(files, args []string) (autoscaling.Snapshot, error) {
	set, err := manifest.Read(files, a.In)
	if err != nil {
		return autoscaling.Snapshot{}, usage(err)
	}
	all, err := snapshot.Scaled(set)
	if err != nil {
		return autoscaling.Snapshot{}, usage(err)
	}
	all = slices.DeleteFunc(all, func(s autoscaling.Snapshot) bool { return len(args) > 0 && !named(s.Workload.Ref, args[0]) })
	switch where := strings.Join(files, ", "); {
	case len(all) == 0:
		return autoscaling.Snapshot{}, usage(fmt.Errorf("%s: no HPA or ScaledObject there scales %s; give the whole manifest, "+
			"with a scaleTargetRef of a kind that Plimsoll tests, such as Deployment", where, cmp.Or(strings.Join(args, ""), "a workload")))
	case len(all) > 1:
		return autoscaling.Snapshot{}, usage(fmt.Errorf("%s: %s and %s both have an autoscaler; name one, as in deploy/NAME", where, all[0].Workload.Ref, all[1].Workload.Ref))
	}
	return all[0], nil
}

// deliverReplay prints the result, saves the page and the JSON in the report directory, and writes the files that are asked for.
func (a *app) deliverReplay(r replay.Result, o outputs) error {
	whole, text := r, reports.ReplaySummary
	if a.settings.Verbose {
		text = reports.ReplayText
	}
	r.Manifest = redact.Value(redact.New(nil), r.Manifest) // the user's triggers may hold passwords, which only the manifest itself needs
	formats := map[string]func(io.Writer, replay.Result) error{"html": reports.ReplayHTML, "json": reports.ReplayJSON,
		"manifest": func(w io.Writer, _ replay.Result) error { return reports.ReplayManifest(w, whole) },
		"table":    func(w io.Writer, r replay.Result) error { return printed(a, w, r, text) }}
	page := filepath.Join(a.settings.ReportDir, reportdir.ReplayPageName)
	given := append([]string{"html=" + page, "json=" + filepath.Join(a.settings.ReportDir, reportdir.ReplayName)}, o.Given...)
	missing := func(output string) bool { return r.Manifest == nil && strings.HasPrefix(output, "manifest") }
	if slices.ContainsFunc(given, missing) { // the format does not change the exit code
		a.notice("no manifest is written: " + r.Advice)
	}
	all := []error{a.reports().Create(), writeFiles(slices.DeleteFunc(given, missing), r, formats)}
	if stdout := o.stdout(); !missing(stdout) {
		all = append(all, formats[stdout](a.Out, r))
	}
	if errors.Join(all...) == nil {
		a.notice("Report: " + page)
	}
	return errors.Join(all...)
}
