package deployed

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

func TestRolloutIsDone(t *testing.T) {
	deploy := `{"metadata":{"generation":4},"spec":{"replicas":2},"status":{"observedGeneration":4}}`
	for _, c := range []struct {
		name, object, pods string
		kind               Kind
		done               bool
	}{
		{"all Ready", deploy, "RR", Deployment, true},
		{"one is missing", deploy, "R", Deployment, false},
		{"one is not Ready", deploy, "Rn", Deployment, false},
		{"an old one is left", deploy, "RRo", Deployment, false},
		{"an old one is going", deploy, "RRx", Deployment, false},
		{"one too many", deploy, "RRR", Deployment, false},
		{"what was evicted stays in the list", deploy, "RRf", Deployment, true},
		{"not looked at yet", `{"metadata":{"generation":5},"spec":{"replicas":2},"status":{"observedGeneration":4}}`,
			"RR", Deployment, false},
		{"no replicas given are one", `{"metadata":{"generation":1},"spec":{},"status":{"observedGeneration":1}}`, "R",
			StatefulSet, true},
		{"a Rollout observes in text",
			`{"metadata":{"generation":7},"spec":{"replicas":1},"status":{"observedGeneration":"7"}}`, "R", Rollout,
			true},
		{"a Rollout has not looked",
			`{"metadata":{"generation":7},"spec":{"replicas":1},"status":{"observedGeneration":"6"}}`, "R", Rollout,
			false},
		{"the nodes decide",
			`{"metadata":{"generation":1},"spec":{},"status":{"observedGeneration":1,"desiredNumberScheduled":3}}`,
			"RRR", DaemonSet, true},
		{"a node is without",
			`{"metadata":{"generation":1},"spec":{},"status":{"observedGeneration":1,"desiredNumberScheduled":3}}`,
			"RR", DaemonSet, false},
	} {
		o := objects.Of(parse(t, c.object))
		if s := ProgressOf(Target{Kind: c.kind}, o, pods(c.pods), "R-2"); s.Done() != c.done {
			t.Errorf("%s: done %v, want %v (%s)", c.name, s.Done(), c.done, s)
		}
	}
}
