package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/verify"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

func (a *app) verifyCommand() *cobra.Command {
	var flags session.Config
	var config verify.Config
	var batch verify.BatchConfig
	var since, format string
	var all bool
	c := &cobra.Command{
		Use:   "verify [RUN | deploy/NAME | -A]",
		Short: "Check how new requests and limits perform in production",
		Long: `Compares production before and after the last change of a workload's requests and limits: OOM kills, restarts,
evictions, heap errors in the logs, throttling, the SLOs, CPU per request, replicas and money.
It reads the cluster and Prometheus, and changes nothing.

It counts from the end of the rollout, and says "holds" only if it could judge every SLO.
It takes the latest tune, or the RUN that you name (its folder, report.json or run.plimsoll), and shows its predictions.
With deploy/NAME it needs no saved run, and takes SLOs and prices from the scenario file if there is one.

With -A, --all or -l it takes each workload whose requests or limits changed in the last two weeks, and prints one
table. A scan.json or a fleet.json gives the same table for its workloads.
In your Git checkout, it names the commit to revert.

Exit codes: 0 it holds · 1 undo it, or raise a limit · 3 too early to tell, or not known.`,
		Example: `  plimsoll verify --prometheus-url http://127.0.0.1:9090
  plimsoll verify -A
  plimsoll verify deploy/web -n shop --prometheus-url http://127.0.0.1:9090 -o json`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) (err error) {
			if format != "table" && format != "json" {
				return usage(fmt.Errorf("--output: %q given; allowed: table, json", format))
			}
			if config.Since, err = parseSince(since); err != nil {
				return usage(err)
			}
			config.LookupEnv, config.Stdin, config.Prompt = a.lookupEnv, a.In, a.prompt
			chooseSearchForPrometheus(&flags)
			config.Production = flags.Production()
			v, err := a.verify(c.Context(), config, batch, all, args)
			if err != nil {
				return err
			}
			if format == "json" {
				err = writeJSON(a.Out, v)
			} else {
				err = printed(a, a.Out, v.Document(), writeDocument)
			}
			if err != nil {
				return err
			}
			return judged(v.Judgement())
		},
	}
	f := c.Flags()
	f.StringVarP(&config.File, "file", "f", "", "with deploy/NAME: the scenario `file` (default NAME.plimsoll.yaml, if it exists)")
	f.StringVar(&since, "since", "", "`time` when the new values were rolled out, such as 2026-12-17T11:47:00Z, or 26h for 26 hours ago (default: read from the workload's revisions)")
	f.StringVarP(&format, "output", "o", "table", "`format`: table, json")
	f.BoolVarP(&batch.AllNamespaces, "all-namespaces", "A", false, "verify each changed workload of the cluster")
	f.BoolVar(&all, "all", false, "verify each changed workload of the namespace")
	f.StringVarP(&batch.Selector, "selector", "l", "", "verify each changed workload with these `labels`")
	registerHistory(f, &flags)
	f.Lookup("prometheus-url").Usage += foundPrometheusHelp
	registerKubectl(f, &flags.Cluster)
	flags.Prometheus.Services = kubernetes.Services(flags.Cluster.Kubectl)
	return c
}

// verified is the answer for one workload, or for a batch.
type verified interface {
	Document() document.Document
	Judgement() trial.Judgement
}

func (a *app) verify(ctx context.Context, one verify.Config, batch verify.BatchConfig, all bool, args []string,
) (verified, error) {
	batch.Production = one.Production
	batch.Prompt = one.Prompt
	batch.Since = one.Since
	switch isBatch, err := a.chooseBatch(&batch, all, args); {
	case err != nil:
		return nil, err
	case isBatch && one.File+one.Production.Metrics.RateQuery != "":
		return nil, usage(errors.New("--file and --rate-query are for one workload; name it, like deploy/web"))
	case isBatch:
		return a.verifyBatch(ctx, batch)
	}
	if err := a.whatToVerify(&one, args); err != nil {
		return nil, err
	}
	return verify.One(ctx, one, a.newView(&livepage.Servers{}).listen)
}

// registerHistory adds the flags that reach production's history.
func registerHistory(f *pflag.FlagSet, c *session.Config) {
	registerPrometheus(f, &c.Prometheus)
	f.StringVar(&c.RateQuery, "rate-query", "", "`PromQL` for the workload's requests per second, if plimsoll finds no metric. The query should keep the labels pod, route and method, if they exist")
	registerHistogram(f, &c.Histogram)
}

func registerHistogram(f *pflag.FlagSet, name *string) {
	f.StringVar(name, "request-histogram", "", "`name` of the workload's histogram of response times, such as api_latency_seconds, if plimsoll finds none. You can append label matchers in braces")
}

func (a *app) whatToVerify(c *verify.Config, args []string) (err error) {
	switch {
	case len(args) == 1 && !isFile(args[0]) && !reportdir.NamesRun(args[0]):
		c.Object = args[0]
	case c.File != "":
		err = usage(errors.New("--file is for a workload such as deploy/web; a report has its own scenario file"))
	case len(args) == 1:
		c.Report = args[0]
	default:
		c.Report, err = a.reports().LatestLog(a.notice, func(c runlog.Command) bool { return c == runlog.Tune })
		if err != nil {
			err = fmt.Errorf("%w; -A verifies all that has changed lately", err)
		}
	}
	return err
}

// parseSince is zero for an empty text.
func parseSince(text string) (time.Time, error) {
	if ago, err := time.ParseDuration(text); err == nil && ago > 0 {
		return time.Now().Add(-ago), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil && text != "" {
		return at, fmt.Errorf("--since: %q given; write it like 2026-12-17T11:47:00Z, or like 26h for so long ago", text)
	}
	return at, nil
}
