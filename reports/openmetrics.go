package reports

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// OpenMetrics writes gauges in base units, for a push gateway, a textfile collector or a metrics report. Values that
// are unknown or not set have no sample.
func OpenMetrics(w io.Writer, r Run) error {
	m := metrics{workload: title(r)}
	kind := "plimsoll_search"
	if r.Check != nil {
		kind = "plimsoll_check"
	}
	m.family(kind+"_trials", "", "Trials run.")
	m.sample(kind+"_trials", float64(len(r.Trials)))
	m.family(kind+"_duration_seconds", "seconds", "Time of all trials together.")
	m.sample(kind+"_duration_seconds", r.elapsed().Seconds())
	m.family(kind+"_simulated", "", "1 if a model was measured, not a real service.")
	m.sample(kind+"_simulated", oneIf(r.Simulated))
	if r.Check != nil {
		m.check(r)
	} else {
		m.search(r)
	}
	if t, ok := deciding(r); ok {
		m.load(t)
	}
	return write(w, m.text.String()+"# EOF\n")
}

func (m *metrics) search(r Run) {
	result, ended := r.ended()
	m.family("plimsoll_search_verified", "", "1 if the recommended limits passed a soak on fresh replicas.")
	m.sample("plimsoll_search_verified", oneIf(result.Verified))
	if ended {
		m.family("plimsoll_search_outcome", "", "How the search ended.")
		m.sample("plimsoll_search_outcome", 1, "outcome", string(result.Outcome))
	}
	if found := launchOf(r); found != nil {
		m.family("plimsoll_launch_ready", "", "1 if the launch passed, and nothing keeps its Pods from running.")
		m.sample("plimsoll_launch_ready", oneIf(len(launchObstacles(r)) == 0))
	}
	m.answers(answersOf(r), "before", "Requests and limits before the search, the lowest limits that passed, and what is recommended.")
}

type metrics struct {
	text     strings.Builder
	workload string
}

func (m *metrics) family(name, unit, help string) {
	fmt.Fprintf(&m.text, "# TYPE %s gauge\n", name)
	if unit != "" {
		fmt.Fprintf(&m.text, "# UNIT %s %s\n", name, unit)
	}
	fmt.Fprintf(&m.text, "# HELP %s %s\n", name, help)
}

// sample takes labels as names and values in turn.
func (m *metrics) sample(name string, value float64, labels ...string) {
	fmt.Fprintf(&m.text, "%s{workload=%s", name, label(m.workload))
	for i := 0; i+1 < len(labels); i += 2 {
		if labels[i+1] == "" {
			continue // an empty label means no label
		}
		fmt.Fprintf(&m.text, ",%s=%s", labels[i], label(labels[i+1]))
	}
	fmt.Fprintf(&m.text, "} %s\n", strconv.FormatFloat(value, 'g', -1, 64))
}

// answers writes the settings. stage is the label of those that the run began with.
func (m *metrics) answers(all []Answer, stage, help string) {
	for _, resource := range []trial.Resource{trial.CPU, trial.Memory} {
		unit := map[trial.Resource]string{trial.CPU: "cores", trial.Memory: "bytes"}[resource]
		name := fmt.Sprintf("plimsoll_setting_%s_%s", resource, unit)
		m.family(name, unit, help)
		for _, a := range all {
			if a.Resource != resource {
				continue
			}
			for _, s := range []struct {
				stage string
				value *int64
			}{{stage, &a.Before}, {"need", a.Need}, {"recommended", a.Recommended}} {
				if s.value != nil && *s.value > 0 {
					m.sample(name, inBaseUnit(resource, *s.value), "container", a.Container, "setting", a.Setting, "stage", s.stage)
				}
			}
		}
	}
}

func (m *metrics) load(t trial.Trial) {
	l := t.Observation.Load
	if l == nil {
		return
	}
	number := strconv.Itoa(t.Number)
	m.family("plimsoll_trial_throughput_hits_per_second", "", "Requests ok per second in the trial that decided.")
	m.sample("plimsoll_trial_throughput_hits_per_second", l.Throughput, "trial", number)
	m.family("plimsoll_trial_response_seconds", "seconds", "Quantiles of response time in the trial that decided.")
	for _, q := range l.Response {
		m.sample("plimsoll_trial_response_seconds", q.Time.Seconds(), "trial", number, "quantile", strconv.FormatFloat(q.Q, 'g', -1, 64))
	}
}

