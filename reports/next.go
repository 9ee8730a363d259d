package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// nextSteps say what to do with a result.
func nextSteps(r Run) []document.Step {
	last, _ := lastOf(r.Trials)
	switch {
	case afterLack(r) != nil:
		return afterLack(r)
	case trialsTone(r) == document.Doubt && last.OnBusyMachine():
		if r.File.Workload.Kind == scenarios.Kubernetes {
			return advice("run it again when the node is quiet, or test a copy on another node with --node-selector")
		}
		return advice("stop the other work on this machine, or use another machine, and run it again")
	case trialsTone(r) == document.Good && assumed(r) != "":
		return advice("run it again with --" + strings.Join(r.File.Traffic.Assumed, " and --") + ", to test your real traffic")
	case r.work().next(r) != nil:
		return r.work().next(r)
	case r.Check != nil:
		return afterCheck(r)
	case r.Capacity != nil:
		return afterCapacity(r)
	}
	return afterSearch(r)
}

func advice(text string) []document.Step { return []document.Step{{Text: text}} }

func command(line, does string) []document.Step { return []document.Step{{Command: line, Text: does}} }

const keepValues = "keep your present values, and "

// afterSearch is for tune and envelope.
func afterSearch(r Run) []document.Step {
	switch result, ended := r.ended(); {
	case result.Breaks():
		return advice(keepValues + "resolve the conflict above first")
	case result.ByError && !result.Verified:
		return append(advice("correct the cause above"), r.Saved.resume("", "")...)
	case together(r) == trial.Fail:
		return advice(keepValues + "correct the autoscalers first: the report has their findings")
	case together(r) != trial.Pass, !ended, r.Envelope != nil && !r.Envelope.Ended && !result.Verified, result.Outcome == trial.Interrupted && !result.Verified:
		return r.Saved.resume("", "")
	case result.Verified && r.Simulated:
		return nil
	case result.Verified && r.inEngine():
		return append(beforeUse(r), useFromEngine(r)...)
	case result.Verified:
		return append(beforeUse(r), use(r))
	case result.Outcome == trial.BudgetSpent:
		doubled := fmt.Sprintf(" --max-time %v --max-trials %d", 2*r.Goal.Tuning.MaxTime, 2*r.Goal.Tuning.MaxTrials)
		return r.Saved.resume(doubled, " and a larger --max-time or --max-trials")
	case result.Outcome == trial.Infeasible:
		return advice("raise tuning.bounds in the scenario file, or give each Pod less load, and run it again")
	case result.Outcome == trial.Unexplained:
		return advice("more CPU or memory will not help: find the bottleneck in the service or its dependencies")
	case result.Leak != nil:
		return advice(keepValues + "fix the leak")
	case len(result.Unsettled) > 0 || result.LeakTest.Doubt() != "":
		return advice(keepValues + "look for a leak or run a longer soak")
	}
	return advice(keepValues + "run it again when the cause above is gone")
}

// beforeUse is what has to be done before confirmed values are used.
func beforeUse(r Run) (all []document.Step) {
	result, _ := r.ended()
	if slices.ContainsFunc(confirmingSoak(r).Verdict.Growth, func(g trial.Growth) bool { return g.Trend == trial.Grows }) {
		all = advice("find out why it grows")
	}
	if r.Envelope != nil && drifted(*r.Envelope) {
		all = append(all, advice("run it again when the machine and the dependencies are quiet")...)
	}
	for _, a := range result.Advice {
		all = append(all, advice(fmt.Sprintf("change %s of %s as in the table: %s", a.Setting, a.Container, a.Why))...)
	}
	return all
}

func use(r Run) document.Step {
	if r.Goal.Release != nil {
		return writeBack(r)
	}
	step := document.Step{Command: r.Saved.report("patch"), Text: "prints these values for your manifest"}
	if r.File.Workload.Kind == scenarios.Kubernetes {
		step = document.Step{Command: r.Saved.line("apply") + cmp.Or(r.Saved.Cluster, whereFlags(r)), Text: "rolls these values out"}
	}
	if len(caveats(r)) > 0 {
		step.Text += ", if you accept that risk"
	} else if r.File.Workload.Kind == scenarios.Kubernetes {
		step.Text += "; --to FOLDER edits Git instead"
	}
	return step
}

// Saved says how the commands that a result suggests find its run. The zero value is the latest run in the default directory.
type Saved struct {
	// Folder is that of the run, or one of its files; empty: it is the latest in Directory, which is empty for the default.
	Folder, Directory string
	// Cluster has the flags that reach its cluster, each after a space; empty: the namespace and the context that the run has.
	Cluster string
	// Typed is the command of the run, and Resume is the one that finishes its search. Both may be empty.
	Typed, Resume string
}

