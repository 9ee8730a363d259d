package reports

import (
	"regexp"
	"testing"
)

func TestPageSaysWhatWasMeasuredBesideTheSLOs(t *testing.T) {
	measured := regexp.MustCompile(`<p class="why">[^<]*Trial \d+ measured p\d+ [\d.]+ ms \(SLO \d+ ms\)`)
	for name, r := range map[string]Run{"search": healthyRun(), "check": checkedRun()} {
		if !measured.Match(render(t, HTML, r)) {
			t.Errorf("the page of a %s has no response time beside its SLO: %q", name, measuredBesideSLOs(r))
		}
	}
	if got := measuredBesideSLOs(infeasibleRun()); got != "" {
		t.Errorf("a search without values says %q", got)
	}
}

func TestOnlyChangedValuesStandOut(t *testing.T) {
	r := healthyRun()
	stands := regexp.MustCompile(`<td class="n good">`)
	marked := func() int {
		table, err := changesTable(r).HTML()
		if err != nil {
			t.Fatal(err)
		}
		return len(stands.FindAllString(string(table), -1))
	}
	changed := marked()
	r.Goal.Before = r.Result.Result.Settings
	if unchanged := marked(); changed == 0 || unchanged != 0 {
		t.Errorf("%d changed values stand out, and %d unchanged ones", changed, unchanged)
	}
}
