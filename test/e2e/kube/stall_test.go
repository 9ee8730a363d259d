package kube

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// callsDatabase is a new service without memory values, whose every request calls the Service db on port 80.
const callsDatabase = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: app
          image: ` + kube.VictimImage + `
          args: [-needs, "http://db", -calls, "http://db"]
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1}
          resources: {requests: {cpu: 100m}}
` + withService

const shortSearchOfMemory = `workload: {kind: kubernetes, object: deploy/web, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: home, path: /}]}
scenarios: [{name: soak, kind: soak, rate: 20/s, warmup: 1s, for: 5s}]
slos: [p90 < 4s]
tuning: {qos: keep, limits: [memory], pile_up: {stall: 4s}}
`

func TestANewServiceGetsALimitThatSurvivesAStall(t *testing.T) {
	tier.Integration(t)
	newEmptySite(t).survivesAStall(t, " --allow "+skipFence)
}

// survivesAStall fails unless a search with these flags confirms a limit by a stall. It returns what was printed.
func (s site) survivesAStall(t *testing.T, flags string) (printed string) {
	t.Helper()
	s.Victim(t)
	s.writeAll(t, map[string]string{
		"k8s/web.yaml": callsDatabase, "k8s/db.yaml": victimAsDatabase, "scenarios.yaml": shortSearchOfMemory,
	})
	const tune = "tune k8s -f scenarios.yaml --with db --metrics sidecar"
	code, printed := s.wantTexts(t, tune+flags, "stalls   the copy's dependencies for 4 s")
	r := s.report(t, printed)
	if code != 0 && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	e := r.Result.Evidence[0]
	if code != 0 || e.Recommended == 0 || !strings.Contains(e.LimitReason, "survived a stall of 4 s") {
		t.Fatalf("exit code %d, and a limit of %d:\n%s", code, e.Recommended, printed)
	}
	stalled := r.Trials[e.Safe.Stall.Trial-1]
	run := stalled.Observation.Stall
	limit := stalled.Step.Settings.Limit(trial.Limit{Container: "app", Resource: trial.Memory})
	if limit != e.Recommended || e.Safe.Stall.InFlight < 60 || run.To-run.From < 4*time.Second {
		t.Errorf("%d requests waited at a limit of %d: %+v", e.Safe.Stall.InFlight, limit, run)
	}
	return printed
}

// The service calls its cache by a name, and its database by an IP address, as the Cloud SQL proxy does.
func TestNoStallIfAConnectionBypassesTheRelay(t *testing.T) {
	tier.E2E(t)
	cache := strings.NewReplacer("name: web", "name: cache", "app: web", "app: cache").Replace(small() + withService)
	s := newSite(t, "sts/db", victimAsDatabase+cache).asEditor(t)
	s.loadPlimsoll(t)
	web := strings.Replace(callsDatabase, `-calls, "http://db"`, `-calls, "http://cache,http://$(DB_SERVICE_HOST)"`, 1)
	web = strings.Replace(web, `-needs, "http://db", `, "", 1)
	s.writeAll(t, map[string]string{"k8s/web.yaml": web, "scenarios.yaml": shortSearchOfMemory})
	const tune = "tune k8s -f scenarios.yaml --metrics sidecar --allow host=cache,host=db"
	_, printed := s.wantTexts(t, tune, "without the relay")
	for _, one := range s.report(t, printed).Trials {
		if run := one.Observation.Stall; run != nil && run.From > 0 {
			t.Errorf("a stall has begun: %+v\n%s", run, printed)
		}
	}
}
