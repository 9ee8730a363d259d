package production

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// harmCase is a workload that got new values 40 hours ago, and a new release 10 and 9 hours ago.
type harmCase struct {
	// gauges are those of the Pod of each release, and old those of the Pod from before the change.
	gauges [3]gauges
	old    gauges
	// raises: the change has raised the requests instead of lowering them.
	raises bool
	// lost: the revision of the old Pod is gone, and the change was committed before that Pod was made.
	lost    bool
	verdict Verdict
	says    string
}

type gauges = map[string]func(ago time.Duration) float64

// risesAt returns a gauge that goes from 0 to value so long ago.
func risesAt(at time.Duration, value float64) func(time.Duration) float64 {
	return func(ago time.Duration) float64 {
		if ago < at {
			return value
		}
		return 0
	}
}

func crashesAt(at time.Duration) gauges {
	return gauges{`kube_pod_container_status_restarts_total{namespace="shop",pod=%q,container="app"}`: risesAt(at, 3)}
}

// killAt is that of a container with this name, whose metrics begin with prefix.
func killAt(at time.Duration, prefix, container string) gauges {
	labels := `{namespace="shop",pod=%q,container="` + container + `"`
	return gauges{
		prefix + restartsMetric + labels + "}":                   risesAt(at, 1),
		prefix + lastEndMetric + labels + `,reason="OOMKilled"}`: risesAt(at, 1),
	}
}

func harmCases() map[string]harmCase {
	const first, second, third = 20 * time.Hour, 9*time.Hour + 30*time.Minute, 2 * time.Hour
	evicted := [3]gauges{{`kube_pod_status_reason{namespace="shop",pod=%q,reason="Evicted"}`: risesAt(first, 1)}}
	return map[string]harmCase{
		"own":      {gauges: [3]gauges{crashesAt(first)}, verdict: Undo, says: "restarts: 3"},
		"always":   {gauges: [3]gauges{crashesAt(first), crashesAt(second)}, verdict: Undo, says: "restarts: 6"},
		"replaced": {gauges: [3]gauges{1: crashesAt(second)}, verdict: Holds, says: "a later release (web:2)"},
		"running":  {gauges: [3]gauges{2: crashesAt(third)}, verdict: Unknown, says: "a later release (web:3)"},
		"raised":   {gauges: [3]gauges{crashesAt(first)}, raises: true, verdict: Unknown, says: "lowered no request"},
		"evicted":  {gauges: evicted, verdict: Undo, says: "evictions: 1"},
		"crowded":  {gauges: evicted, raises: true, verdict: Unknown, says: "lowered no memory request"},
		"before":   {old: killAt(40*time.Hour-10*time.Minute, ofContainer, "app"), verdict: Holds},
		"lost":     {old: crashesAt(42 * time.Hour), lost: true, verdict: Unknown, says: "revisions that are gone"},
		"sidecar":  {gauges: [3]gauges{killAt(first, ofInitContainer, "app")}, verdict: Undo, says: "OOM kills: 1"},
		"proxy":    {gauges: [3]gauges{killAt(first, ofContainer, "proxy")}, verdict: Raise, says: "container proxy"},
	}
}

func TestHarmIsPutDownToItsCause(t *testing.T) {
	end := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	load := wave(60, time.Hour)
	hashes := []string{"-ddddd", "-fffff", "-ggggg"}
	starts := []time.Duration{40 * time.Hour, 10 * time.Hour, 9 * time.Hour, 0}
	var pods []pod
	for name, c := range harmCases() {
		old := pod{name: name + "-ccccc-bbbbb", from: 44 * time.Hour, to: starts[0] - 30*time.Minute, rate: load}
		old.gauges = c.old
		pods = append(pods, old)
		for i, hash := range hashes {
			pods = append(pods,
				pod{name: name + hash + "-bbbbb", from: starts[i], to: starts[i+1], rate: load, gauges: c.gauges[i]})
		}
	}
	m := serve(t, end, 2*time.Minute, pods...)
	withLimit := func(limit scenarios.Bytes) trial.Settings {
		values := scenarios.Resources{MemoryRequest: limit / 2, MemoryLimit: limit}
		return trial.Settings{{Container: "app", Resources: values}}
	}
	large := withLimit(2 * scenarios.GiB)
	small := withLimit(scenarios.GiB)
	for name, c := range harmCases() {
		change := Change{At: end.Add(-starts[0]), Ready: end.Add(-starts[2]), Before: large, After: small}
		change.InBatch = true
		if c.raises {
			change.Before, change.After = small, large
		}
		if c.lost {
			change.Committed = end.Add(-45 * time.Hour)
		}
		change.OtherRevisions = []string{name + "-ccccc"}
		for i, image := range []string{"web:1", "web:2", "web:3"} {
			change.Releases = append(change.Releases,
				Release{name + hashes[i], end.Add(-starts[i]), []string{image}, i == 2})
		}
		live := Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: name}}
		v, err := Verify(t.Context(), m, live, change, scenarios.File{}, nil, end)
		if err != nil {
			t.Fatal(err)
		}
		b := NewBatch()
		b.Add(Verified{Namespace: "shop", Object: name, Verification: v})
		text := strings.Join(strings.Fields(b.Document().Text(nil)), " ")
		if v.Verdict != c.verdict || !strings.Contains(text, c.says) {
			t.Errorf("%s: want %s and %q: %s", name, c.verdict, c.says, text)
		}
	}
}
