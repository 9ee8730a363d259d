package operator

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

// What starts a run, besides a person.
const (
	bySchedule = "Schedule"
	byImage    = "NewImage"
	byGate     = "Gate"
)

// nextRun is zero without a schedule.
func nextRun(s api.TestSpec, after time.Time) (next metav1.Time, err error) {
	if s.Schedule == "" {
		return next, nil
	}
	zone, err := time.LoadLocation(s.TimeZone)
	if err != nil {
		return next, fmt.Errorf("spec.timeZone: %q given; write it like Europe/Berlin", s.TimeZone)
	}
	if strings.Contains(s.Schedule, "TZ") || strings.Contains(s.Schedule, "@every") {
		return next, fmt.Errorf("spec.schedule: %q given; write it like \"0 4 * * *\", and the zone in spec.timeZone", s.Schedule)
	}
	schedule, err := cron.ParseStandard(s.Schedule)
	if err != nil {
		return next, fmt.Errorf("spec.schedule: %w; write it like \"0 4 * * *\"", err)
	}
	if next.Time = schedule.Next(after.In(zone)); next.IsZero() {
		return next, fmt.Errorf("spec.schedule: %q names a day that never comes", s.Schedule)
	}
	return next, nil
}

// trigger creates the runs that are due, and notes them in the status. Their names follow from the status before, so one that was
// created is not created again if the note is lost. Times that were missed make one run.
func (o *operator) trigger(ctx context.Context, test *api.LoadTest, runs []api.LoadTestRun, deployed api.Deployed, valid bool, now time.Time) error {
	s, start := &test.Status, func(trigger string, cause ...any) error {
		if waits(runs, trigger) { // it will test the workload as it is then
			return nil
		}
		return client.IgnoreAlreadyExists(o.Create(ctx, newRun(test, trigger, cause...)))
	}
	if len(s.Conditions) == 0 { // seen for the first time
		s.NextRun, _ = nextRun(test.Spec, test.CreationTimestamp.Time)
	}
	if test.Spec.Schedule != "" && !s.NextRun.IsZero() && !s.NextRun.After(now) {
		if err := start(bySchedule, s.NextRun.Unix()); err != nil {
			return err
		}
	}
	s.NextRun, _ = nextRun(test.Spec, now) // inspect has shown the mistake
	if test.Spec.OnNewImage && valid && deployed.RolledOut && !slices.Equal(s.Images, deployed.Images) {
		if err := start(byImage, s.ImagesSeen, deployed.Images); err != nil {
			return err
		}
		s.Images, s.ImagesSeen = deployed.Images, s.ImagesSeen+1
	}
	return nil
}

// waits is true if a run of this trigger has not started yet.
func waits(runs []api.LoadTestRun, trigger string) bool {
	return slices.ContainsFunc(runs, func(r api.LoadTestRun) bool {
		return r.Spec.Trigger == trigger && cmp.Or(r.Status.Phase, api.Queued) == api.Queued
	})
}

// newRun has the same name for the same cause.
func newRun(test *api.LoadTest, trigger string, cause ...any) *api.LoadTestRun {
	return &api.LoadTestRun{
		ObjectMeta: metav1.ObjectMeta{Namespace: test.Namespace, Name: childName(test.Name, api.Hash(test.UID, trigger, cause)),
			OwnerReferences: []metav1.OwnerReference{ownerReference(test, "LoadTest")}},
		Spec: api.RunSpec{LoadTest: test.Name, Trigger: trigger},
	}
}

// childName is short enough for a Job and its Pods.
func childName(parent, hash string) string {
	return strings.TrimRight(parent[:min(len(parent), 46)], "-.") + "-" + hash
}
