package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/display/screen"
	"github.com/plimsoll/plimsoll/internal/display/watch"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/observer/kube"
)

type watchOptions struct {
	kubectl       *genericclioptions.ConfigFlags
	AllNamespaces bool
	prometheus    prometheus.Config
}

func (a *app) watchCommand() *cobra.Command {
	o := watchOptions{kubectl: kubernetes.Flags()}
	c := &cobra.Command{
		Use:   "watch [deploy/NAME | PID]",
		Short: "Show live how close containers are to their limits; changes nothing",
		Long: `Shows what each container uses of its requests and limits, how much it is
throttled, and restarts and OOM kills as they happen. Containers at risk come first.

It reads a workload, a namespace (-n), a cluster (-A), or the cgroup of a local
process and those below it. In a cluster it needs permission to list and watch
Pods. Throttling and pressure come from the kubelets or from Prometheus; without
them, usage comes from metrics-server. What is not known is shown as "?".

Without a terminal it prints one reading and ends.`,
		Example: `  plimsoll watch deploy/web -n shop   one workload
  plimsoll watch -A                   the whole cluster
  plimsoll watch $$                   the cgroup of a local process, here the shell`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error { return a.watch(c.Context(), o, args) },
	}
	o.kubectl.AddFlags(c.Flags())
	sameHelp(c.Flags())
	c.Flags().BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "look in all namespaces")
	registerPrometheus(c.Flags(), &o.prometheus)
	o.prometheus.Services = kubernetes.Services(o.kubectl)
	c.Flags().Lookup("prometheus-url").Usage = "`address` of a Prometheus that scrapes the kubelets, if you lack permission to read the kubelets directly"
	return c
}

// follow calls tell with each new reading until ctx is done.
type follow func(ctx context.Context, tell func(watch.Reading)) error

func (a *app) watch(ctx context.Context, o watchOptions, args []string) error {
	follow, title, err := o.open(ctx, args)
	if err != nil {
		return err
	}
	if fits(a.Out, a.lookupEnv) {
		model := screen.NewWatch(title)
		model.ContextFlags = kubernetes.ContextOf(o.kubectl).Flags("")
		return a.fullScreen(ctx, a.Out, model, func(ctx context.Context, send func(any)) error {
			return follow(ctx, func(r watch.Reading) { send(r) })
		})
	}
	r, err := once(ctx, follow)
	if err != nil {
		return err
	}
	return screen.Plain(a.Out, r)
}

func (o watchOptions) open(ctx context.Context, args []string) (follow, string, error) {
	object := ""
	if len(args) > 0 {
		object = args[0]
	}
	if pid, err := strconv.Atoi(object); err == nil {
		return func(ctx context.Context, tell func(watch.Reading)) error { return watch.Local(ctx, pid, tell) }, "process " + object, nil
	}
	if o.AllNamespaces && (object != "" || o.prometheus.URL != "") {
		return nil, "", usage(errors.New("-A is for all workloads, by the kubelets or metrics-server; leave out the workload and --prometheus-url, or -A"))
	}
	if err := o.prometheus.Validate(); err != nil {
		return nil, "", err
	}
	client, err := connect(ctx, o.kubectl)
	if err != nil {
		return nil, "", err
	}
	c := watch.Cluster{Client: client, Namespace: client.Namespace, Object: object}
	title := "namespace " + c.Namespace
	switch {
	case o.AllNamespaces:
		c.Namespace, title = "", "all namespaces"
	case object != "":
		title = object + " in " + title
	}
	if o.prometheus.URL != "" {
		c.Source = o.prometheus.Client(prometheus.Timeout)
		return c.Watch, title, o.prometheus.OneClusterInNamespace(ctx, c.Namespace)
	}
	c.Source, err = agent.ProxiedKubelets(client, kube.Filter{Namespace: c.Namespace, Series: watch.Series()})
	return c.Watch, title, err
}

// readingWithin is enough for two samples of a kubelet, between which CPU is known.
const readingWithin = time.Minute

// once returns the first reading in which the CPU of a container is known, or the last within a minute.
func once(ctx context.Context, follow follow) (last watch.Reading, err error) {
	ctx, enough := context.WithTimeout(ctx, readingWithin)
	defer enough()
	err = follow(ctx, func(r watch.Reading) {
		last = r
		for _, c := range r.Containers {
			if c.Now().CPU != nil {
				enough()
			}
		}
	})
	if err != nil {
		return last, fmt.Errorf("watch: %w", err)
	}
	return last, nil
}
