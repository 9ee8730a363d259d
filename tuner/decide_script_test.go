package tuner

import (
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/script"
	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/trial/metric"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// TestDecideScripts runs testdata/decide: one file for each behaviour.
//
//	search key=value …   begins a search with SLOs p99 < 50ms and errors < 0.1%; the answer is the first step
//	trial key=value …    what was seen of that step; the answer is the verdict and the next step. Without keys it also plays
//	                     the short trials that confirm
//	rest key=value …     plays trials up to the soak, or to the end: one line each, then the next step
//
// Containers need 300m (and use 240m) and 60Mi, unless "search" says "NAME.cpu=…" or "NAME.memory=…". With less CPU p99 is
// 120 ms and the container is throttled in 40% of periods; with less memory it is killed after a second. "trial" can say
// otherwise: p99, kill (after so many seconds), killed (a container), never-ready, doubt, growth (Mi an hour), live (Mi that a live Pod holds), usual (Mi that it usually does), and for a container NAME.throttled, NAME.used, NAME.held and NAME.shared (Mi),
// and for a cluster NAME.mapped and NAME.beside (Mi), the mapped files for which it pays and for which others do.
func TestDecideScripts(t *testing.T) {
	script.Run(t, "testdata/decide/*.txt", *update, func() script.Answer {
		var p play
		return func(command string, _ []string) (string, error) {
			words := strings.Fields(command)
			return p.answer(words[0], fieldsOf(words[1:]))
		}
	})
}

func fieldsOf(words []string) map[string]string {
	fields := map[string]string{}
	for _, w := range words {
		key, value, _ := strings.Cut(w, "=")
		fields[key] = value
	}
	return fields
}

// play is one search of a script.
type play struct {
	goal   trial.Goal
	need   map[string]int64 // of "app.cpu" in millicores, "app.memory" in MiB
	trials []trial.Trial
	step   trial.Step
}

func (p *play) answer(command string, fields map[string]string) (string, error) {
	switch {
	case command == "search":
		return p.search(fields)
	case p.step.Result != nil:
		return "", fmt.Errorf("the search has ended: %s", p.step.Result.Why)
	case command == "trial":
		line, err := p.trial(fields)
		for err == nil && p.step.Result == nil && onTop(p.step) && len(fields) == 0 {
			name := fmt.Sprintf("%s %s", p.step.Purpose, p.step.Scenario)
			var more string
			more, err = p.trial(nil)
			line += "\nthen " + name + ": " + strings.SplitN(more, ":", 2)[0]
		}
		return line + "\n" + stepText(p.step), err
	case command == "rest":
		return p.rest(fields)
	}
	return "", fmt.Errorf("no such command")
}

func (p *play) rest(fields map[string]string) (string, error) {
	text := ""
	for p.step.Result == nil && (text == "" || p.step.Purpose != trial.Confirm) {
		what := string(p.step.Purpose)
		if c := p.step.Change; c != nil {
			what += " " + c.Limit.String() + " " + c.Resource.Text(c.To)
		}
		line, err := p.trial(fields)
		if err != nil {
			return "", err
		}
		text += fmt.Sprintf("%2d %s: %s\n", len(p.trials), what, strings.SplitN(line, ":", 2)[0])
	}
	return text + stepText(p.step), nil
}

func (p *play) trial(fields map[string]string) (string, error) {
	o, err := p.observation(fields)
	if err != nil {
		return "", err
	}
	tr := trial.Trial{Number: len(p.trials) + 1, Step: p.step, Observation: o, Verdict: trial.Judge(p.goal, p.step, o), Elapsed: o.Planned + time.Second}
	p.trials = append(p.trials, tr)
	p.step = Decide(p.goal, p.trials)
	v := tr.Verdict
	text := strings.TrimSpace(string(v.Judgement) + " " + string(v.Mode))
	if v.Culprit != nil {
		text += ", culprit " + v.Culprit.String()
	}
	return text + ": " + v.Why, nil
}

func (p *play) search(fields map[string]string) (string, error) {
	f := scenarios.File{
		Workload: scenarios.Workload{Replicas: 1},
		SLOs: []scenarios.SLO{{Metric: metric.ResponseTime, Quantile: 0.99, Strict: true, Time: 50 * time.Millisecond, Text: "p99 < 50ms"},
			{Metric: metric.ErrorRatio, Strict: true, Value: 0.001, Text: "errors < 0.1%"}},
		Scenarios: []scenarios.Scenario{playScenario("probe", 12*time.Second), playScenario("soak", 2*time.Minute)},
		Tuning: scenarios.Tuning{Start: scenarios.Ample, CPU: true, Memory: true, QoS: scenarios.Burstable, MaxTrials: 24, MaxTime: 30 * time.Minute,
			Headroom: scenarios.Headroom{CPU: 0.2, Memory: 0.2}, Probe: "probe", Confirm: "soak"},
	}
	*p = play{need: map[string]int64{}}
	containers, ok := fields["containers"]
	if !ok {
		containers = "app"
	}
	delete(fields, "containers")
	for _, name := range strings.Split(containers, ",") {
		f.Workload.Containers = append(f.Workload.Containers, scenarios.Container{Name: name, Tune: true,
			Bounds: scenarios.Bounds{CPUMin: 20, CPUMax: 4000, MemoryMin: 16 << 20, MemoryMax: 1 << 30}})
		p.need[name+".cpu"], p.need[name+".memory"] = 300, 60
	}
	var earlier *trial.Result
	for key, value := range fields {
		n, _ := strconv.Atoi(value)
		switch key {
		case "qos":
			f.Tuning.QoS = scenarios.QoS(value)
		case "cpu_request":
			f.Tuning.CPURequest = scenarios.CPURequest(value)
		case "request":
			f.Workload.Containers[0].Resources.CPURequest = scenarios.MilliCPU(n)
		case "limit":
			f.Workload.Containers[0].Resources.CPULimit = scenarios.MilliCPU(n)
		case "peak":
			f.Scenarios = append(f.Scenarios, scenarios.Scenario{Name: "peak", Stages: []scenarios.Stage{{From: float64(n), To: float64(n), For: time.Minute}}})
		case "soak":
			f.Scenarios[1], f.Tuning.MaxTime = playScenario("soak", time.Duration(n)*time.Minute), 2*time.Hour
		case "start":
			f.Tuning.Start = scenarios.Start(value)
		case "trials":
			f.Tuning.MaxTrials = n
		case "only":
			f.Tuning.CPU, f.Tuning.Memory = value == "cpu", value == "memory"
		case "earlier":
			earlier = &trial.Result{Settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 240, CPULimit: 380, MemoryRequest: 60 << 20, MemoryLimit: 76 << 20}}},
				Evidence: []trial.Evidence{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}, Need: 315, Recommended: 380, Below: &trial.Below{Value: 286}},
					{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Need: 63 << 20, Recommended: 76 << 20, Below: &trial.Below{Value: 57 << 20}}}}
		default:
			if _, ok := p.need[key]; !ok {
				return "", fmt.Errorf("unknown key %q", key)
			}
			p.need[key] = int64(n)
		}
	}
	p.goal = trial.NewGoal(f)
	p.goal.Earlier, p.goal.Shaped = earlier, false // internal/workload/sim has the tests of bursts
	p.step = Decide(p.goal, nil)
	return stepText(p.step), nil
}

