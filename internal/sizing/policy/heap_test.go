package policy

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestALimitForALargeFixedHeapGetsNoWarning(t *testing.T) {
	// The full heap and the memory beside it need 2048Mi + 120Mi. The heap is 85% of 2410Mi.
	evidence := uses100(nil)
	evidence.Heap = &trial.Heap{Source: "-Xmx2g", Least: 2048 * mi, Fillable: true}
	for name, c := range map[string]struct {
		today  scenarios.Bytes
		want   int64
		warned bool
	}{
		"a first limit":          {today: 0, want: 2410},
		"a limit that rises":     {today: 1024, want: 2410},
		"a limit that falls":     {today: 4000, want: 2410},
		"a limit that would fit": {today: 2300, want: 2410},
		"the diff of a check":    {today: 2300, want: 2300, warned: true},
	} {
		goal := having(scenarios.LowestLimit, 0, c.today)
		goal.FollowsCheck = c.warned
		limit := Size(goal, evidence).Limit
		if limit.Amount < c.want*mi || limit.Amount > (c.want+10)*mi {
			t.Errorf("%s: %dMi (%s), want %dMi", name, limit.Amount/mi, limit.Why(), c.want)
		}
		settings := trial.ContainerSettings{Resources: scenarios.Resources{MemoryLimit: scenarios.Bytes(limit.Amount)}}
		if advice := runtimes.Overflowing(settings, nil, []string{"java", "-Xmx2g"}); (len(advice) > 0) != c.warned {
			t.Errorf("%s: the advice is %v", name, advice)
		}
	}
}

func TestAHeapThatDecidesTheRequestSaysWhatASmallerHeapWouldSave(t *testing.T) {
	evidence := uses100(nil)
	evidence.Heap = &trial.Heap{Source: "-Xmx2g", Least: 2048 * mi, Fillable: true}
	sizes := Size(having(scenarios.KeepLimit, 4000, 4000), evidence)
	if why := sizes.Limit.Why(); !strings.HasSuffix(why, "; a heap of 250Mi would save 1798Mi") {
		t.Errorf("the reason is %q", why)
	}
}
