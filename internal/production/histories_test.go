package production

import (
	"fmt"
	"math"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

func withPods(w Workload, pods int) *member {
	return newMember(Running{Workload: w, Pods: make([]Pod, pods)})
}

func inShop(kind, name string) Running {
	return Running{Workload: Workload{Namespace: "shop", Kind: kind, Name: name}}
}

func TestFewQueriesOfBoundedSizeCoverAllWorkloads(t *testing.T) {
	all := []*member{withPods(Workload{Namespace: "system", Kind: "DaemonSet", Name: "agent"}, 1000)}
	for i := range 1500 {
		w := Workload{Namespace: fmt.Sprint("team-", i/8), Kind: "Deployment", Name: fmt.Sprint("service-", i)}
		if i%10 == 0 {
			w.Kind = "StatefulSet"
		}
		all = append(all, withPods(w, i%4))
	}
	batches, covered := batchesOf(all), 0
	for _, b := range batches {
		longest := url.QueryEscape(byContainer(heapQuery(b.matchers(""), "used", withoutEden)))
		if len(longest) > 7500 || b.pods() > batchPods && len(b) > 1 {
			t.Errorf("a query of %d bytes for %d Pods", len(longest), b.pods())
		}
		covered += len(b)
	}
	if covered != len(all) || len(batches) > len(all)/25 {
		t.Errorf("%d batches cover %d workloads", len(batches), covered)
	}
}

func TestTheHistoriesOfABatchStayApart(t *testing.T) {
	end := time.Now().Truncate(time.Minute)
	steady := func(rate float64) func(time.Duration) float64 { return func(time.Duration) float64 { return rate } }
	heap := func(mib float64) func(time.Duration) float64 { return steady(mib * (1 << 20)) }
	m := serve(t, end, time.Minute,
		pod{name: "web-5d8f7c9b6-x7kqb", from: 30 * time.Hour, rate: steady(10), perHit: 0.0089, throttled: 0.25},
		pod{name: "web-api-5d8f7c9b6-x7kqb", from: 10 * time.Hour, rate: steady(50), perHit: 0.01},
		pod{name: "db-0", from: 30 * time.Hour, rate: steady(20), gauges: map[string]func(time.Duration) float64{
			`jvm_memory_used_bytes{namespace="shop",pod=%q,area="heap",id="G1 Old Gen"}`:      heap(30),
			`jvm_memory_committed_bytes{namespace="shop",pod=%q,area="heap",id="G1 Old Gen"}`: heap(80),
		}})
	all, err := m.Histories(t.Context(),
		[]Running{inShop("Deployment", "web"), inShop("Deployment", "web-api"), inShop("StatefulSet", "db")}, end)
	if err != nil {
		t.Fatal(err)
	}
	web, api, db := all[0], all[1], all[2]
	if u := web.Demands; len(u) != 2 || u[1].Amount != 110<<20 || u[0].Amount < 99 || u[0].Amount > 100 ||
		math.Abs(web.Throttled["app"]-0.25) > 0.01 || len(web.Heaps) > 0 {
		t.Errorf("web: %+v, %v", u, web.Throttled)
	}
	if api.Demands[0].Covers >= oneDay || len(api.Peaks) != 1 || api.Peaks[0].Amount != 150<<20 {
		t.Errorf("ten hours of web-api: %+v, %+v", api.Demands, api.Peaks)
	}
	if len(db.Heaps) != 1 || db.Heaps[0].Data != 30<<20 || db.Heaps[0].Size != 80<<20 {
		t.Errorf("db: %+v", db.Heaps)
	}
}

func TestABusierHourShowsUnlessTheLogCoversIt(t *testing.T) {
	span := prometheus.Last(oneDay, time.Now(), cpuStep)
	total := slices.Repeat([]float64{100}, span.Len())
	copy(total[span.Len()-10*12:], slices.Repeat([]float64{800}, 12))
	var w member
	w.addBusyTimes(total, span)
	short, long := w.BusierThan(20*time.Minute), w.BusierThan(12*time.Hour)
	if short != 8 || long != 0 || w.BusiestHour.Ago != 9*time.Hour {
		t.Errorf("%v and %v times, %v ago", short, long, w.BusiestHour.Ago)
	}
}
