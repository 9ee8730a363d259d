package session

import (
	"context"
	"fmt"
	"strings"

	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/trial"
)

// mostAdviceSoaks limits how often a doubtful soak is repeated.
const mostAdviceSoaks = 3

// tryAdvice runs the soak once more if settings of the runtimes, such as a heap size, contradict the limits of result: with settings that
// fit. They are advised only if that soak passed.
func (r *run) tryAdvice(ctx context.Context, result *trial.Result) error {
	b := r.bed
	if b.Advise == nil {
		return nil
	}
	all := b.Advise(result.Settings)
	left := r.goal().Tuning.MaxTime - b.Goal.Fitted(r.contents.Trials).Scenario(b.Goal.Tuning.Confirm).Duration()
	for _, t := range r.contents.Trials {
		left -= t.Elapsed
	}
	switch {
	case len(all) == 0:
	case b.Follow == nil:
		withhold(all, result, "Tune without --live to test another value on a copy")
	case r.goal().FollowsCheck:
		withhold(all, result, "Run tune to test another value")
	case left < 0:
		withhold(all, result, "There was no time left to test another value: raise --max-time")
	default:
		soak := func(with *testbed.Testbed) error { return r.soakWith(ctx, all, with, result) }
		return b.Follow(ctx, result.Settings, soak)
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
func (r *run) soakWith(ctx context.Context, all []trial.RuntimeAdvice, b *testbed.Testbed, result *trial.Result) error {
	step := trial.Step{Purpose: trial.Confirm, Settings: result.Settings, Scenario: b.Goal.Tuning.Confirm, Fresh: true,
		Whole: true, Reason: "settings of the runtimes contradict these limits: a soak with " + advised(all)}
	for _, l := range b.Goal.Limits {
		if l.Resource == trial.Memory && b.Goal.FillsHeaps { // an advised heap must fit when it is full
			step.FullHeaps = append(step.FullHeaps, l.Container)
		}
	}
	step = b.Goal.Fitted(r.contents.Trials).Timed(step).HeldTo(result.Standard)
	verdict := trial.Verdict{Judgement: trial.Inconclusive, Why: "interrupted"}
	for n := 0; n < mostAdviceSoaks && verdict.Judgement == trial.Inconclusive && ctx.Err() == nil; n++ {
		t, err := r.runExtra(ctx, b, b.Goal, step)
		if err != nil {
			return fmt.Errorf("the soak with %s: %w", advised(all), err)
		}
		verdict = t.Verdict
	}
	r.Tell.Status(fmt.Sprintf("     a soak with %s: %s", advised(all), verdict.Judgement))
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
