package production

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// No Pod counts its requests. The peak of web lies in the last minute before an OOM kill, in a Pod that is gone.
func TestPeaks(t *testing.T) {
	end := time.Now().Truncate(time.Minute)
	idle := func(time.Duration) float64 { return 0 }
	upload := func(ago time.Duration) float64 {
		if ago == 20*time.Hour+time.Minute {
			return 150
		}
		return 0
	}
	m := serve(t, end, time.Minute,
		pod{name: "web-7d9f8b6c5d-x2x4z", image: "web:1", from: 30 * time.Hour, to: 10 * time.Hour, rate: upload, throttled: 0.1, restart: 20 * time.Hour},
		pod{name: "web-5c6b7d8f9b-b2b4z", image: "web:2", from: 10 * time.Hour, rate: idle},
		pod{name: "web-plimsoll-5c6b7d8f9b-c2c4z", image: "web:2", from: time.Hour, rate: idle, leak: 900},
		pod{name: "young-5c6b7d8f9b-d2d4z", image: "young:1", from: 5 * time.Hour, rate: idle},
		pod{name: "old-5c6b7d8f9b-g2g4z", image: "old:1", from: 15 * 24 * time.Hour, to: 13 * 24 * time.Hour,
			rate: idle, throttled: 0.1, restart: 14*24*time.Hour + 3*time.Hour},
		pod{name: "report-29100200-f2f4z", image: "report:1", from: 9 * time.Hour, to: 8 * time.Hour, rate: idle, leak: 60})
	for _, c := range []struct {
		kind, name   string
		peak, killed int64 // in Mi
		aDay         bool
	}{
		{"Deployment", "web", 250, memoryLimitMi, true},
		{"Deployment", "young", 100, 0, false},
		{"CronJob", "report", 160, 0, false},
		{"Deployment", "other", 0, 0, false},
		{"Deployment", "old", 100, 0, true}, // its last end is still an OOM kill, which lies before the two weeks
	} {
		read, err := m.Histories(t.Context(), []Running{inShop(c.kind, c.name)}, end)
		all := read[0].Peaks
		if err != nil {
			t.Fatal(err)
		}
		of := func(kind trial.LiveKind) trial.LiveUse {
			if at := slices.IndexFunc(all, func(u trial.LiveUse) bool { return u.Kind == kind && u.Container == "app" }); at >= 0 {
				return all[at]
			}
			return trial.LiveUse{}
		}
		peak, killed := of(trial.LiveSampled), of(trial.LiveKilled)
		if peak.Amount>>20 != c.peak || killed.Amount>>20 != c.killed || peak.Covers >= 24*time.Hour != c.aDay {
			t.Errorf("%s: %+v", c.name, all)
		}
	}
}

// Each JVM has 60Mi in its old generation, and an eden that fills to 400Mi every five minutes.
func TestHeaps(t *testing.T) {
	end := time.Now().Truncate(time.Minute)
	jvm := func(name, used, committed, poolLabel, more string) pod {
		series := func(metric, pool string) string {
			return metric + `{namespace="shop",pod=%q,` + poolLabel + `="` + pool + `"` + more + "}"
		}
		always := func(mib float64) func(time.Duration) float64 {
			return func(time.Duration) float64 { return mib * (1 << 20) }
		}
		eden := func(ago time.Duration) float64 { return float64(int(ago.Minutes())%5) * (100 << 20) }
		return pod{name: name + "-7d9f8b6c5d-x2x4z", image: "web:1", from: 26 * time.Hour, rate: always(0),
			gauges: map[string]func(time.Duration) float64{
				series(used, "G1 Old Gen"): always(60), series(used, "G1 Eden Space"): eden,
				series(committed, "G1 Old Gen"): always(200), series(committed, "G1 Eden Space"): always(400),
			}}
	}
	const used, committed = "jvm_memory_used_bytes", "jvm_memory_committed_bytes"
	m := serve(t, end, time.Minute,
		jvm("micrometer", used, committed, "id", `,area="heap",container="app"`),
		jvm("otel", used, committed, "jvm_memory_pool_name", `,jvm_memory_type="heap"`),
		jvm("client", "jvm_memory_pool_bytes_used", "jvm_memory_pool_bytes_committed", "pool", ""),
		jvm("nonheap", used, committed, "id", `,area="nonheap"`))
	for name, count := range map[string]int{"micrometer": 1, "otel": 1, "client": 1, "nonheap": 0} {
		read, err := m.Histories(t.Context(), []Running{inShop("Deployment", name)}, end)
		all := read[0].Heaps
		if err != nil || len(all) != count {
			t.Fatalf("%s: %+v, %v", name, all, err)
		}
		for _, h := range all {
			if h.Data != 60<<20 || h.Size != 600<<20 || h.Covers < 24*time.Hour {
				t.Errorf("%s: %+v", name, h)
			}
		}
	}
}

func TestUnreclaimableMemoryHasEachLaterHigh(t *testing.T) {
	highs := laterHighs(trial.LiveUse{}, []float64{100, 900, 300, math.NaN(), 580, 200, 200})
	got := lists.Map(highs, func(use trial.LiveUse) int64 { return use.Amount })
	if !slices.Equal(got, []int64{900, 580, 200}) || highs[1].Ago != 2*time.Hour {
		t.Errorf("got %+v", highs)
	}
}
