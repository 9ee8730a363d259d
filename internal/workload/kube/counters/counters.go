// Package counters reads CPU, throttling and memory of the Pods under test. sources.go lists the sources. This file chooses one, and
// falls back to the next if it fails: from the sidecar to the reader, and from the reader to Prometheus.
package counters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Config says which sources a run can have.
type Config struct {
	// Source is the one that the user has asked for, which is never replaced; empty: the best that works.
	Source string
	// NoSidecar says why the Pods can't get one; empty if they may.
	NoSidecar string
	// LookUp are host names that a sidecar is to resolve. Set them before Join.
	LookUp []string

	Client           *kubernetes.Client
	Namespace, Image string
	Template         agent.PodTemplate
	Prometheus       prometheus.Config
	// InsecureTLS does not check the certificates of kubelets.
	InsecureTLS bool
	// DryRun goes on without a source with which a trial could pass.
	DryRun bool
	Notice func(string)
}

// Pods are those whose counters are read.
type Pods struct {
	// Prefixes begin their names.
	Prefixes []string
	// Live are those that serve users. A source that takes over during the run is tried on them.
	Live func(context.Context) ([]workload.Instance, error)
	// Labels and AtMost are for the Pod of a reader.
	Labels map[string]string
	AtMost time.Duration
	// Slow is called when a source is opened whose trials must last MinWindow.
	Slow func()
}

// Counters are read from one source at a time. Call Choose, then Join for a copy, then Open.
type Counters struct {
	Config
	kinds []kind
	// kind is the chosen one, and passedOver says why no better one was.
	kind       kind
	passedOver string
	pods       Pods
	// source is nil before Open.
	source source
	// sidecars are nil unless the Pods have them.
	sidecars *sidecars
	// stale: the Pods that run have other sidecars than the next trial needs, or broken ones.
	stale bool
}

// Choose takes the source that the user names, or the best that may work.
func Choose(ctx context.Context, config Config) (*Counters, error) {
	c := &Counters{Config: config, kinds: kinds()}
	if c.Source == "" && c.NoSidecar != "" {
		return c, c.withoutSidecar(ctx, c.NoSidecar)
	}
	c.use(cmp.Or(c.Source, Sidecar))
	return c, nil
}

func (c *Counters) use(name string) {
	c.kind = c.kinds[slices.IndexFunc(c.kinds, func(k kind) bool { return k.name == name })]
}

// Traits are those of the source in use. They change if it fails.
func (c *Counters) Traits() Traits { return c.kind.Traits }

// withoutSidecar takes the best other source that the namespace is set up for.
func (c *Counters) withoutSidecar(ctx context.Context, why string) error {
	if c.Source == Sidecar {
		return errors.New("--metrics sidecar can't read the cgroups: " + why)
	}
	c.passedOver = "; no sidecar: " + why
	switch noReader := agent.WhyNoAccount(ctx, c.Client, c.Namespace, agent.ReaderAccount); {
	case noReader == "":
		c.use(Reader)
	case c.Prometheus.URL != "":
		c.use(Prometheus)
		c.passedOver = "; no reader: " + noReader + c.passedOver
	case c.DryRun:
		c.use(MetricsServer)
	case c.source != nil: // the run has begun, and its report has one line for this
		return fault.WithRemedy(fmt.Errorf("no further trial could pass, because the metrics can't be read; no sidecar: %s; no reader: %s", why, noReader),
			fault.Remedy{Flag: "--prometheus-url", Text: ". Or give --prometheus-url"})
	default:
		cause := fault.WithRemedy(fmt.Errorf("no trial could pass, so nothing was started: CPU throttling and kills can't be read: %s\n  No sidecar reads them either: %s",
			noReader, why), fault.Remedy{Flag: "--prometheus-url", Text: "\n  Or give --prometheus-url."})
		return fmt.Errorf("%w\n  To create the ServiceAccount by hand, as an administrator of the cluster:\n%s", cause, agent.ReaderCommands(c.Client.Context, c.Namespace))
	}
	return nil
}

// Join gives a copy its sidecars, or chooses another source. It changes nothing in the cluster. With raised, trials may give
// the containers more than they have.
func (c *Counters) Join(ctx context.Context, pods Copy, raised bool) error {
	if c.kind.name != Sidecar {
		return nil
	}
	s, why := newSidecars(ctx, c.Config, pods, raised)
	if why != "" {
		pods.SetSidecars(copies.Sidecars{})
		return c.withoutSidecar(ctx, why)
	}
	pods.ReserveForSidecars(agent.ReaderLimits())
	c.sidecars = s
	return nil
}