func (s Saved) line(command string) string {
	if s.Folder != "" {
		return "plimsoll " + command + " " + shell.Word(s.Folder)
	}
	return "plimsoll " + command + shell.Flag("report-dir", s.Directory).String()
}

func (s Saved) report(format string) string { return s.line("report") + " -o " + format }

// resume adds flags, which override earlier ones. If the command is not known, it names them in words.
func (s Saved) resume(flags, inWords string) []document.Step {
	if s.Resume == "" {
		return advice(keepValues + "run the same command with --resume" + inWords)
	}
	return command(s.Resume+flags, "finishes the search; keep your present values until then")
}

// tune says why a search should follow, and what it does.
func (r Run) tune(why, does string) []document.Step {
	if r.TuneCommand == "" {
		return advice(why + `. "plimsoll tune" ` + does)
	}
	return command(r.TuneCommand, does+", because "+why)
}

func afterCheck(r Run) []document.Step {
	c := r.Check
	found := func(rule baseline.Rule) bool {
		return slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool {
			return f.Rule == rule && !f.Shared && (f.Error || rule != baseline.Regression)
		})
	}
	switch {
	case changeOf(r).Diff != "":
		return []document.Step{writeBackStep(r, "writes the values with which this version has passed")}
	case c.FailsBy(baseline.WeakerTest):
		return advice("undo that in the scenario file, or have a maintainer accept the weaker test")
	case c.FailsBy(baseline.Growth):
		return advice("fix the leak, because no limit does; " +
			"if it is a cache whose entries live for over ten minutes, set check.accepted_growth")
	case c.Filling && c.Judgement != trial.Fail:
		return advice("look for a memory leak, or watch the memory for longer")
	case c.Judgement == trial.Inconclusive:
		return advice("run it again when the cause above is gone")
	case r.Next != nil:
		return command(r.Next.Command, fmt.Sprintf("finds requests and limits in about %.0f min or more", max(1, r.Next.Time.Minutes())))
	case c.Judgement == trial.Pass && c.SharesFailure():
		return advice("find out why both versions fail")
	case found(baseline.Failed) && !blamesALimit(r):
		return advice("find out why it failed before you ship this version")
	case found(baseline.Failed):
		return r.tune("this version must not be shipped with these limits", "looks for limits that hold")
	case isTooSmall(r):
		return r.tune("this version must not be shipped with these values", "looks for values that fit")
	case found(baseline.Regression) && c.Change != nil:
		return advice("find out what made this version worse")
	case found(baseline.Regression):
		return advice("find out what made this version worse. If that is intended, make this run the new baseline")
	case found(baseline.Growth):
		return advice("find out why it grows before you ship this version")
	case c.Judgement == trial.Pass && slices.ContainsFunc(r.scenarioTrials(), r.exceedsRequest):
		return r.tune("usage above a request is a risk on a full node", "raises the requests")
	case c.Judgement == trial.Pass && hadLittleData(r):
	case slices.ContainsFunc(c.Findings, func(f baseline.Finding) bool { return f.Rule == baseline.TooLarge && !f.OnlyLimit }):
		return r.tune("usage is under half of the CPU or memory request", "lowers the requests")
	case found(baseline.TooLarge) && c.Judgement == trial.Fail:
		return advice("lower the limit, or leave out --fail-on too-large")
	}
	return advice("keep these requests and limits")
}

// exceedsRequest takes the warm service in a soak, because tune too leaves starts and short peaks to the node's spare CPU.
func (r Run) exceedsRequest(t trial.Trial) bool {
	return t.Step.Soak() && passed(t) && slices.ContainsFunc(t.Observation.Containers, func(c trial.ContainerUse) bool {
		s, _ := t.Step.Settings.Of(c.Container)
		warm := trial.WarmUseOf(r.Goal, t, c.Container, 0)
		return warm != nil && !t.StillWarmsUp(c.Container) &&
			policy.ExceedsRequest(r.Goal, s.CPURequest, warm.Mean) ||
			s.MemoryRequest > 0 && c.WorkingSet != nil && *c.WorkingSet > s.MemoryRequest
	})
}

func afterCapacity(r Run) []document.Step {
	switch k := r.Autoscalers(); {
	case r.Capacity.Judgement == trial.Fail:
		return advice("relax the SLO, or let \"plimsoll tune\" look for limits that hold")
	case r.Capacity.Judgement != trial.Pass:
		return advice("run it again when the cause above is gone")
	case k == nil:
	case k.OnCPU != nil:
		return command(r.Saved.report("hpa"), "prints that HPA; -o keda prints a ScaledObject")
	case k.OnHits != nil:
		return command(r.Saved.report("hpa-hits"), "prints that HPA")
	case k.OnQuery != nil:
		return command(r.Saved.report("keda"), "prints that ScaledObject")
	}
	return nil
}
