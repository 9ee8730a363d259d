package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// rollingOut is a workload whose new Pods never come.
type rollingOut struct{ workload.Workload }

func (rollingOut) Apply(ctx context.Context, _ trial.Settings, _ bool) (bool, error) {
	<-ctx.Done()
	return false, ctx.Err()
}

// With --live, a rollout with too little memory harms users before there is any load: the trial ends then.
func TestAlarmWhilePodsStart(t *testing.T) {
	file := guessed(t)
	r := instruments{workload: &kube.Kube{}, runner: &runner.Runner{Workload: rollingOut{}, File: file},
		alarms: &alarms{onPods: []runner.Alarm{func(context.Context) error { return errors.New("live Pod web-1 restarted") }}}}
	_, err := r.runUnderAlarms(t.Context(), trial.Step{Scenario: file.Tuning.Probe})
	if err == nil || !strings.Contains(err.Error(), "because live Pod web-1 restarted") {
		t.Errorf("%v", err)
	}
}
