package evidence

import (
	"cmp"
	"context"

	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Tested describes the workload under test to a Collector.
type Tested struct {
	// Testbed is as it is before production is read.
	testbed.Testbed
	// FilePath is the path of File.
	FilePath string
	// Pods is the number of Pods that each get the load of File in production.
	Pods int
	// IsRelease is true if the run tests another version than the deployed one.
	IsRelease bool
}

// isLive reports whether the workload has live Pods in a cluster.
func (t Tested) isLive() bool { return t.Deployed != nil && t.Version.Deployed }

// Collector reads production for one workload during one run, and keeps the readings.
type Collector struct {
	// Live has the readings of CPU and memory so far.
	Live *live.Evidence
	// HistoryFailure says why the Prometheus that the user has named has not given the history, or is empty.
	HistoryFailure string

	source Source
	tested Tested
	// cost is nil unless Prometheus has request metrics of the live workload.
	cost *requestCost
	// heapsRead names the containers whose live JVMs have been read.
	heapsRead []string
	// traffic is nil until a soak has been compared with the requests of the live Pods.
	traffic *traffic.Seen
}

// NewCollector returns a Collector that has not read anything yet.
func NewCollector(source Source, tested Tested) *Collector {
	tested.Deployed = source.Untouched.overlay(tested.Deployed, tested.Build)
	readings := live.New(live.Workload{
		Goal:          tested.Goal,
		Deployed:      tested.isLive(),
		HasPast:       tested.HasPast,
		Assumed:       len(tested.File.Traffic.Assumed) > 0 && tested.isLive(),
		Ignored:       source.Ignored,
		HasPrometheus: source.HasPrometheus(),
	})
	return &Collector{Live: readings, source: source, tested: tested}
}

// SetLoad tells the collector that the trials send the traffic of file from now on, and that so many Pods each get that
// load in production.
func (c *Collector) SetLoad(file scenarios.File, pods int) {
	c.tested.File.Traffic = file.Traffic
	c.tested.File.Scenarios = file.Scenarios
	c.tested.Pods = pods
	c.Live.Assumed = len(file.Traffic.Assumed) > 0 && c.tested.isLive()
}

// ReadBeforeTrials reads the current usage of the live Pods, their memory peaks, and their history in Prometheus. It
// returns the history. If production is ignored, it reads only the current usage, and returns an empty history.
//
// With --live this is the only reading, because the trials replace the live Pods.
func (c *Collector) ReadBeforeTrials(ctx context.Context, command runlog.Command) live.History {
	c.ReadCurrentUsage(ctx)
	if c.source.Ignored {
		return live.History{}
	}
	c.Live.Add(c.tested.Known...)
	c.readPeaksAndHeaps(ctx)
	history := c.source.ReadHistory(ctx, c.tested.File.Workload)
	c.addHistory(history, command)
	if !c.source.Discovery.Found { // nobody has asked for a Prometheus that was only found in the cluster
		for _, l := range c.tested.Goal.Limits {
			c.HistoryFailure = cmp.Or(c.HistoryFailure, history.Failed[l.Resource])
		}
	}
	return history
}

// ReadAfterTrial reads the current usage of the live Pods again, and after a soak also their requests. It runs
// commands in the Pods only after a soak, or when a trial has found a JVM, because each command shows in the audit log.
func (c *Collector) ReadAfterTrial(ctx context.Context, step trial.Step) {
	c.ReadCurrentUsage(ctx)
	if step.Soak() || c.hasUnreadHeaps() {
		c.readPeaksAndHeaps(ctx)
	}
	if step.Soak() {
		c.readTrafficOnce(ctx)
	}
}

// ReadAfterResume reads the peaks and heaps of the live Pods again if the trials of a resumed search have found a JVM.
func (c *Collector) ReadAfterResume(ctx context.Context) {
	if c.hasUnreadHeaps() {
		c.readPeaksAndHeaps(ctx)
	}
}
