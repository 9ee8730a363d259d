package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/workload/kube/load"
)

const (
	imageHelp = "`image` for Plimsoll's own Pods, of the same version as this program " +
		"(default: on kind, one that Plimsoll loads; else the image that \"plimsoll image\" made, or the release image)"
	podTemplateHelp = "`file` with a Pod manifest that adds pull secrets, tolerations, labels or resources to Plimsoll's own Pods"
)

// clusterOptions are the flags about a cluster that have another form than their field in cluster.Config.
type clusterOptions struct {
	dryRun      string
	guard, exec bool
}

// register binds the flags about a cluster to s.
func (o *clusterOptions) register(f *pflag.FlagSet, s *session.Config) {
	c := &s.Cluster
	f.BoolVarP(&s.Yes, "yes", "y", false, "do not ask for confirmation")
	f.StringVar(&o.dryRun, "dry-run", "", "print the changes that the run would begin with, and validate them on the API `server`; changes nothing")
	f.BoolVar(&c.Live, "live", false, "test the workload itself, which may serve live traffic, instead of a copy")
	f.StringSliceVar(&c.Allow, "allow", nil, allow.Help())
	f.StringVar(&c.Image, "image", "", imageHelp)
	f.StringVar(&c.PodTemplate, "pod-template", "", podTemplateHelp)
	f.StringVar(&c.Counters, "metrics", cluster.Auto, "`source` of CPU and memory metrics: sidecar, "+
		"reader (a Pod that reads the kubelets), prometheus, proxy (nodes/proxy), or auto (the best available)")
	f.BoolVar(&c.KubeletInsecureTLS, "kubelet-insecure-tls", false, "do not check the kubelets' certificates")
	f.BoolVar(&c.Setup, "setup", false, "first create the ServiceAccounts and roles that --live and --metrics reader need; asks for confirmation")
	f.BoolVar(&o.guard, "guard", true, "clean up even if Plimsoll is killed. The cluster deletes the copy; with --live, a small Pod restores the workload")
	f.StringVar(&c.AbortWhen, "abort-when", "", "stop and clean up as soon as this `PromQL` alert expression returns a result; needs --prometheus-url")
	f.StringToStringVar(&c.NodeSelector, "node-selector", nil, "test the copy on nodes with this `label=value`, such as node.kubernetes.io/instance-type=m7i.large; can be repeated")
	registerHistory(f, s)
	f.Lookup("prometheus-url").Usage += foundPrometheusHelp
	f.BoolVar(&s.Learn, "learn", false,
		"send the copy the GET requests that the live Pods get, although --yes skips your review of them")
	f.BoolVar(&s.Uncompared, "ignore-production", false, "give the values of the test alone, also below what the live Pods have needed or a configured cache holds")
	f.BoolVar(&o.exec, "exec", true,
		"run cat in the live Pods, to read their memory peak and their heap")
	listUnder(clusterFlags, f, "yes", "dry-run", "live", "image", "pod-template", "metrics", "kubelet-insecure-tls",
		"setup", "guard", "abort-when", "node-selector", "learn", "exec")
	registerLoadPlace(f, &c.Load)
	registerRestore(f, c)
	s.Prometheus.Services = kubernetes.Services(c.Kubectl)
}

func (o clusterOptions) complete(c *cluster.Config) error {
	if o.dryRun != "" && o.dryRun != "server" {
		return usage(fmt.Errorf("--dry-run: %q given; allowed: server", o.dryRun))
	}
	c.DryRun, c.NoGuard, c.NoExec = o.dryRun != "", !o.guard, !o.exec
	return validateRestore(*c)
}

func registerLoadPlace(f *pflag.FlagSet, l *load.Config) {
	f.StringVar(&l.From, "load-from", cluster.Auto, "`where` the load runs: job (in a Pod), here (on this machine), or auto. auto uses a Pod, unless Plimsoll itself runs in the cluster or a --live run has a traffic.url")
	f.UintVar(&l.Agents, "agents", 0, "`number` of load generator Pods (default: as many as the rate needs)")
	listUnder(clusterFlags, f, "load-from", "agents")
	registerLoadNamespace(f, l)
}

