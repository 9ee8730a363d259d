package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/plimsoll/plimsoll/internal/workload/sim"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// memoryKinds say how the memory of a service behaves over time. The first container has that behaviour.
func memoryKinds() []trait {
	first := func(s *specimen) *sim.Container { return &s.service.Containers[0] }
	perMinute := func(s *specimen, bytes float64) scenarios.Bytes { return scenarios.Bytes(bytes / 60 / s.service.Rate) }
	fill := func(s *specimen, r *rand.Rand) {
		c := first(s)
		c.LeakMost = scenarios.Bytes(float64(c.Anon) * logUniform(r, 0.1, 3))
		c.Leak = perMinute(s, float64(c.LeakMost)/uniform(r, 3, 40))
	}
	jvm := func(s *specimen, r *rand.Rand) {
		c := first(s)
		c.HeapShare, c.BesideHeap = []float64{0.25, 0.5, 0.75}[r.IntN(3)], scenarios.Bytes(uniform(r, 80, 250))*scenarios.MiB
		c.Anon, c.File, c.Cache, c.StartMemory, c.SmallHeapShare = c.Anon/4, 0, 0, 0, 0.5
	}
	return []trait{
		{"flat", func(*specimen, *rand.Rand) {}},
		{"fills for 3 to 40 min", fill},
		{"fills ever more slowly, 95% in 3 to 40 min", func(s *specimen, r *rand.Rand) {
			fill(s, r)
			first(s).Leak, first(s).LeakSlows = 3*first(s).Leak, true
		}},
		{"leaks 0.5 to 10% a minute", func(s *specimen, r *rand.Rand) {
			first(s).Leak = perMinute(s, float64(first(s).Anon+first(s).File)*logUniform(r, 0.005, 0.1))
		}},
		{"JVM, flat", jvm},
		{"JVM whose live data fills for 3 to 40 min", func(s *specimen, r *rand.Rand) {
			jvm(s, r)
			fill(s, r)
		}},
		{"JVM with G1 whose live data fills", func(s *specimen, r *rand.Rand) {
			jvm(s, r)
			fill(s, r)
			first(s).Garbage = scenarios.Bytes(logUniform(r, 2, 100) * float64(scenarios.MiB))
		}},
		{"JVM that fills, without a sidecar", func(s *specimen, r *rand.Rand) {
			jvm(s, r)
			fill(s, r)
			first(s).Unread = true
		}},
	}
}

// newLasting draws a service of 32Mi to 4Gi, with the file that "plimsoll init" writes for a cluster. The search is not told that it is a JVM.
func newLasting(r *rand.Rand, kind trait, jitter float64) *specimen {
	s := newSpecimen(r, levels[0])
	c := &s.service.Containers[0]
	scale := logUniform(r, 32, 4096) * float64(scenarios.MiB) / float64(c.Anon+c.File)
	for _, size := range []*scenarios.Bytes{&c.Anon, &c.File, &c.Cache, &c.StartMemory} {
		*size = scenarios.Bytes(float64(*size) * scale)
	}
	c.Leak, c.HeapShare, c.StarvedMemory, s.service.Jitter, s.trait = 0, 0, 0, jitter, kind.name
	kind.give(&s, r)
	s.goal.Shaped, s.goal.FillsHeaps, s.goal.Tuning.MaxTime = true, true, 90*time.Minute
	s.goal.Scenarios[1].AutoLength = true
	return &s
}

// keepGenerousLimit gives the service a request of three times its first need, and a limit of twice that.
func (s *specimen) keepGenerousLimit() {
	c, today := s.service.Containers[0], &s.goal.Before[0]
	today.MemoryRequest = 3 * (c.Anon + c.File + c.BesideHeap)
	today.MemoryLimit, s.goal.Tuning.MemoryLimit = 2*today.MemoryRequest, scenarios.KeepLimit
}

// besideLivePod adds a live Pod that holds what the tested one does at first.
type besideLivePod struct {
	trial.Runner
	app sim.Container
}

func (r besideLivePod) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	o, err := r.Runner.RunTrial(ctx, step)
	memory := trial.Limit{Container: r.app.Name, Resource: trial.Memory}
	o.Live = []trial.LiveUse{{Limit: memory, Kind: trial.LiveUsage, Amount: int64(r.app.Anon + r.app.BesideHeap)}}
	return o, err
}

