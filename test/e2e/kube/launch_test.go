package kube

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// smallDatabase can answer ten requests a second that each take 10 ms of its CPU.
const smallDatabase = `
---
{apiVersion: v1, kind: Service, metadata: {name: db},
  spec: {selector: {app: db}, ports: [{port: 5432, targetPort: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: db}, spec: {selector: {matchLabels: {app: db}}, template: {
  metadata: {labels: {app: db}}, spec: {terminationGracePeriodSeconds: 1, containers: [{
    name: db, image: ` + kube.VictimImage + `, resources: {limits: {cpu: 100m}}}]}}}}
`

func TestLaunchNamesTheDependencyThatGivesOut(t *testing.T) {
	tier.E2E(t)
	manifests := workloadOf("Deployment", `-calls, "http://db:5432/?burn=10ms"`) + withService + smallDatabase
	s := newSite(t, "deploy/web", manifests).asEditor(t)
	s.loadPlimsoll(t)
	s.write(t, file{
		Trials: 12, Rate: 4, Start: "ample", Warmup: 2 * time.Second, For: 15 * time.Second, SLOs: "[p50 < 500ms]",
		Startup: time.Minute, Time: 20 * time.Minute, Tuning: "limits: [cpu], bounds: {cpu: {min: 50m, max: 1}}",
	})
	code, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--rate", "4x", "--yes",
		"--metrics", "sidecar", "--image", kube.PlimsollImage)
	r := s.report(t, printed)
	launch := r.Result.Launch
	if (launch == nil && len(r.Trials) > 0 && tooBusy(r)) || (launch != nil && launch.Judgement == trial.Inconclusive) {
		tier.SkipBusy(t, printed)
	}
	if code != 1 || launch == nil || launch.Passed < 4 || launch.Passed > 12 || !strings.Contains(launch.Why, "db") {
		t.Fatalf("exit code %d and the launch %+v, want 1, and that db gives out at about 10/s:\n%s", code, launch,
			printed)
	}
	t.Log(printed)
}