// inBaseUnit is in cores or bytes.
func inBaseUnit(r trial.Resource, value int64) float64 {
	if r == trial.CPU {
		return scenarios.MilliCPU(value).Cores()
	}
	return float64(value)
}

func oneIf(set bool) float64 {
	if set {
		return 1
	}
	return 0
}

// label escapes as OpenMetrics requires.
func label(value string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(clean(value)) + `"`
}

func (m *metrics) check(r Run) {
	c := *r.Check
	m.family("plimsoll_check_verdict", "", "The answer: 1 for the one of pass, fail and inconclusive that holds.")
	for _, v := range []trial.Judgement{trial.Pass, trial.Fail, trial.Inconclusive} {
		m.sample("plimsoll_check_verdict", oneIf(c.Judgement == v), "verdict", string(v))
	}
	m.family("plimsoll_check_findings", "", "How many things of each rule were found.")
	for _, rule := range checkRules() {
		errors := lists.Count(c.Findings, func(f baseline.Finding) bool { return f.Rule == rule && f.Error })
		warnings := lists.Count(c.Findings, func(f baseline.Finding) bool { return f.Rule == rule && !f.Error })
		m.sample("plimsoll_check_findings", float64(errors), "rule", string(rule), "severity", "error")
		m.sample("plimsoll_check_findings", float64(warnings), "rule", string(rule), "severity", "warning")
	}
	m.family("plimsoll_check_margin_ratio", "ratio", "Measured over allowed, the worst of all judged trials: above 1 the SLO is missed.")
	for _, worst := range worstMargins(r.Trials) {
		m.sample("plimsoll_check_margin_ratio", *worst.Ratio, "slo", worst.Name, "container", worst.Container)
	}
	m.differences(c.Differences)
	m.answers(answersOf(r), "in_force", "Current requests and limits.")
}

func (m *metrics) differences(all []baseline.Difference) {
	if len(all) == 0 {
		return
	}
	for _, f := range []struct {
		name, unit, help string
		of               func(baseline.Difference) float64
	}{
		{"plimsoll_check_change_ratio", "ratio", "Change against the baseline: 0.1 is 10% more, or 10 points more if the figure is a ratio itself.",
			func(d baseline.Difference) float64 { return d.Change }},
		{"plimsoll_check_noise_ratio", "ratio", "How far the change may be from 0 by chance, in the same unit.",
			func(d baseline.Difference) float64 { return d.Noise }},
		{"plimsoll_check_regression", "", "1 if the change is for the worse and beyond the noise.",
			func(d baseline.Difference) float64 { return oneIf(d.Worse) }},
	} {
		m.family(f.name, f.unit, f.help)
		for _, d := range all {
			m.sample(f.name, f.of(d), "figure", d.Metric, "container", d.Container)
		}
	}
	m.family("plimsoll_check_baseline_trials", "", "Trials of the baseline that the change of a figure rests on.")
	for _, d := range all {
		m.sample("plimsoll_check_baseline_trials", float64(d.BeforeTrials), "figure", d.Metric, "container", d.Container)
	}
}

// worstMargins has, for each SLO, the largest ratio in the judged trials, in the order first seen.
func worstMargins(trials []trial.Trial) []trial.Margin {
	var all []trial.Margin
	at := map[string]int{}
	for _, t := range trials {
		if t.Verdict.Judgement == trial.Inconclusive {
			continue
		}
		for _, margin := range t.Verdict.Margins {
			if margin.Met == nil || margin.Ratio == nil {
				continue
			}
			key := strconv.Quote(margin.Name) + margin.Container
			i, seen := at[key]
			switch {
			case !seen:
				at[key], all = len(all), append(all, margin)
			case *margin.Ratio > *all[i].Ratio:
				all[i] = margin
			}
		}
	}
	return all
}

// checkRules are in order of severity.
func checkRules() []baseline.Rule {
	return []baseline.Rule{baseline.Failed, baseline.Regression, baseline.Growth, baseline.TooLarge}
}
