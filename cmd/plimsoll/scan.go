package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/scan"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

type scanOptions struct {
	kubectl       *genericclioptions.ConfigFlags
	AllNamespaces bool
	Output        string
}

const scanTime = 2 * time.Minute

func (a *app) scanCommand() *cobra.Command {
	o := scanOptions{kubectl: kubernetes.Flags()}
	c := &cobra.Command{
		Use:   "scan [-n NAMESPACE | -A]",
		Short: "Find wasted resources and workloads at risk; changes nothing",
		Long: `Ranks the workloads of a namespace or a cluster by unused CPU and memory requests, and
by risk: OOM-killed, near the memory limit, throttled, without limits or requests. It
reads everything once and changes nothing.

It shows what VPAs recommend beside usage. -o vpa prints a VPA in mode Off for each
workload that has none: such a VPA gathers data, and changes no Pod.

It needs the right to list Pods. Usage comes from metrics-server, throttling from the
kubelets. If a permission is missing, scan says which.`,
		Example: `  plimsoll scan -n shop              one namespace
  plimsoll scan -A                   the whole cluster
  plimsoll scan -A -o html > scan.html
  plimsoll scan -n shop -o vpa > vpas.yaml`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.scan(c.Context(), o) },
	}
	o.kubectl.AddFlags(c.Flags())
	c.Flags().BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "look in all namespaces")
	c.Flags().StringVarP(&o.Output, "output", "o", "table", "`format`: "+strings.Join(slices.Sorted(maps.Keys(a.scanFormats())), ", "))
	return c
}

func (a *app) scanFormats() map[string]func(io.Writer, ranking.Ranking) error {
	return map[string]func(io.Writer, ranking.Ranking) error{
		"table": func(w io.Writer, r ranking.Ranking) error { return printed(a, w, r, reports.Scan) },
		"wide":  func(w io.Writer, r ranking.Ranking) error { return printed(a, w, r, reports.ScanWide) },
		"yaml":  reports.AsYAML(reports.ScanJSON), "name": reports.ScanName,
		"json": reports.ScanJSON, "markdown": reports.ScanMarkdown, "html": reports.ScanHTML, "vpa": reports.ScanVPAs,
	}
}

func (a *app) scan(ctx context.Context, o scanOptions) error {
	write, ok := a.scanFormats()[o.Output]
	if !ok {
		return usage(fmt.Errorf("--output: %q given; allowed: %s", o.Output, strings.Join(slices.Sorted(maps.Keys(a.scanFormats())), ", ")))
	}
	c, err := connect(ctx, o.kubectl)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, scanTime)
	defer cancel()
	namespace := c.Namespace
	if o.AllNamespaces {
		namespace = ""
	}
	reading, err := scan.Read(ctx, c, namespace)
	if err != nil {
		return err
	}
	reading.At = time.Now().UTC()
	return write(a.Out, ranking.Rank(reading, scenarios.DefaultPrices()))
}
