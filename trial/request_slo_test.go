package trial

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAnSLOBoundsOneRequest(t *testing.T) {
	load := Load{
		Offered: 100, Hits: 10_000, Outcomes: map[string]int64{"ok": 9990, "timeout": 10},
		Response: []Quantile{{Q: 0.9, Time: 10 * time.Millisecond}},
		Kinds: []KindLoad{{Name: "home", Hits: 9800, OK: 9800}, {
			Name: "checkout", Hits: 200, OK: 190, Outcomes: map[string]int64{"ok": 190, "timeout": 10},
			Response: []Quantile{{Q: 0.9, Time: time.Second}, {Q: 0.99, Time: time.Second}},
		}},
	}
	for line, want := range map[string]Judgement{
		"p90 < 500ms": Pass, "checkout p90 < 500ms": Fail, "checkout p90 < 2s": Pass,
		"errors < 1%": Pass, "checkout errors < 1%": Fail,
		"checkout p99 < 2s": Inconclusive, // it needs 500 requests
		"search p90 < 2s":   Inconclusive,
	} {
		slo, err := scenarios.ParseSLO(line)
		bounded, _, _ := strings.Cut(line, " <")
		got, why := JudgeLoad([]scenarios.SLO{slo}, load)
		if got != want || err != nil || !strings.Contains(why, bounded) {
			t.Errorf("%s: %s, %s, %v", line, got, why, err)
		}
	}
	// A ratio needs 100 requests: (100 + 3 × √100) / 0.1.
	if hits := EnoughHits([]scenarios.SLO{{Request: "checkout", Share: 0.1}}); hits != 1300 {
		t.Errorf("%g requests are enough", hits)
	}
}

func TestNoLimitIsBlamedForLoginPages(t *testing.T) {
	load := Load{Hits: 120, Outcomes: map[string]int64{"unexpected_body": 120}, Kinds: []KindLoad{{
		Name: "account", Hits: 120, Statuses: map[int]int64{200: 120},
		ErrorPages: map[string]int64{scenarios.LoginPage: 120},
	}}}
	why, fix := (&judging{o: Observation{Load: &load}}).refused(0.01)
	if !strings.Contains(why, "120 answered with a log-in page") || LoadAdvice(load) != "account: "+fix {
		t.Errorf("%s; %s; %s", why, fix, LoadAdvice(load))
	}
}