// lasted is what became of one result in an hour at the tested load.
type lasted struct {
	ending
	killed bool
	// named: the result says that memory grows.
	named bool
	// aboveRequest: it used more memory than it requests. limit is over the most that it used.
	aboveRequest bool
	limit        float64
}

func anHourLater(e ending) (lasted, error) {
	l, s := lasted{ending: e}, e.specimen
	if !e.result.Verified {
		return l, nil
	}
	l.named = strings.Contains(e.result.Why, " an hour")
	service := s.service
	service.MemoryNoise = 0 // a Pod that is larger by chance is the other fleets' subject
	hour := []scenarios.Scenario{flat("hour", scenarios.Soak, time.Hour)}
	o, err := sim.NewRunner(service, hour, s.seed).RunTrial(context.Background(), trial.Step{Settings: e.result.Settings, Scenario: "hour", Fresh: true})
	if err != nil {
		return l, err
	}
	set, used := e.result.Settings[0], *o.Containers[0].WorkingSet
	l.killed, l.aboveRequest, l.limit = len(o.Kills) > 0, used > set.MemoryRequest, float64(set.MemoryLimit)/float64(used)
	return l, nil
}

// measureMemory prints a row for each kind of service, with exact counters and with memory that wanders by 0.5%. If show is 0 or more, it
// prints the trials of that service instead.
func measureMemory(w io.Writer, services int, seed uint64, show int, kept, live bool) error {
	kinds := memoryKinds()
	run := func(i int) (lasted, error) {
		s := newLasting(rand.New(rand.NewPCG(seed, uint64(i))), kinds[i%len(kinds)], 0.005*float64(i/len(kinds)%2))
		if kept {
			s.keepGenerousLimit()
		}
		s.hasLivePod = live
		e, err := search(s)
		if err != nil {
			return lasted{}, err
		}
		return anHourLater(e)
	}
	if show >= 0 {
		l, err := run(show)
		if err == nil {
			l.show(w)
		}
		return err
	}
	all, errs := make([]lasted, services), make([]error, services)
	parallel(services, func(i int) {
		all[i], errs[i] = run(i)
		all[i].history = nil // the seconds of all soaks would take gigabytes
	})
	if at := slices.IndexFunc(errs, func(err error) bool { return err != nil }); at >= 0 {
		return errs[at]
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "seed %d\tnoise\tservices\tconfirmed\twith growth named\tkilled in an hour\t"+
		"above the request\tlimit / usage, median\tminutes, median\tOOM kills, median\tmost\ttrials, median\n", seed)
	for _, kind := range kinds {
		for _, noisy := range []bool{false, true} {
			memoryRow(table, kind.name, fmt.Sprint(noisy), slices.DeleteFunc(slices.Clone(all), func(l lasted) bool {
				return l.specimen.trait != kind.name || l.specimen.service.Jitter > 0 != noisy
			}))
		}
	}
	memoryRow(table, "all", "", all)
	for i, l := range all {
		if l.killed {
			fmt.Fprintf(table, "killed: -show %d\n", i)
		}
	}
	return table.Flush()
}

func memoryRow(w io.Writer, name, noise string, all []lasted) {
	var named, killed, above int
	limits, minutes, kills, trials := []float64{}, []float64{}, []float64{0}, []float64{}
	for _, l := range all {
		if minutes = append(minutes, l.minutes); l.result.Verified {
			limits = append(limits, l.limit)
		}
		kills, trials = append(kills, float64(l.kills)/float64(len(l.specimen.service.Containers))), append(trials, float64(l.trials))
		if l.named {
			named++
		}
		if l.killed {
			killed++
		}
		if l.aboveRequest {
			above++
		}
	}
	fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%s\t%s\t%s\t%.1f\t%s\n", name, noise, len(all), len(limits),
		named, killed, above, middle(limits), middle(minutes), middle(kills[1:]), slices.Max(kills), middle(trials))
}

func middle(x []float64) string {
	if len(x) == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", slices.Sorted(slices.Values(x))[len(x)/2])
}
