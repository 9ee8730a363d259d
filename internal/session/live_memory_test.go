package session

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestLivePodsAreEvidence(t *testing.T) {
	type memory struct{ request, limit scenarios.Bytes } // in MiB
	settings := func(m memory) trial.Settings {
		return trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryRequest: m.request * scenarios.MiB, MemoryLimit: m.limit * scenarios.MiB}}}
	}
	using := func(mib scenarios.Bytes) liveMemory {
		return liveMemory{seen: []kube.MemoryUse{{Pod: "web-a", Container: "app", Bytes: mib * scenarios.MiB},
			{Pod: "web-b", Container: "app", Bytes: 50 * scenarios.MiB}, {Pod: "web-b", Container: "proxy", Bytes: 900 * scenarios.MiB}}}
	}
	found, today, l := memory{200, 256}, memory{512, 1024}, trial.Limit{Container: "app", Resource: trial.Memory}
	const against = "live Pod web-a uses 392Mi in app, more than the new memory limit of 256Mi, so that memory is not lowered. Test with traffic like theirs, or pass --ignore-production"
	for _, c := range []struct {
		name                 string
		live                 liveMemory
		heap                 trial.Heap
		ignored, unconfirmed bool
		before, want         memory
		why, warning         string
	}{
		{name: "they fit", live: using(256), ignored: true, before: today, want: found},
		{name: "they use more", live: using(392), before: today, want: today, why: against},
		{name: "a fixed heap", live: using(392), heap: trial.Heap{Container: "app", Least: 1, Most: 1}, before: today, want: today, why: against},
		{name: "no limit today", live: using(392), want: memory{200, 0}, why: against},
		{name: "the request is the limit", live: using(392), before: memory{0, 1024}, want: memory{1024, 1024}, why: against},
		{name: "more than their template has", live: using(392), before: memory{100, 300}, want: memory{200, 392}, why: against},
		{name: "not confirmed anyway", live: using(392), unconfirmed: true, before: today, want: today, warning: against},
		{name: "a heap that follows", live: using(392), heap: trial.Heap{Container: "app", Share: 0.75, Source: "the JVM's"}, before: today, want: found,
			warning: "its heap is sized by the limit (the JVM's)"},
		{name: "ignored", live: using(392), ignored: true, before: today, want: found, warning: "because of --ignore-production"},
		{name: "unread", live: liveMemory{unread: errors.New("forbidden")}, before: today, want: found, warning: "not compared with what the live Pods use: forbidden"},
		{name: "unseen", before: today, want: found, warning: "has no usage of the live Pods"},
		{name: "unseen, and not lowered", before: found, want: found},
	} {
		t.Run(c.name, func(t *testing.T) {
			goal := trial.Goal{Before: settings(c.before), Limits: []trial.Searched{{Limit: l}}, Heaps: []trial.Heap{c.heap}}
			tried, want := settings(found), settings(c.want)
			r := trial.Result{Outcome: trial.Derived, Verified: !c.unconfirmed, Settings: tried, Tested: tried,
				Evidence: []trial.Evidence{{Limit: l, Recommended: tried.Limit(l), Request: tried.Request(l)}}}
			c.live.judge(goal, c.ignored, &r)
			if e := r.Evidence[0]; r.Settings[0] != want[0] || r.Tested[0] != want[0] || e.Recommended != want.Limit(l) || e.Request != want.Request(l) {
				t.Errorf("got %+v, want %+v", r, want)
			}
			if tried[0] != settings(found)[0] {
				t.Error("the settings of the trial were changed")
			}
			if r.Verified != (c.why == "" && !c.unconfirmed) || !strings.HasSuffix(r.Why, c.why) || c.why != "" && judgeSearch(r) != trial.Inconclusive {
				t.Errorf("verified %v: %s", r.Verified, r.Why)
			}
			if said := slices.Concat(r.Warnings, r.Notes); len(said) != min(len(c.warning), 1) || !strings.Contains(strings.Join(said, ""), c.warning) {
				t.Errorf("it said %q, want %q", said, c.warning)
			}
		})
	}
}
