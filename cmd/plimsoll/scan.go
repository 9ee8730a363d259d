package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/session/survey"
	"github.com/plimsoll/plimsoll/internal/session/untested"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

type scanOptions struct {
	session.Config
	AllNamespaces, Exec bool
	BeforeApply         bool
	Output, MemoryLimit string
	Scope               survey.Scope
}

func (a *app) scanCommand() *cobra.Command {
	var o scanOptions
	c := &cobra.Command{
		Use:   "scan [-n NAMESPACE | -A]",
		Short: "Propose requests and limits from production, and find waste and risk; changes nothing",
		Long: `Proposes requests and limits for the workloads of a namespace or a cluster, from what they
have used: two weeks in Prometheus, or a VPA's figures. It needs a day of evidence. A far
higher peak in the last five weeks, such as a monthly run, keeps a request from falling. These
values are not tested, so no memory limit is lowered or added unless you ask for that. It
also says where a load test is worth its time, and what it could save.

It ranks the workloads by what they would save, and by risk: OOM-killed, near the memory limit,
throttled, above their requests, without limits or requests. It changes nothing in the cluster.
It exits with 3 if the Prometheus that you name gives no history, and with 2 on a mistyped annotation.

Owners decide with two annotations, on a workload or its namespace:
  plimsoll.dev/skip: "true"
  plimsoll.dev/min-requests: cpu=200m, memory=512Mi

It shows what VPAs recommend beside usage. -o vpa prints a VPA in mode Off for each
workload that has none: such a VPA gathers data, and changes no Pod.

It needs permission to list Pods, and for values their workloads. Usage comes from
metrics-server, throttling from the kubelets. If a permission is missing, scan says which.`,
		Example: `  plimsoll scan -n shop              one namespace
  plimsoll scan -A                   the whole cluster
  plimsoll scan -A -o html > scan.html
  plimsoll scan -n shop -o vpa > vpas.yaml`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.scan(c.Context(), o) },
	}
	f := c.Flags()
	registerKubectl(f, &o.Cluster)
	registerPrometheus(f, &o.Prometheus)
	o.Prometheus.Services = kubernetes.Services(o.Cluster.Kubectl)
	f.Lookup("prometheus-url").Usage = "`address` of Prometheus, or svc/NAME.NAMESPACE:PORT" + foundPrometheusHelp
	f.BoolVar(&o.Exec, "exec", false, "run cat in the live Pods, to read their memory peak and their heap")
	f.StringVar(&o.MemoryLimit, "memory-limit", "",
		"`keep` memory limits, or lowest: lower and add them too, without a test (default: keep)")
	f.BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "look in all namespaces")
	f.StringVarP(&o.Scope.Selector, "selector", "l", "", "scan only the workloads with these `labels`, such as team=shop")
	f.BoolVar(&o.Scope.WithManaged, "include-managed", false,
		"also propose values for system components, managed add-ons, and workloads that an operator owns")
	f.BoolVar(&o.BeforeApply, "before-apply", false, "name no next step, because a pipeline runs apply next")
	formats := strings.Join(slices.Sorted(maps.Keys(a.scanFormats())), ", ")
	f.StringVarP(&o.Output, "output", "o", "table", "`format`: "+formats)
	return c
}

func (a *app) scanFormats() map[string]func(io.Writer, ranking.Ranking) error {
	return map[string]func(io.Writer, ranking.Ranking) error{
		"table": func(w io.Writer, r ranking.Ranking) error { return printed(a, w, r, reports.Scan) },
		"wide":  func(w io.Writer, r ranking.Ranking) error { return printed(a, w, r, reports.ScanWide) },
		"yaml":  reports.AsYAML(reports.ScanJSON), "name": reports.ScanName,
		"json": reports.ScanJSON, "markdown": reports.ScanMarkdown, "html": reports.ScanHTML, "vpa": reports.ScanVPAs,
		"csv": reports.ScanCSV,
	}
}

func (a *app) scan(ctx context.Context, o scanOptions) error {
	write, ok := a.scanFormats()[o.Output]
	if !ok {
		return usage(fmt.Errorf("--output: %q given; allowed: %s", o.Output, strings.Join(slices.Sorted(maps.Keys(a.scanFormats())), ", ")))
	}
	chooseSearchForPrometheus(&o.Config)
	forPeople := o.Output == "table" || o.Output == "wide"
	if forPeople {
		o.Prompt = a.prompt
		if err := a.reports().ForgetLatestScan(); err != nil {
			a.notice("warning: " + err.Error())
		}
	}
	if o.Output == "vpa" || o.Output == "name" { // these have no values
		o.FindsPrometheus = false
	}
	o.Choices = choices.Given{"memory-limit": o.MemoryLimit}
	flags := a.typed.Only(append([]string{"memory-limit", "selector"}, subject.PrometheusFlags...)...).String()
	namespace, err := o.Cluster.Namespace()
	if err != nil {
		return err
	}
	if !o.AllNamespaces {
		o.Scope.Namespace = namespace
	}
	view := a.newView(&livepage.Servers{})
	ranked, err := untested.Scan(ctx, &o.Config, o.Scope, o.Exec, view.listen)
	view.end()
	if err != nil {
		return err
	}
	ranked.Flags = flags
	ranked.BeforeApply = o.BeforeApply
	if !forPeople || !trial.IsAnswer(ranked.Proposals) {
		return cmp.Or(write(a.Out, ranked), untested.ScanFailure(ranked))
	}
	folder, unsaved := a.reports().SaveScan(&ranked)
	err = write(a.Out, ranked)
	if unsaved != nil { // a scan needs no place to write to
		a.notice("The result is not saved: " + unsaved.Error())
	} else {
		a.notice("Report: " + filepath.Join(folder, reportdir.ScanPageName))
	}
	return cmp.Or(err, untested.ScanFailure(ranked))
}