// Open says which source it is. The caller calls Close, unless Open fails.
func (c *Counters) Open(pods Pods) error {
	c.pods = pods
	opened, err := c.kind.open(c)
	if err != nil {
		return err
	}
	c.source = opened
	c.Notice("metrics: " + opened.Name() + c.passedOver)
	if c.kind.LeastWindow >= MinWindow {
		pods.Slow()
	}
	return nil
}

// Watch reads the source that is in use now.
func (c *Counters) Watch(targets func() []observer.Target) runner.Watching {
	return c.source.Watch(targets)
}

// Close ends what the source has started.
func (c *Counters) Close() { c.source.Close() }

// FallBack changes from a reader that failed to Prometheus; false if there is none, or the user has asked for the reader.
func (c *Counters) FallBack(why error) bool {
	if c.Source != "" || c.kind.name != Reader || c.Prometheus.URL == "" {
		return false
	}
	c.Close()
	c.use(Prometheus)
	c.source, _ = c.kind.open(c) // it only makes a client
	c.Notice(fmt.Sprintf("metrics: Prometheus, because with the reader %v", why))
	return true
}

// RunTrial calls run again if the sidecars were in its way: with others, or with another source.
func (c *Counters) RunTrial(ctx context.Context, step trial.Step, run func(context.Context, trial.Step) (trial.Observation, error)) (trial.Observation, error) {
	for c.sidecars != nil {
		o, err := run(ctx, step)
		pods := c.sidecars.pods
		if again, broken := c.Review(ctx, step, o, err); broken != nil {
			return trial.Observation{}, broken
		} else if !again {
			return o, err
		}
		if err := pods.Exposed(ctx); err != nil { // as before each trial
			return trial.Observation{}, err
		}
	}
	return run(ctx, step)
}

// Review follows a trial with sidecars, which ended with o and ended. It returns true if the trial has to run again.
func (c *Counters) Review(ctx context.Context, step trial.Step, o trial.Observation, ended error) (again bool, err error) {
	next := c.sidecars.review(ctx, step, o, ended)
	if c.stale = next.again || next.stale; next.again && next.drop != "" {
		err = c.dropSidecars(ctx, next.drop)
	}
	return next.again, err
}

// dropSidecars changes to another source in the middle of a run, and tries it on the live Pods.
func (c *Counters) dropSidecars(ctx context.Context, why string) error {
	c.sidecars.pods.SetSidecars(copies.Sidecars{})
	c.Close()
	if err := c.withoutSidecar(ctx, why); err != nil {
		return err
	}
	c.sidecars = nil
	if err := c.Open(c.pods); err != nil {
		return err
	}
	live, err := c.pods.Live(ctx)
	if err != nil {
		return err
	}
	return runner.Rehearsal{Instances: live, Watch: c.Watch, FallBack: c.FallBack, Say: func(string) {}}.Run(ctx)
}

// TakeStale is true, once, if the next trial needs new Pods because of their sidecars.
func (c *Counters) TakeStale() (stale bool) {
	stale, c.stale = c.stale, false
	return stale
}

// AwaitReady calls the copy's own. With sidecars, the copy is Ready only once they read it, and the error may be a *sidecar.Unreadable.
func (c *Counters) AwaitReady(ctx context.Context, pods Copy) (time.Duration, bool, error) {
	if c.sidecars == nil {
		return pods.AwaitReady(ctx)
	}
	return c.sidecars.awaitReady(ctx)
}

// Peers is nil unless the source sees the connections of the Pods.
func (c *Counters) Peers() copies.PeerWatch {
	if c.sidecars == nil {
		return nil
	}
	return c.sidecars.watchPeers
}

// Contacts are those of sidecar.Logs, for all Pods of these instances. The source must be the sidecar.
func (c *Counters) Contacts(instances []workload.Instance) (all []netip.AddrPort, known bool) {
	known = true
	for _, i := range instances {
		if i.Container == instances[0].Container { // its sidecar reads the connections
			contacts, seen := c.sidecars.logs.Contacts(i.Target)
			all, known = append(all, contacts...), known && seen
		}
	}
	return all, known
}
