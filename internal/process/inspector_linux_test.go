package process

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
)

// holdsData keeps 20Mi in its heap and 30Mi in buffers, and has dropped 100Mi.
const holdsData = `globalThis.kept = [Array(20 << 17).fill(0.5), Buffer.alloc(30 << 20, 1)];
for (let i = 0; i < 10; i++) Array(10 << 17).fill(0.5);
console.log("ready"); setInterval(() => {}, 1000)`

func TestLiveDataOfNode(t *testing.T) {
	marked := optionsFor(runtimes.HeapChanges{Collected: app})
	r := start(t, marked, "node", "-e", holdsData)
	r.runtime(scenarios.GiB)
	if live := r.collect(); live == nil || *live < 50*mib || *live > 60*mib {
		t.Fatalf("%v are live, want 50Mi and what Node.js itself holds", live)
	}

	second := start(t, marked, "node", "-e", holdsData)
	second.runtime(scenarios.GiB)
	if live := second.collect(); live != nil {
		t.Errorf("a process got the live data of another, which has the inspector's port: %v", *live)
	}
	unmarked := start(t, nil, "node", "-e", holdsData)
	unmarked.runtime(scenarios.GiB)
	if unmarked.collect() != nil {
		t.Error("a process without the mark was made to collect")
	}
}