func playScenario(name string, length time.Duration) scenarios.Scenario {
	return scenarios.Scenario{Name: name, Warmup: 2 * time.Second, Stages: []scenarios.Stage{{From: 200, To: 200, For: length}}}
}

// observation is a trial of the current step.
func (p *play) observation(fields map[string]string) (o trial.Observation, err error) {
	length := p.goal.Scenario(p.step.Scenario).Duration()
	o = trial.Observation{Start: time.Unix(0, 0), Window: length - 2*time.Second, Warmup: 2 * time.Second, Planned: length, Complete: true, Fresh: p.step.Fresh}
	p99 := 20.0
	for _, c := range p.step.Settings {
		u := p.use(c, o.Window, fields)
		if need := p.need[c.Container+".memory"] << 20; c.MemoryLimit > 0 && int64(c.MemoryLimit) < need {
			o.Kills = append(o.Kills, trial.Kill{Kind: trial.OOMKill, Container: c.Container, At: time.Second, ExitCode: new(137)})
			u.OOMKills, u.Restarts = new(int64(1)), 1
		}
		if c.CPULimit > 0 && int64(c.CPULimit) < p.need[c.Container+".cpu"] {
			p99 = 120
		}
		o.Containers = append(o.Containers, u)
	}
	for key, value := range fields {
		x, _ := strconv.ParseFloat(value, 64)
		switch key {
		case "p99":
			p99 = x
		case "kill":
			o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: "app", At: time.Duration(x) * time.Second, ExitCode: new(137)}}
			o.Containers[0].OOMKills, o.Containers[0].Restarts = new(int64(1)), 1
		case "killed":
			o.Kills = []trial.Kill{{Kind: trial.OOMKill, Container: value, At: time.Second, ExitCode: new(137)}}
		case "never-ready":
			o.NeverReady = true
		case "doubt":
			o.Invalid = []trial.Doubt{{Kind: trial.DoubtKind(value), Text: strings.ReplaceAll(value, "_", " ")}}
		case "live", "usual":
			o.Live = []trial.LiveUse{{Limit: trial.Limit{Container: "app", Resource: trial.Memory}, Kind: trial.LiveHeld, Amount: int64(x) << 20, Source: "live Pod web-1"}}
			if key == "usual" {
				o.Live[0].Kind = trial.LiveUsage
			}
		case "growth":
			o.Seconds = growing(o, x)
		default:
			if _, _, ok := strings.Cut(key, "."); !ok {
				return o, fmt.Errorf("unknown key %q", key)
			}
		}
	}
	if !o.NeverReady {
		o.Load = playLoad(p99, o.Window)
	}
	return o, nil
}

