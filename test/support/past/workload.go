package past

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

const (
	Day = 24 * time.Hour
	// Length is that of a history, unless its Pods say otherwise.
	Length = 3 * Day
)

// Workload has one container, "app".
type Workload struct {
	// Kind is Deployment if it is empty.
	Namespace, Kind, Name, Image string
	Env                          map[string]string
	Today                        scenarios.Resources
	Pods                         []Pod
	// Targets are those of its HPA in percent, by resource.
	Targets map[string]int
	// VPA is the most CPU that an active one allows; empty: it has none.
	VPA string
	// Scrape is two minutes if it is 0.
	Scrape time.Duration
	// Relabel may change a series, and drops it by returning false.
	Relabel func(*Series) bool
}

// Pod has run from so long ago, or for the whole Length, until so long ago.
type Pod struct {
	From, Until time.Duration
	Use         Usage
	// Killed is how long ago it was OOM-killed; 0: never.
	Killed time.Duration
	// Elsewhere is the name of another cluster that has it. Unscraped: Prometheus lacks it.
	Elsewhere string
	Unscraped bool
}

// Use is in millicores and Mi.
type Use struct{ CPU, Memory, Cache, Throttled float64 }

// Usage is that of a Pod of that age, so long ago.
type Usage func(age, ago time.Duration) Use

// Steady never changes.
func Steady(u Use) Usage { return func(_, _ time.Duration) Use { return u } }

// Daily is busy for so long each day. The last time ended so long ago.
func Daily(usual, busy Use, length, ended time.Duration) Usage {
	return func(_, ago time.Duration) Use {
		if (ago+Day-ended)%Day < length {
			return busy
		}
		return usual
	}
}

const templateHash = "5d8f7c9b6"

func (w Workload) podName(i int) string {
	const letters = "bcdfghjklmnpqrstvwxz"
	name := w.Name + "-"
	switch w.Kind {
	case "StatefulSet":
		return name + "0"
	case "":
		name += templateHash + "-"
	}
	name = name[:min(len(name), 58)]
	for n, place := int(crc32.ChecksumIEEE([]byte(w.Name)))+i, 0; place < 5; n, place = n/len(letters), place+1 {
		name += string(letters[n%len(letters)])
	}
	return name
}

func (w Workload) nodeName(i int) string {
	return fmt.Sprint(cmp.Or(w.Pods[i].Elsewhere, "node"), "-", i)
}

// Record writes the series that kube-prometheus-stack keeps.
func (w Workload) Record(t *testing.T, server string, now time.Time) {
	for i, pod := range w.Pods {
		all := w.seriesOf(i, now)
		if w.Relabel != nil {
			all = slices.DeleteFunc(all, func(s *Series) bool { return !w.Relabel(s) })
		}
		if !pod.Unscraped {
			must(t, Write(t.Context(), server, all))
		}
	}
}

func (w Workload) seriesOf(i int, now time.Time) []*Series {
	const mi = 1 << 20
	pod, all := w.Pods[i], map[string]*Series{}
	from, scrape := cmp.Or(pod.From, Length), cmp.Or(w.Scrape, 2*time.Minute)
	var cpu, periods, throttled float64
	for ago := from; ago >= pod.Until; ago -= scrape {
		add := func(name string, value float64, more ...string) {
			if all[name] == nil {
				all[name] = &Series{Name: name, Labels: map[string]string{"namespace": w.Namespace, "pod": w.podName(i),
					"container": "app", "node": w.nodeName(i), "prometheus": cmp.Or(pod.Elsewhere, "here")}}
				for pair := range slices.Chunk(more, 2) {
					all[name].Labels[pair[0]] = pair[1]
				}
			}
			all[name].Add(value, now.Add(-ago))
		}
		use, restarts := pod.Use(from-ago, ago), 0.0
		add("container_cpu_usage_seconds_total", cpu)
		add("container_memory_working_set_bytes", (use.Memory+use.Cache)*mi)
		add("container_memory_rss", use.Memory*mi)
		add("container_memory_cache", use.Cache*mi)
		if w.Today.CPULimit > 0 {
			add("container_cpu_cfs_periods_total", periods)
			add("container_cpu_cfs_throttled_periods_total", throttled)
		}
		if ago < pod.Killed {
			restarts = 1
			add("kube_pod_container_status_last_terminated_reason", 1, "reason", "OOMKilled")
		}
		add("kube_pod_container_status_restarts_total", restarts)
		add("kube_pod_container_resource_limits", float64(w.Today.MemoryLimit), "resource", "memory")
		cpu += use.CPU / 1000 * scrape.Seconds()
		periods, throttled = periods+10*scrape.Seconds(), throttled+10*scrape.Seconds()*use.Throttled
	}
	return slices.Collect(maps.Values(all))
}
