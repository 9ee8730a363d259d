package reports

import (
	"fmt"
	"io"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/trial"
)

// GitHub shows 10 annotations of a kind per step, and drops a step summary above 1 MiB.
const (
	githubAnnotations = 10
	githubSummary     = 1 << 20
)

type notice struct {
	level, title, text string
}

// notices are the findings of a check, or the outcome of a search; then the warnings.
func notices(r Run) []notice {
	var all []notice
	name := "plimsoll: " + title(r)
	switch {
	case r.Check != nil:
		for _, f := range r.Check.Findings {
			level := "warning"
			if f.Error {
				level = "error"
			}
			all = append(all, notice{level, name + ": " + string(f.Rule), f.Text})
		}
		if r.Check.Judgement == trial.Inconclusive || r.Check.Unseen != "" {
			all = append(all, notice{"warning", name, headline(r) + ": " + r.Check.Why})
		}
	default:
		level := map[string]string{"good": "notice", "bad": "error", "doubt": "warning"}[trialsTone(r).String()]
		all = append(all, notice{level, name, headline(r) + ": " + r.result().Why})
	}
	for _, w := range warnings(r) {
		all = append(all, notice{"warning", name, w})
	}
	return all
}

// GitHubAnnotations writes workflow commands that annotate file, the scenario file's path in the repository; empty: not
// known. If there are more than 10 of a kind, the last one says how many are missing.
func GitHubAnnotations(w io.Writer, r Run, file string) error {
	var b strings.Builder
	count := map[string]int{}
	all := notices(r)
	for _, n := range all {
		count[n.level]++
	}
	written := map[string]int{}
	for _, n := range all {
		written[n.level]++
		switch left := count[n.level] - githubAnnotations + 1; {
		case written[n.level] < githubAnnotations || count[n.level] <= githubAnnotations:
		case written[n.level] == githubAnnotations:
			n.text = fmt.Sprintf("and %d more, in report.html", left)
		default:
			continue
		}
		where := ""
		if file != "" {
			where = "file=" + property(file) + ","
		}
		fmt.Fprintf(&b, "::%s %stitle=%s::%s\n", n.level, where, property(n.title), commandEscapes.Replace(clean(n.text)))
	}
	return write(w, b.String())
}

// https://github.com/actions/toolkit/blob/main/packages/core/src/command.ts
var commandEscapes = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")

func property(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(commandEscapes.Replace(clean(text)))
}

// GitHubSummary writes the Markdown of a run, or one line if it does not fit. held is the size of the step summary so
// far, in bytes.
func GitHubSummary(w io.Writer, r Run, held int64) error {
	var b strings.Builder
	if err := Markdown(&b, r); err != nil {
		return err
	}
	text := b.String()
	if held+int64(len(text)) > githubSummary {
		text = "## " + document.Escape(headline(r)) + "\n\nThe summary is too large for this page; see report.html.\n"
	}
	if held+int64(len(text)) > githubSummary {
		return nil
	}
	return write(w, text+"\n")
}

// GitLabAnnotations writes links that GitLab shows beside a job. link is the address of report.html.
// https://docs.gitlab.com/ci/yaml/artifacts_reports/#artifactsreportsannotations
func GitLabAnnotations(w io.Writer, r Run, link string) error {
	entries := []any{}
	if link != "" {
		external := map[string]string{"label": "Plimsoll: " + clean(headline(r)), "url": link}
		entries = append(entries, map[string]any{"external_link": external})
	}
	return indented(w, map[string]any{"plimsoll": entries})
}

// GitLabLoad writes GitLab's load_performance report in the format of k6's summary, for the deciding trial.
// https://docs.gitlab.com/ci/testing/load_performance_testing/
func GitLabLoad(w io.Writer, r Run) error {
	metrics := map[string]map[string]float64{}
	if t, ok := deciding(r); ok && t.Observation.Load != nil {
		l := t.Observation.Load
		ok := float64(l.Outcomes["ok"])
		metrics["checks"] = map[string]float64{"passes": ok, "fails": float64(l.Hits) - ok, "value": ok / float64(max(l.Hits, 1))}
		metrics["http_reqs"] = map[string]float64{"count": float64(l.Hits), "rate": l.Throughput}
		times := map[string]float64{}
		for key, q := range map[string]float64{"med": 0.5, "p(90)": 0.9, "p(95)": 0.95, "p(99)": 0.99, "max": 1} {
			if x, known := l.Quantile(q); known {
				times[key] = x.Time.Seconds() * 1e3
			}
		}
		metrics["http_req_duration"], metrics["http_req_waiting"] = times, times
	}
	return indented(w, map[string]any{"metrics": metrics, "root_group": map[string]any{"name": "", "checks": map[string]any{}}})
}
