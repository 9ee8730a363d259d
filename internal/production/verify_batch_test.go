package production

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// No metric counts the requests of these workloads.
func TestBatch(t *testing.T) {
	cases := map[string]struct {
		changed, killed time.Duration
		limit           scenarios.Bytes
	}{
		"web":  {30 * time.Hour, 0, 2 * scenarios.GiB},
		"new":  {2 * time.Hour, 0, 2 * scenarios.GiB},
		"cart": {30 * time.Hour, time.Hour, 2 * scenarios.GiB},
		"api":  {30 * time.Hour, time.Hour, scenarios.GiB},
	}
	end, load := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC), wave(60, time.Hour)
	var pods []pod
	for name, c := range cases {
		pods = append(pods, pod{name: name + "-ccccc-bbbbb", from: 36 * time.Hour, to: c.changed, rate: load, perHit: 0.004},
			pod{name: name + "-ddddd-bbbbb", from: c.changed, rate: load, throttled: 0.01, restart: c.killed})
	}
	settings := func(cpu scenarios.MilliCPU, limit scenarios.Bytes) trial.Settings {
		values := scenarios.Resources{CPURequest: cpu, MemoryRequest: scenarios.GiB, MemoryLimit: limit}
		return trial.Settings{{Container: "app", Resources: values}}
	}
	m, b := serve(t, end, time.Minute, pods...), NewBatch()
	for name, c := range cases {
		change := Change{At: end.Add(-c.changed), Ready: end.Add(-c.changed), InBatch: true}
		change.Before, change.After = settings(1500, 2*scenarios.GiB), settings(500, c.limit)
		live := Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: name}}
		file := scenarios.File{Tuning: scenarios.Tuning{Prices: scenarios.DefaultPrices()}}
		v, err := Verify(t.Context(), m, live, change, file, nil, end)
		if err != nil {
			t.Fatal(err)
		}
		b.Add(Verified{Namespace: "shop", Object: name, Verification: v, Revert: "git revert " + name})
	}
	b.Add(Verified{Namespace: "shop", Object: "mail", Verification: Unverified(Change{At: end}, "no answer")})
	text := b.Document().Text(nil)
	t.Log(text)
	rest := strings.Join(strings.Fields(text), " ")
	for _, part := range []string{"5 changed workloads: 1 to undo, 1 to raise, 1 not known, 1 too early, 1 holding",
		"api undo", "cart raise", "mail not known", "new too early", "web holds", "leaves out 1 workload",
		"git revert api", "raise the memory limit of cart"} {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or too early", part)
		}
	}
	near(t, "saving", b.Saved.Month, 4*17, 0.03) // a core each
	if b.Judgement() != trial.Fail || NewBatch().Judgement() != trial.Pass {
		t.Errorf("it is judged %v, and an empty one %v", b.Judgement(), NewBatch().Judgement())
	}
}
