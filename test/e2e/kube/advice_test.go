package kube

import (
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// A GOMEMLIMIT that fits the new limit is advised after a Pod of the copy has run with it.
func TestRuntimeAdviceIsTestedOnTheCopy(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", strings.Replace(workloadOf("Deployment", ""), "name: app,", "name: app, env: [{name: GOMEMLIMIT, value: 2GiB}],", 1)+withService)
	args := s.swiftly(t)
	s.write(t, file{Trials: 10, Rate: 60, Start: "ample", For: 5 * time.Second, SLOs: "[p90 < 4s]", Time: 10 * time.Minute,
		Tuning: "limits: [memory], bounds: {cpu: {min: 50m, max: 1}, memory: {min: 60Mi, max: 64Mi}}"})
	before, ranWith := s.snapshot(t), s.watchEnvironment(t)
	code, printed := s.run(t, append([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes"}, args...)...)
	t.Logf("it printed:\n%s", printed)
	s.unchanged(t, before, printed)
	r := s.report(t, printed)
	if !r.Result.Verified && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if a := r.Result.Advice; code != 0 || len(a) != 1 || a[0].Suggest != "54MiB" { // 90% of the lower bound
		t.Errorf("code %d, advice %+v", code, a)
	}
	if seen := ranWith(); !seen["GOMEMLIMIT=54MiB"] {
		t.Errorf("Pods ran only with %v", seen)
	}
}

// watchEnvironment collects the variables of running Pods, as NAME=value, until end is called.
func (s site) watchEnvironment(t *testing.T) (end func() map[string]bool) {
	t.Helper()
	w, err := s.Clients.CoreV1().Pods(s.ns).Watch(t.Context(), fromCache)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan map[string]bool, 1)
	go func() {
		seen := map[string]bool{}
		for event := range w.ResultChan() {
			if pod, ok := event.Object.(*core.Pod); ok && pod.Status.Phase == core.PodRunning {
				for _, v := range pod.Spec.Containers[0].Env {
					seen[v.Name+"="+v.Value] = true
				}
			}
		}
		done <- seen
	}()
	return func() map[string]bool {
		w.Stop()
		return <-done
	}
}
