package cluster

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/trial"
)

func TestEvictionsCostTimeAndNoTrial(t *testing.T) {
	goal, harm := trial.NewGoal(guessed(t)), errors.New("live Pod web-2 restarted")
	for _, c := range []struct {
		name             string
		evictions, tries int
		budget           time.Duration
		paused           error
		doubted          bool
	}{
		{"none", 0, 1, time.Hour, nil, false},
		{"three", 3, 4, time.Hour, nil, false},
		{"every time", 99, mostEvictions, 9 * time.Hour, nil, true},
		{"no time left", 1, 1, 10 * time.Minute, nil, true},
		{"harm during the pause", 1, 1, time.Hour, harm, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			e := evictions{goal, time.Now().Add(c.budget), func(context.Context) error { return c.paused }, func(string) {}}
			soak, tries := trial.Step{Scenario: goal.Tuning.Confirm, Settle: &trial.Settle{Most: c.budget}}, 0
			o, err := e.outlast(t.Context(), soak, func(_ context.Context, step trial.Step) (trial.Observation, error) {
				if step.Settle.Most > time.Until(e.budgetEnds) {
					t.Errorf("%s: a soak of %v would outlast the budget", c.name, step.Settle.Most)
				}
				time.Sleep(10 * time.Minute)
				if tries++; tries <= c.evictions {
					return trial.Observation{}, fmt.Errorf("load: %w", kubernetes.Evicted{Who: "the load Pod"})
				}
				return trial.Observation{Complete: true}, nil
			})
			if tries != c.tries || !errors.Is(err, c.paused) || o.Has(trial.NodeDisturbed) != c.doubted {
				t.Errorf("%s: %d tries, doubts %v, %v", c.name, tries, o.Invalid, err)
			}
			if want := time.Duration(c.evictions) * 10 * time.Minute; o.Complete && o.LostToEvictions != want {
				t.Errorf("%s: lost %v, want %v", c.name, o.LostToEvictions, want)
			}
		})
	}
}

func TestTheTrialWithAutoscalersIsRepeatedAfterAnEviction(t *testing.T) {
	for evictions, want := range map[int]int{0: 1, 1: 2, 99: mostCoexistences} {
		tries, pauses := 0, 0
		_, err := repeatEvicted(func() (_ autoscaling.Trajectory, err error) {
			if tries++; tries <= evictions {
				err = fmt.Errorf("load: %w", kubernetes.Evicted{Who: "the load Pod"})
			}
			return autoscaling.Trajectory{}, err
		}, func() error { pauses++; return nil }, func(string) {})
		if tries != want || pauses != want-1 || (err != nil) != (evictions == 99) {
			t.Errorf("%d evictions: %d tries, %d pauses, %v", evictions, tries, pauses, err)
		}
	}
}

func TestAPauseKeepsTheBudgetAndTheAlarms(t *testing.T) {
	harm := errors.New("live Pod web-2 restarted")
	for _, c := range []struct {
		budget, took time.Duration
		alarm, want  error
	}{
		{time.Hour, time.Minute, nil, nil},
		{time.Second, time.Second, nil, nil},
		{time.Hour, 0, harm, harm},
		{time.Hour, 0, kubernetes.Evicted{Who: "web-2"}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			b := tested{evictions: evictions{budgetEnds: began.Add(c.budget), awaitLive: func(context.Context) error { return nil }}}
			b.alarms = &alarms{onPods: []runner.Alarm{func(context.Context) error { return c.alarm }}}
			if err := b.Pause(t.Context(), time.Minute); !errors.Is(err, c.want) || time.Since(began) != c.took {
				t.Errorf("%+v: %v after %v", c, err, time.Since(began))
			}
		})
	}
}