// growing has the memory of the first container rise by so many Mi an hour, up to its working set.
func growing(o trial.Observation, perHour float64) (seconds []trial.Second) {
	for at := time.Second; at <= o.Planned; at += time.Second {
		memory := *o.Containers[0].WorkingSet - scenarios.Bytes(perHour*(o.Planned-at).Hours()*float64(scenarios.MiB))
		seconds = append(seconds, trial.Second{At: at, Warmup: at <= o.Warmup, Containers: []trial.ContainerSecond{{Memory: &memory}}})
	}
	return seconds
}

// use is what a container used: 80% of the CPU and 95% of the memory that it needs.
func (p *play) use(c trial.ContainerSettings, window time.Duration, fields map[string]string) trial.ContainerUse {
	need := float64(p.need[c.Container+".cpu"])
	seen := map[string]float64{"used": 0.8 * need, "held": 0.95 * float64(p.need[c.Container+".memory"]), "throttled": 0, "mapped": 0, "beside": 0, "anon": 0, "shared": 0}
	if c.CPULimit > 0 && float64(c.CPULimit) < need {
		seen["throttled"] = 0.4
	}
	for key := range seen {
		if x, err := strconv.ParseFloat(fields[c.Container+"."+key], 64); err == nil {
			seen[key] = x
		}
	}
	u := trial.ContainerUse{Container: c.Container, CPULimit: c.CPULimit, MemoryLimit: c.MemoryLimit, OOMKills: new(int64(0)), Refaults: new(int64(0)),
		CPU: new(seen["used"] / 1000), WorkingSet: new(scenarios.Bytes(seen["held"] * float64(scenarios.MiB)))}
	if seen["mapped"] > 0 {
		u.Source, u.MappedFile = "reader", new(scenarios.Bytes(seen["mapped"]*float64(scenarios.MiB)))
	}
	if seen["beside"] > 0 {
		u.Source, u.MappedFile, u.MappedBeside = "a sidecar", new(scenarios.Bytes), new(scenarios.Bytes(seen["beside"]*float64(scenarios.MiB)))
	}
	u.Shared = new(scenarios.Bytes(seen["shared"] * float64(scenarios.MiB)))
	if seen["anon"] > 0 {
		u.AnonPeak, u.MappedFile = new(scenarios.Bytes(seen["anon"]*float64(scenarios.MiB))), new(scenarios.Bytes)
	}
	if c.CPULimit > 0 {
		u.CPU = new(min(*u.CPU, c.CPULimit.Cores()))
		periods := int64(window / (100 * time.Millisecond))
		u.Periods, u.ThrottledPeriods, u.StartupThrottled = &periods, new(int64(seen["throttled"]*float64(periods))), new(seen["throttled"])
	}
	return u
}

func playLoad(p99 float64, window time.Duration) *trial.Load {
	hits := int64(200 * window.Seconds())
	l := &trial.Load{Offered: 200, Achieved: 200, Throughput: 200, Hits: hits, Outcomes: map[string]int64{"ok": hits}}
	for _, q := range []float64{0.5, 0.9, 0.95, 0.99, 0.999} {
		l.Response = append(l.Response, trial.Quantile{Q: q, Time: time.Duration(p99 * q / 0.99 * float64(time.Millisecond))})
	}
	return l
}

// stepText is a step as a script shows it.
func stepText(s trial.Step) string {
	settings := s.Settings
	text := fmt.Sprintf("%s %s", s.Purpose, s.Scenario)
	if s.Result != nil {
		settings = s.Result.Settings
		text = fmt.Sprintf("end %s, confirmed %v", s.Result.Outcome, s.Result.Verified)
	}
	for _, c := range settings {
		text += fmt.Sprintf("\n  %s cpu %s/%s memory %s/%s", c.Container, trial.CPU.Text(int64(c.CPURequest)), trial.CPU.Text(int64(c.CPULimit)),
			trial.Memory.Text(int64(c.MemoryRequest)), trial.Memory.Text(int64(c.MemoryLimit)))
	}
	text += "\n  " + s.Reason
	if s.Result != nil {
		for _, e := range s.Result.Evidence {
			text += fmt.Sprintf("\n  %s: %s", e.Limit, e.LimitReason)
			if e.Warm != nil {
				text += "\n    request " + e.RequestReason
			}
		}
		for _, w := range s.Result.Warnings {
			text += "\n  warning: " + w
		}
	}
	return text
}
