package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
)

func TestOvercommitSaysWhatIsKnown(t *testing.T) {
	sum := func(overRequests float64, overNodes *float64) ranking.MemorySum {
		return ranking.MemorySum{Limits: 1, OverRequests: &overRequests, OverNodes: overNodes}
	}
	for want, o := range map[string]ranking.Overcommit{
		"Memory limits are 90% of the nodes' memory today, and 95% with the new values. " +
			"If the nodes shrink with the requests, that becomes 240%.": {
			Today: sum(2, new(0.9)), New: new(sum(5, new(0.95))), OverShrunkNodes: new(2.4)},
		"Memory limits are 90% of the nodes' memory.": {Today: sum(2, new(0.9))},
		"Memory limits are 200% of their requests today, and 500% with the new values.": {
			Today: sum(2, nil), New: new(sum(5, nil))},
		"Memory limits are 200% of their requests with the new values.": {New: new(sum(2, nil))},
		"No container has a memory limit.":                              {Today: ranking.MemorySum{Unlimited: 2}},
	} {
		if got := strings.Join(overcommitFacts(ranking.Ranking{Overcommit: &o}), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEveryFormatSaysWhatATestCouldSave(t *testing.T) {
	r := scannedWith(70, 14, 3)
	for suffix, parts := range map[string][]string{
		"txt":  {"up to $35 a month", "up to $42 a month more", "Memory limits are"},
		"html": {"up to $35 a month", "up to $42 a month more", "Memory limits are"},
		"json": {`"test_could_save_month": 35`, `"test_could_save_month": 42`, `"limits_over_requests_ratio"`},
	} {
		text := string(written(t, scanFormats()[suffix], r))
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("%s lacks %q", suffix, part)
			}
		}
	}
}
