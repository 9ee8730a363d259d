package watch

import (
	"maps"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/observer"
)

// kept is how long points are kept, and the time that the screen of a container shows.
const kept = 10 * time.Minute

// mostEvents is more than a screen shows.
const mostEvents = 100

// history makes readings from what sources have seen. It is for one goroutine.
type history struct {
	tracks map[string]*track
	events []Event
}

// track is what is remembered of one container.
type track struct {
	last   observer.Sample
	points []Point
	ended  *End
	// child is the end of another process in it.
	child *End
}

func newHistory() *history { return &history{tracks: map[string]*track{}} }

// key is unique in a reading, and the same after a restart.
func (c Container) key() string { return c.Namespace + "/" + c.Pod + "/" + c.Name }

// sample adds a reading of the counters of a container that a reading had. Duplicates do no harm.
func (h *history) sample(key string, s observer.Sample) {
	t := h.tracks[key]
	if t == nil || !s.At.After(t.last.At) {
		return
	}
	if t.last.At.IsZero() {
		t.last = s
		h.point(key, Point{At: s.At, Memory: s.WorkingSet})
		return
	}
	// Its process died, and the container lives on: only the counter shows that.
	if was := t.last.OOMKills; was != nil && s.OOMKills != nil && *s.OOMKills > *was && s.Instance == t.last.Instance {
		t.child = &End{At: s.At, OOM: true, Text: "a process in it was OOM-killed"}
	}
	h.point(key, pointOf(t.last, s))
	t.last = s
}

func (h *history) point(key string, p Point) {
	t := h.tracks[key]
	if t == nil || len(t.points) > 0 && !p.At.After(t.points[len(t.points)-1].At) {
		return
	}
	t.points = append(t.points, p)
	old := slices.IndexFunc(t.points, func(q Point) bool { return p.At.Sub(q.At) <= kept })
	t.points = slices.Delete(t.points, 0, old)
}

// pointOf leaves out what began anew with a restart.
func pointOf(before, now observer.Sample) Point {
	p := Point{At: now.At, Memory: now.WorkingSet}
	if before.Instance != now.Instance || before.CPU != nil && now.CPU != nil && *now.CPU < *before.CPU {
		return p
	}
	u := observer.Between(before, now)
	p.CPU, p.Throttled, p.CPUStall, p.MemoryStall = u.CPU, u.ThrottledRatio(), u.CPUStall, u.MemoryStall
	return p
}

func (h *history) tell(c Container, e End) {
	where := c.Pod
	if c.Name != "" {
		where += " " + c.Name
	}
	h.events = slices.Insert(h.events, 0, Event{e.At, where, e.Text})
	h.events = h.events[:min(len(h.events), mostEvents)]
}

// reading has all containers with their points, and forgets those that are gone. What ended before the first reading is no event.
func (h *history) reading(at time.Time, all []Container) Reading {
	seen := map[string]bool{}
	for i := range all {
		c := &all[i]
		t := h.tracks[c.key()]
		if t == nil {
			t = &track{ended: c.Ended}
			h.tracks[c.key()] = t
		}
		seen[c.key()] = true
		for _, e := range []*End{c.Ended, t.child} {
			if e != nil && (t.ended == nil || e.At.After(t.ended.At)) {
				t.ended = e
				h.tell(*c, *e)
			}
		}
		c.Ended, c.Points = t.ended, slices.Clone(t.points)
	}
	maps.DeleteFunc(h.tracks, func(key string, _ *track) bool { return !seen[key] })
	compare(all)
	for i := range all {
		all[i].Danger = dangerOf(all[i], at)
	}
	rank(all)
	return Reading{At: at, Containers: all, Events: slices.Clone(h.events)}
}

// compare sets OfOthers for the containers of workloads with several replicas.
func compare(all []Container) {
	type group struct {
		sum   float64
		known int
	}
	groups := map[[3]string]group{}
	key := func(c Container) [3]string { return [3]string{c.Namespace, c.Workload, c.Name} }
	for _, c := range all {
		if cpu := c.Now().CPU; cpu != nil && c.Workload != "" {
			g := groups[key(c)]
			groups[key(c)] = group{g.sum + *cpu, g.known + 1}
		}
	}
	for i := range all {
		cpu, g := all[i].Now().CPU, groups[key(all[i])]
		if cpu == nil || g.known < 2 || all[i].Workload == "" {
			continue
		}
		if others := (g.sum - *cpu) / float64(g.known-1); others >= noise {
			all[i].OfOthers = new(*cpu / others)
		}
	}
}

// noise in cores: below it a ratio between replicas says nothing.
const noise = 0.01
