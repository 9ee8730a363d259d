package live

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
)

// In the second run, page cache or garbage has filled the new limit.
func TestALimitRisesOnceBeforeTheKill(t *testing.T) {
	nothing := func(*Evidence) {}
	for name, c := range map[string]struct {
		kind, first, second step
		today, want         sizes
	}{
		"Burstable":    {nothing, history(580, 580), history(865, 580), sizes{300, 600}, sizes{580, 870}}, // 580 × 1.5
		"Guaranteed":   {guaranteed, history(580, 580), history(865, 580), sizes{600, 600}, sizes{870, 870}},
		"only a limit": {nothing, history(580, 580), history(865, 580), sizes{0, 600}, sizes{0, 870}},
		"at 90%":       {guaranteed, history(540, 540), history(805, 540), sizes{600, 600}, sizes{810, 810}},
		"below it":     {guaranteed, history(539, 539), history(595, 539), sizes{600, 600}, sizes{600, 600}},
		"a kernel's peak": {func(e *Evidence) { guaranteed(e); peak(580, week)(e) },
			history(580, 580), history(580, 580), sizes{600, 600}, sizes{870, 870}},
		"page cache": {nothing, history(580, 200), history(599, 200), sizes{300, 600}, sizes{300, 600}},
		// 140Mi lie beside a heap of 450Mi: 140 × 1.5 / 0.25 is 840, and the heap grows to 630Mi.
		"a JVM":            {runs(jvmHeap), history(590, 590), history(770, 770), sizes{300, 600}, sizes{770, 840}},
		"full of garbage":  {runs(jvmHeap), history(560, 560), history(560, 560), sizes{600, 600}, sizes{600, 600}},
		"a fixed heap":     {fixedHeap(400), history(580, 580), history(665, 580), sizes{600, 600}, sizes{670, 670}},
		"that is too much": {fixedHeap(4000), history(580, 580), history(865, 580), sizes{600, 600}, sizes{870, 870}},
	} {
		for _, choice := range []scenarios.MemoryLimit{keep, lowest} {
			first, u := untestedOf(after(scanned(choice), today(c.today), c.kind, c.first))
			second, _ := untestedOf(after(scanned(choice), today(sizesOf(first)), c.kind, c.first, c.second))
			if sizesOf(first) != c.want || second != first || len(u.Warnings) > 0 {
				t.Errorf("%s, %s: %v and then %v: %+v", name, choice, sizesOf(first), sizesOf(second), u)
			}
			if why := u.Values[3].Why; strings.HasPrefix(why, "nearly full") != (c.want[1] > c.today[1]) {
				t.Errorf("%s, %s: %s", name, choice, why)
			}
		}
	}
}

func TestWhatExceedsTodaysLimitIsOfAnEarlierOne(t *testing.T) {
	for since, want := range map[int64]scenarios.Bytes{200: 600, 580: 870} {
		r, _ := untestedOf(after(scanned(keep), today(sizes{300, 600}), history(900, 900), history(since, since)))
		if r.MemoryLimit != want*mib {
			t.Errorf("%dMi since: %+v", since, r)
		}
	}
}

func TestAWorkingSetAloneOnlyWarns(t *testing.T) {
	e := after(scanned(keep), today(sizes{300, 600}), history(580, 0))
	r, u := untestedOf(e)
	tested := e.Review(Tested{Values: e.Goal.Before}).Warnings
	for _, warnings := range [][]string{u.Warnings, tested} {
		if text := strings.Join(warnings, " "); !strings.Contains(text, "580Mi of its memory limit of 600Mi") {
			t.Errorf("%q", text)
		}
	}
	if r.MemoryLimit != 600*mib {
		t.Errorf("%+v", r)
	}
}

func TestATestRaisesANearlyFullLimitToo(t *testing.T) {
	e := after(scanned(keep), today(sizes{300, 600}), history(580, 580))
	facts := e.policyFacts(e.Goal.Limits[1], nil)
	facts.Need, facts.Used = policy.Figure{Amount: 100 * mib, Trial: 1}, policy.Figure{Amount: 100 * mib, Trial: 1}
	if limit := policy.Size(e.Goal, facts).Limit; limit.Amount != 870*mib {
		t.Errorf("%+v", limit)
	}
	for limit, doubted := range map[int64]bool{600: true, 850: false} { // 850Mi was sized when it held a little less
		if why := policy.Outgrown(e.Goal, facts, limit*mib); (why != "") != doubted {
			t.Errorf("%dMi: %q", limit, why)
		}
	}
}
