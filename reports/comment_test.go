package reports

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/trial"
)

// commentOn returns the comment on a release whose check has this result.
func commentOn(t *testing.T, c baseline.Check) string {
	t.Helper()
	r := Run{Check: &c, Goal: trial.Goal{Release: &trial.Release{}, Before: trial.Settings{{Container: "app"}}}}
	var text strings.Builder
	if err := Comment(&text, r); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestTheFirstLineOfACommentHasTheVerdictAndItsCause(t *testing.T) {
	slower := baseline.Difference{
		Figure: baseline.Figure{Metric: "p50 response time", Unit: "seconds"},
		Before: 0.01, After: 0.14, Change: 13, Worse: true,
	}
	failed := func(rule baseline.Rule, why string) baseline.Check {
		return baseline.Check{Judgement: trial.Fail, Why: why, Findings: []baseline.Finding{{Rule: rule, Error: true}}}
	}
	for want, c := range map[string]baseline.Check{
		"This version fits its requests and limits": {Judgement: trial.Pass},
		"Replies take 14 times as long, but this version fits its requests and limits": {
			Judgement: trial.Pass, Differences: []baseline.Difference{slower},
		},
		"This version fits its requests and limits, but its scenario file has changed": {
			Judgement: trial.Pass, Change: &baseline.ChangeFacts{ChangedKeys: []string{"slos"}},
		},
		"This version adds no risk to the base version": {
			Judgement: trial.Pass, Findings: []baseline.Finding{{Rule: baseline.TooSmall, Shared: true}},
		},
		"This version leaks memory: it grows":                       failed(baseline.Growth, "it grows"),
		"This version fails its load test: errors &lt;b&gt;":        failed(baseline.Failed, "errors\n<b>."),
		"This version does not fit its requests and limits: a heap": failed(baseline.TooSmall, "a heap"),
	} {
		if got, _, _ := strings.Cut(commentOn(t, c), "\n"); got != "## "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestACommentOnAKillHasATable(t *testing.T) {
	c := baseline.Check{Judgement: trial.Fail, Change: &baseline.ChangeFacts{MemoryBefore: 72 << 20}}
	if got := commentOn(t, c); !strings.Contains(got, "| memory | 72Mi | ran out |") {
		t.Error(got)
	}
}

func TestACommentStaysShortAndKeepsItsDiff(t *testing.T) {
	const diff = "--- a/web.yaml\n+++ b/web.yaml\n   /app/start <a>\n ````\n"
	long := strings.Repeat("word ", 500)
	c := baseline.Check{
		Judgement: trial.Fail, Why: long,
		Findings: []baseline.Finding{{Rule: baseline.TooSmall, Error: true}, {Shared: true, Text: long}},
		Change:   &baseline.ChangeFacts{Diff: diff, WhyAlone: long, ChangedKeys: strings.Fields(long)},
	}
	for range 20 {
		figure := baseline.Figure{Metric: "CPU per hit", Container: "app", Unit: "cpu_seconds"}
		c.Differences = append(c.Differences, baseline.Difference{Figure: figure, Change: 1, Worse: true})
	}
	prose, block, _ := strings.Cut(commentOn(t, c), "`````diff\n")
	if wordsIn(prose) > commentWords || !strings.Contains(prose, "changes its own test") || block != diff+"`````\n" {
		t.Errorf("%d words:\n%s\n%s", wordsIn(prose), prose, block)
	}
}

func TestAVersionThatWasNeverReadyIsNotSaidToHaveGotLoad(t *testing.T) {
	for neverReady, want := range map[bool]string{true: " was meant to get ", false: " got "} {
		only := trial.Trial{Observation: trial.Observation{NeverReady: neverReady}}
		r := Run{Check: &baseline.Check{}, Trials: []trial.Trial{only}}
		if got := whatWasCompared(r); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestACommentClaimsNoComparisonThatDidNotHappen(t *testing.T) {
	for want, change := range map[string]baseline.ChangeFacts{
		"limits, but it was not compared with the base": {Versus: "the deployed version", WhyNotBranch: "no image"},
		"but it was not compared with the base version": {WhyAlone: "it served nothing"},
		"and was judged alone":                          {WhyAlone: "it served nothing"},
		"The base version was not compared: no image":   {WhyNotBranch: "no image"},
		"outside the fence; add --allow shared":         {OutsideFence: "outside the fence; add --allow shared"},
	} {
		got := commentOn(t, baseline.Check{Judgement: trial.Pass, Change: &change})
		if !strings.Contains(strings.ToLower(got), strings.ToLower(want)) {
			t.Errorf("the comment lacks %q:\n%s", want, got)
		}
	}
}

func TestALongLogKeepsTheCauseOfAFailedJob(t *testing.T) {
	message := "the throwaway job/migrate has failed\n  container m ended with exit code 1\n  Its log ends with:" +
		strings.Repeat("\n  a line", 40) + "\n  the last line"
	var got strings.Builder
	err := CommentOnError(&got, message)
	text := got.String()
	if err != nil || !strings.Contains(text, "exit code 1") || !strings.Contains(text, "the last line") {
		t.Errorf("%v:\n%s", err, text)
	}
}
