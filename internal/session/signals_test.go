package session

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/trial"
)

// endsOnSignal is a service that crashes in each trial that reads its heap.
type endsOnSignal struct{ steps []trial.Step }

func (e *endsOnSignal) RunTrial(_ context.Context, step trial.Step) (trial.Observation, error) {
	e.steps = append(e.steps, step)
	o := trial.Observation{Containers: []trial.ContainerUse{{Container: "app"}, {Container: "jvm"}}}
	if slices.Contains(step.CollectedHeaps, "app") {
		o.Containers[0].UnreadHeap = trial.EndedBySignal
		o.Kills = []trial.Kill{{Kind: trial.Crash, Container: "app"}}
	}
	return o, nil
}

func TestNeitherVersionGetsASignalThatHasEndedOne(t *testing.T) {
	var spared sync.Map
	var tested, before endsOnSignal
	notices := 0
	tell := func(event.Event) error { notices++; return nil }
	step := trial.Step{CollectedHeaps: []string{"app", "jvm"}}
	for _, version := range []*endsOnSignal{&tested, &before} {
		o, err := sparingRunner{version, &spared, tell}.RunTrial(t.Context(), step)
		namesCause := o.UnreadHeapOf("app") == trial.EndedBySignal && o.UnreadHeapOf("jvm") == ""
		if err != nil || len(o.Kills) > 0 || !namesCause {
			t.Errorf("got %+v, %v", o, err)
		}
	}
	if len(tested.steps) != 2 || !tested.steps[1].Fresh || len(before.steps) != 1 || notices != 1 {
		t.Fatalf("the steps are %+v and %+v, with %d notices", tested.steps, before.steps, notices)
	}
	if got := before.steps[0].CollectedHeaps; !slices.Equal(got, []string{"jvm"}) {
		t.Errorf("the version before has its heaps read in %v", got)
	}
}
