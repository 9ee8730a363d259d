package survey

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/owners"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// workload is one of a survey, with what was read for all.
type workload struct {
	*deployed.Listed
	from    Sources
	scanned *ranking.Workload
	running production.Running
	history live.History
	// around is what acts on it, unless unread says why that is not known.
	around autoscaling.Snapshot
	unread error
	// configMaps are those of its namespace.
	configMaps deployed.ConfigMaps
	// decision is that of its owners, unless an annotation has a mistake.
	decision owners.Decision
	mistake  error
}

// catTime limits all commands in the Pods of one workload.
const catTime = time.Minute

// readEvidence holds every workload to the rules for one with a past: no test stands in for what is not known.
func (w workload) readEvidence(ctx context.Context, goal trial.Goal, s autoscaling.Snapshot) *live.Evidence {
	e := live.New(live.Workload{Goal: goal, Deployed: true, HasPast: true})
	e.AddMetrics(slices.Concat(w.Known(ctx), w.workingSets()), nil)
	for _, container := range w.JVMs(w.configMaps) {
		e.AddJVM(container)
	}
	for _, c := range w.scanned.Containers {
		if c.Throttled != nil {
			e.AddThrottling(c.Name, *c.Throttled)
		}
		if c.UsedCPU != nil && !w.running.HasNewPods() {
			e.AddCPUOfNow(c.Name, int64(*c.UsedCPU))
		}
	}
	if w.from.Exec {
		w.readKernel(ctx, e)
	}
	e.AddPast(PastOf(w.history, s))
	e.AddWatched(w.watched()...)
	return e
}

func (w workload) watched() []trial.LiveUse {
	if w.from.Tried && len(w.from.Watched) == 0 {
		return w.workingSets()
	}
	return w.from.Watched
}

// workingSets are those of now, or of Earlier. The CPU of one instant says too little to size a request.
func (w workload) workingSets() (all []trial.LiveUse) {
	for _, use := range w.from.Earlier.Use {
		if use.Kind == trial.LiveUsage && use.Resource == trial.Memory && w.from.Earlier.Build == w.Build() {
			all = append(all, trial.LiveUse{Limit: use.Limit, Kind: use.Kind, Amount: use.Amount, Source: use.Source})
		}
	}
	if len(all) > 0 {
		return all
	}
	for _, c := range w.scanned.Containers {
		if c.UsedMemory != nil {
			l := trial.Limit{Container: c.Name, Resource: trial.Memory}
			use := trial.LiveUse{Limit: l, Kind: trial.LiveUsage, Amount: int64(*c.UsedMemory), Source: "a live Pod"}
			all = append(all, use)
		}
	}
	return all
}

func (w workload) readKernel(ctx context.Context, e *live.Evidence) {
	ctx, cancel := context.WithTimeout(ctx, catTime)
	defer cancel()
	read := w.from.Earlier
	if len(read.Peaks) == 0 || read.Build != w.Build() {
		read = w.Serving().ReadKernel(ctx, e.Goal)
	}
	e.AddKernel(read.Peaks, read.NoPeaks)
	for _, l := range e.Goal.Limits {
		if heaps := read.Heaps[l.Container]; l.Resource == trial.Memory && len(heaps) > 0 {
			e.AddJVM(l.Container)
			e.AddHeaps(heaps, nil)
		}
	}
}

// howToGetEvidence is the same for most workloads, so that a result can say it once.
func (w workload) howToGetEvidence(e *live.Evidence) string {
	const none = "no day of its usage is known"
	switch {
	case w.from.Metrics.Prometheus.URL == "":
		text := none + `. Name a Prometheus with --prometheus-url, or let the VPAs of "plimsoll scan -o vpa" watch for a day`
		if w.from.Exec {
			return text + "; --exec did not help: " + e.WhyNoKernelPeak().Error()
		}
		return text + `; for memory alone, "plimsoll scan --exec" reads the peaks of Pods that are a day old`
	case w.history.Unusable != "":
		return w.history.Unusable
	case len(w.history.Failed) > 0:
		return cmp.Or(w.history.Failed[trial.CPU], w.history.Failed[trial.Memory])
	case len(w.running.Pods) == 0:
		return none + ": its Pods ran for less than that, and on fewer than three occasions"
	}
	return none + ": Prometheus has recorded less. Scan again tomorrow"
}
