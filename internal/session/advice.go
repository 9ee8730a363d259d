package session

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// mostAdviceSoaks limits how often a doubtful soak is repeated.
const mostAdviceSoaks = 3

// tryAdvice runs the soak once more if settings of the runtimes, such as a heap size, contradict the limits of result: with settings that
// fit. They are advised only if that soak passed.
func (r *run) tryAdvice(ctx context.Context, result *trial.Result) error {
	b := r.bed
	if b.advise == nil || !result.Verified {
		return nil
	}
	all := b.advise(result.Settings)
	left := r.contents.Header.Goal.Tuning.MaxTime - b.goal.Fitted(r.contents.Trials).Scenario(b.goal.Tuning.Confirm).Duration()
	for _, t := range r.contents.Trials {
		left -= t.Elapsed
	}
	switch {
	case len(all) == 0:
	case b.follow == nil:
		withhold(all, result, "Tune without --live to test another value on a copy")
	case left < 0:
		withhold(all, result, "There was no time left to test another value: raise --max-time")
	default:
		return b.follow(ctx, result.Settings, func(with *testbed) error { return r.soakWith(ctx, all, with, result) })
	}
	return nil
}

// withhold warns of each setting, and advises no value.
func withhold(all []trial.RuntimeAdvice, result *trial.Result, why string) {
	for _, a := range all {
		result.Warnings = append(result.Warnings, fmt.Sprintf("%s of %s: %s. %s", a.Setting, a.Container, a.Why, why))
	}
}

// soakWith adds the advice to result if b, which follows it, passes the soak. An error, such as an alarm or a deploy, ends the run.
func (r *run) soakWith(ctx context.Context, all []trial.RuntimeAdvice, b *testbed, result *trial.Result) error {
	step := trial.Step{Purpose: trial.Confirm, Settings: result.Settings, Scenario: b.goal.Tuning.Confirm, Fresh: true, Whole: true,
		Reason: "settings of the runtimes contradict these limits: a soak with " + advised(all)}
	for _, l := range b.goal.Limits {
		if l.Resource == trial.Memory && b.goal.FillsHeaps { // an advised heap must fit when it is full
			step.FullHeaps = append(step.FullHeaps, l.Container)
		}
	}
	step = b.goal.Fitted(r.contents.Trials).Timed(step).HeldTo(result.Standard)
	verdict := trial.Verdict{Judgement: trial.Inconclusive, Why: "interrupted"}
	for n := 0; n < mostAdviceSoaks && verdict.Judgement == trial.Inconclusive && ctx.Err() == nil; n++ {
		t, err := trial.RunTrial(ctx, b.goal, step, len(r.contents.Trials)+len(r.contents.Extra)+1, b.runner, b.clock)
		if err == nil {
			err = r.record(event.TrialEnded{Trial: t, Extra: true})
		}
		if err != nil {
			return fmt.Errorf("the soak with %s: %w", advised(all), err)
		}
		verdict = t.Verdict
	}
	r.tell.Status(fmt.Sprintf("     a soak with %s: %s", advised(all), verdict.Judgement))
	switch verdict.Judgement {
	case trial.Pass:
		result.Advice = all
	case trial.Fail:
		withhold(all, result, fmt.Sprintf("A soak with %s failed (%s). Choose a value yourself, and tune again", advised(all), verdict.Why))
	default:
		withhold(all, result, "Another value could not be tested: "+verdict.Why+". Tune again")
	}
	return nil
}

// advised is like "GOMEMLIMIT 90MiB and -XX:MaxRAMPercentage=75".
func advised(all []trial.RuntimeAdvice) string {
	var parts []string
	for _, a := range all {
		switch {
		case a.Suggest == "":
			parts = append(parts, "no "+a.Setting)
		case strings.HasPrefix(a.Suggest, "-"): // another option
			parts = append(parts, a.Suggest)
		default:
			parts = append(parts, a.Setting+" "+a.Suggest)
		}
	}
	return strings.Join(parts, " and ")
}

// followed returns the file of a local workload with all advice followed.
func (s *session) followed(file scenarios.File, settings trial.Settings) (scenarios.File, []trial.RuntimeAdvice) {
	var all []trial.RuntimeAdvice
	file.Workload.Containers = slices.Clone(file.Workload.Containers)
	for i := range file.Workload.Containers {
		c := &file.Workload.Containers[i]
		limits, found := settings.Of(c.Name)
		advice := runtimes.Advise(limits, c.Runtime, c.Command)
		if !found || len(advice) == 0 {
			continue
		}
		all = append(all, advice...)
		var env map[string]string
		env, c.Command = runtimes.Follow(advice, s.runtimeOptions(*c), c.Command)
		c.Env = slices.Clone(c.Env)
		for name, text := range env {
			value := scenarios.NewSecret(text)
			i := slices.IndexFunc(c.Env, func(v scenarios.Variable) bool { return v.Name == name })
			if i < 0 {
				c.Env = append(c.Env, scenarios.Variable{Name: name, Value: value})
			} else {
				c.Env[i].Value = value
			}
		}
	}
	return file, all
}

// runtimeOptions has the whole variables of which Runtime has only the sizes.
func (s *session) runtimeOptions(c scenarios.Container) map[string]string {
	options := map[string]string{}
	for name := range c.Runtime {
		options[name], _ = s.LookupEnv(name)
		for _, v := range c.Env {
			if v.Name == name {
				options[name] = v.Value.Reveal()
			}
		}
	}
	return options
}
