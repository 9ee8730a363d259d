package counters

import (
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// The names of the sources, as --metrics takes them.
const (
	Sidecar       = "sidecar"
	Reader        = "reader"
	Proxy         = "proxy"
	Prometheus    = "prometheus"
	MetricsServer = "metrics-server"
)

// source reads the counters of Pods in one way.
type source interface {
	// Name is for the user.
	Name() string
	Watch(targets func() []observer.Target) runner.Watching
	Close()
}

// Traits are what a run must know of a source before it is opened.
type Traits struct {
	// LeastWindow is the least judged time that holds enough of its samples.
	LeastWindow time.Duration
	// NeedsImage: it runs Plimsoll's image.
	NeedsImage bool
	// Rights are what a user needs who asks for it; empty: none.
	Rights preflight.Mode
	// WantsReader: the result suffers from what a reader lacks.
	WantsReader bool
	// ReadsLivePods: it can be tried before the first change.
	ReadsLivePods bool
}

// NeedsLongerThan is true if the trial lacks counters that a longer one may get.
func (t Traits) NeedsLongerThan(o trial.Observation) bool {
	return t.ReadsLivePods && o.Window > 0 && o.Window < t.LeastWindow && o.Has(trial.CountersMissing)
}

// MinWindow is the least judged time that surely holds two samples of a kubelet, near both ends.
const MinWindow = time.Minute

type kind struct {
	name string
	open func(*Counters) (source, error)
	Traits
}

// kinds has a row for each source. A new one that a run may choose by itself also gets a case in Counters.withoutSidecar.
func kinds() []kind {
	return []kind{
		{Sidecar, func(c *Counters) (source, error) { return c.sidecars, nil }, Traits{LeastWindow: 5 * time.Second, NeedsImage: true}},
		{Reader, openReader, Traits{LeastWindow: MinWindow, NeedsImage: true, Rights: preflight.Reader, WantsReader: true, ReadsLivePods: true}},
		{Proxy, openProxy, Traits{LeastWindow: MinWindow, Rights: preflight.Proxy, ReadsLivePods: true}},
		{Prometheus, openPrometheus, Traits{LeastWindow: MinWindow, ReadsLivePods: true}},
		{MetricsServer, openMetricsServer, Traits{LeastWindow: MinWindow, WantsReader: true}}, // no trial can pass, so none is rehearsed
	}
}

// Names are those of all sources.
func Names() []string {
	return lists.Map(kinds(), func(k kind) string { return k.name })
}
