package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling/replay"
	"github.com/plimsoll/plimsoll/test/support/golden"
)

const replayedScaledObject = `apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web}
spec:
  scaleTargetRef: {name: web}
  maxReplicaCount: 30
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 600, tolerance: "0.05"}}}}
  triggers:
  - {type: prometheus, authenticationRef: {name: reader}, metadata: {serverAddress: "http://prometheus:9090", query: 'sum(rate(http_requests_total{app="web"}[1m]))', threshold: "%d"}}
  - {type: kafka, metadata: {topic: orders}}
  - {type: rabbitmq, metadata: {host: "amqp://shop:hunter2hunter2@rabbit:5672/"}}
`

// replayFiles has four days with a peak from nine to five, and returns a function that writes more files.
func replayFiles(t *testing.T) (args []string, write func(name, text string) string) {
	dir := t.TempDir()
	write = func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	var rows strings.Builder
	for minute := 0; minute < 4*24*60; minute += 5 {
		fmt.Fprintf(&rows, "%d,%d\n", 1773360000+60*minute, 150+250*min(max(min(minute%1440-9*60, 17*60-minute%1440), 0), 5))
	}
	return []string{"replay", "--report-dir", dir, "--csv", write("rate.csv", "time,rps\n"+rows.String()), "--sync-period", "1m"}, write
}

func TestReplay(t *testing.T) {
	args, write := replayFiles(t)
	present := write("keda.yaml", fmt.Sprintf(replayedScaledObject, 80))
	replayed := func(more ...string) ran {
		return plimsoll(t, nil, append(append(args, "--per-pod", "100/s", "--start", "3m", "-f", present), more...)...)
	}
	manifest := write("suggested.yaml", "")
	got := replayed("-o", "manifest="+manifest)
	golden.Check(t, "testdata/replay.txt",
		fmt.Sprintf("exit %d\n%s", got.Code, strings.ReplaceAll(got.Out, args[4], "rate.csv")))
	patch, _ := os.ReadFile(manifest)
	golden.Check(t, "testdata/replay-manifest.yaml", string(patch))
	page, _ := os.ReadFile(filepath.Join(args[2], "replay.html"))
	if strings.Count(string(page), `data-kind="replay-`) != 5 || strings.Contains(string(page), "hunter2") || !strings.Contains(string(page), "name: reader") {
		t.Errorf("the page lacks charts or the manifest, or has a password: %s", got.Err)
	}

	// What is suggested passes as a proposal, with the same figures.
	var r replay.Result
	got = replayed("-o", "json", "--proposed", write("whole.yaml", string(patch)+"  scaleTargetRef: {name: web}\n"))
	if err := json.Unmarshal([]byte(got.Out), &r); err != nil || got.Code != 0 || r.Proposed.Whole != r.Suggested.Whole {
		t.Errorf("exit %d, %v: %s", got.Code, err, got.Err)
	}
	for want, more := range map[int][]string{
		0: {"--max-over", "1h"},
		1: {"--proposed", write("worse.yaml", fmt.Sprintf(replayedScaledObject, 120))},
		2: {"--timezone", "Mars/Olympus"},
		3: {"--replicas-csv", write("replicas.csv", "1773360000,30\n1773705600,30\n"), "-o", "manifest"},
	} {
		if got := replayed(append(more, "--since", "1d")...); got.Code != want {
			t.Errorf("%v: %+v", more, got)
		}
	}
}

func TestReplayAfterCapacity(t *testing.T) {
	args, write := replayFiles(t)
	hpa := plimsoll(t, nil, "capacity", changedModel(t, "seed: 7", "seed: 8"), "--report-dir", args[2], "-o", "hpa").Out
	args = append(args, "-f", write("hpa.yaml", hpa), "--start", "1m", "--since", "1d", "--verbose")
	if got := plimsoll(t, nil, args...); got.Code > 1 || !strings.Contains(got.Out, ", CPU ") || !strings.Contains(got.Out, " $0.") {
		t.Errorf("%+v", got)
	}
	if got := plimsoll(t, nil, append(args, "--report-dir", t.TempDir())...); got.Code != 2 || !strings.Contains(got.Err, `no run of "plimsoll capacity"`) {
		t.Errorf("%+v", got)
	}
}

// Each autoscaler but the mean aims at 80 requests a second for a Pod, as that of TestReplay does, and is advised 85 in its own unit.
func TestReplayKeepsTheUnitOfAMetric(t *testing.T) {
	const rate = `rate(http_requests_total{app="web"}[1m])`
	trigger := func(query string, threshold int) string {
		return fmt.Sprintf(`{type: prometheus, metadata: {query: '%s', threshold: "%d"}},`, query, threshold)
	}
	failures := trigger(`sum(rate(http_requests_total{code="500"}[1m]))`, 2)
	args, write := replayFiles(t)
	head, _, _ := strings.Cut(replayedScaledObject, "triggers:")
	for _, c := range []struct {
		triggers, named string
		want            []string
	}{
		{trigger("sum("+rate+") * 60", 4800) + failures, "",
			[]string{"for 7 min a day", `threshold: "5100"`, `threshold: "2"`, `* 60) / 60)`, `threshold: "98"`, `prometheus#2 (code="500" may`}},
		{trigger("sum(increase(orders[2m]))", 9600) + failures, "prometheus#1", []string{`threshold: "10200"`}},
		{failures + failures, "prometheus", []string{"name one of prometheus#1, prometheus#2"}},
		{failures, "", []string{"has no metric that", "--hits-metric"}},
		// √(1400 ÷ 80) is 4 or 5 Pods for the 8 h of the peak; at night it swings between 1 and 2
		{trigger("avg("+rate+")", 80), "prometheus", []string{"over capacity for 12 h", "by the replicas again", `threshold: "80"`}},
		{`{type: datadog, metadata: {queryValue: "80"}}`, "datadog", []string{`queryValue: "85"`}},
		{`{type: datadog, metadata: {queryValue: "4800"}}`, "datadog=per-minute", []string{`queryValue: "5100"`}},
		{`{type: aws-cloudwatch, metadata: {metricStat: Sum, targetMetricValue: "24000"}}`, "aws-cloudwatch", []string{`Value: "25500"`}},
	} {
		manifest := write("suggested.yaml", "")
		got := plimsoll(t, nil, append(args, "--per-pod", "100/s", "--start", "3m", "--hits-metric", c.named, "-o", "manifest="+manifest,
			"-f", write("keda.yaml", head+"triggers: ["+c.triggers+"]"))...)
		patch, _ := os.ReadFile(manifest)
		for _, want := range c.want {
			if all := got.Out + got.Err + string(patch); !strings.Contains(all, want) {
				t.Errorf("%s: no %s in\n%s", c.triggers, want, all)
			}
		}
	}
}