func registerLoadNamespace(f *pflag.FlagSet, l *load.Config) {
	f.StringVar(&l.Namespace, "load-namespace", "", "`namespace` of the load generator Pods (default: the workload's namespace)")
	listUnder(clusterFlags, f, "load-namespace")
}

// registerRestore adds the flags that restore has too, kubectl's among them.
func registerRestore(f *pflag.FlagSet, c *cluster.Config) {
	f.DurationVar(&c.RestoreTimeout, "restore-timeout", cluster.DefaultRestoreTimeout,
		"time limit for undoing a run's changes. A search also stops if the API server refuses all changes for this long")
	listUnder(clusterFlags, f, "restore-timeout")
	registerKubectl(f, c)
}

func validateRestore(c cluster.Config) error {
	if c.RestoreTimeout <= 0 {
		return usage(errors.New("--restore-timeout must be above 0"))
	}
	return nil
}

func registerKubectl(f *pflag.FlagSet, c *cluster.Config) {
	c.Kubectl = kubernetes.Flags()
	c.Kubectl.AddFlags(f)
	sameHelp(f)
}

// sameHelp hides the one default that is a path of the user's own.
func sameHelp(f *pflag.FlagSet) { f.Lookup("cache-dir").DefValue = "$HOME/.kube/cache" }

const foundPrometheusHelp = " (default: one among the cluster's Services; none: no search)"

// chooseSearchForPrometheus reads --prometheus-url as foundPrometheusHelp says.
func chooseSearchForPrometheus(c *session.Config) {
	c.FindsPrometheus = c.Prometheus.URL == ""
	if c.Prometheus.URL == "none" {
		c.Prometheus.URL = ""
	}
}

func registerPrometheus(f *pflag.FlagSet, p *prometheus.Config) {
	f.StringVar(&p.URL, "prometheus-url", "", "`address` of Prometheus, or svc/NAME.NAMESPACE:PORT, for production's history, SLOs in PromQL and --metrics prometheus")
	f.StringVar(&p.TokenFile, "prometheus-token-file", "", "`file` with a bearer token for Prometheus")
	f.StringVar(&p.UserFile, "prometheus-user-file", "", "`file` with USER:PASSWORD for Prometheus")
	f.StringArrayVar(&p.Headers, "prometheus-header", nil, "a `header` for Prometheus, such as 'X-Scope-OrgID: shop'; can be repeated")
	f.StringVar(&p.Selector, "prometheus-selector", "", "label `matchers` to add to every query, such as cluster=prod, if Prometheus holds several clusters")
	f.BoolVar(&p.Partial, "prometheus-allow-partial", false, "accept partial answers from Prometheus, as when one of its stores is down")
}

func registerCoexistence(f *pflag.FlagSet, c *cluster.Coexistence) {
	f.StringVar(&c.Mode, "coexistence", cluster.CoexistAsIs, "autoscaler `settings` to test. as-is keeps yours, suggested temporarily applies the advice of plimsoll compat, and off skips the trial")
	f.DurationVar(&c.Ramp, "coexistence-ramp", 0, "how long the load rises (default: long enough for the needed Pods to start)")
	f.DurationVar(&c.Hold, "coexistence-hold", 0, "how long the load stays at its peak (default: 3 times --vpa-round, and enough time for the HPA to react)")
	f.DurationVar(&c.Round, "vpa-round", time.Minute, "how often the VPA's updater acts (its --updater-interval)")
	f.StringVar(&c.Hits, "hits-metric", "", "`name` of the custom metric for requests per second; with --coexistence suggested, the HPA scales on it")
	listUnder(besideFlags, f, "coexistence", "coexistence-ramp", "coexistence-hold", "vpa-round", "hits-metric")
}

func connect(ctx context.Context, kubectl *genericclioptions.ConfigFlags) (*kubernetes.Client, error) {
	return cluster.Config{Kubectl: kubectl}.Connect(ctx)
}

// request is for a command that works on a cluster without trials.
func (a *app) request(c cluster.Config, yes bool) cluster.Request {
	r := cluster.Request{Config: c, Version: version(), Confirm: a.ask, Tell: a.newView(&livepage.Servers{}).listen}
	if yes {
		r.Confirm = func(context.Context) error { return nil }
	}
	return r
}
