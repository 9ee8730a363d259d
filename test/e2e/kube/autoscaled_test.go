package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

const withCPUScaler = `
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 1
  maxReplicas: 3
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 200}}}]
`

// doubling is a load on a Service that goes from the tuned rate to twice that.
const doubling = `version: 1
workload: {kind: external, name: web}
traffic: {url: "http://%s", connection_lifetime: 1s, hits: [{name: main, path: "/work?burn=2ms"}]}
scenarios:
  - {name: doubles, kind: ramp, from: 30/s, warmup: 5s, stages: [{to: 30/s, for: 15s}, {to: 60/s, for: 2m}, {to: 60/s, for: 30s}]}
slos: [p90 < 900ms, errors < 1%%]
`

// A burstable Deployment whose HPA would act far too late is tuned. With the set applied, the HPA follows a load that doubles.
func TestTheHPAFollowsADoubledLoadAfterApply(t *testing.T) {
	tier.E2E(t)
	manifests := strings.NewReplacer("replicas: 2", "replicas: 1", `cpu: "1"`, "cpu: 150m").Replace(workloadOf("Deployment", ""))
	s := newSite(t, "deploy/web", manifests+withService+withCPUScaler)
	s.write(t, file{Trials: 4, Hit: "/work?burn=2ms", Rate: 30, Start: "ample", Warmup: 2 * time.Second, For: 8 * time.Second, SLOs: "[p90 < 900ms, errors < 1%]",
		Tuning: "qos: keep, limits: [cpu], bounds: {cpu: {min: 50m, max: 400m}}", Time: 10 * time.Minute})
	code, printed := s.run(t, append([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes"}, s.swiftly(t)...)...)
	t.Log(printed)
	r := s.report(t, printed)
	if !r.Result.Verified && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 || len(r.Result.Autoscalers) != 1 || r.Result.Settings[0].CPULimit <= r.Result.Settings[0].CPURequest {
		t.Fatalf("code %d, want 0, room above the request and a change of the HPA: %+v", code, r.Result)
	}
	code, printed = s.run(t, "apply", "--yes")
	t.Log(printed)
	get := func(object, path string) string {
		return s.Kubectl(t, "-n", s.ns, "get", object, "-o", "jsonpath={"+path+"}")
	}
	changed := r.Result.Autoscalers[0].Values[0]
	if target, want := get("hpa/web", "."+changed.Field), changed.To; code != 0 || target != want {
		t.Fatalf("apply: code %d, the target is %s, want %s", code, target, want)
	}
	s.awaitReady(t)
	before, _ := strconv.Atoi(get(s.object, ".spec.replicas"))
	if err := os.WriteFile(filepath.Join(s.dir, "doubling.yaml"), fmt.Appendf(nil, doubling, get("service/web", ".spec.clusterIP")), 0o600); err != nil {
		t.Fatal(err)
	}
	load, out := s.command(t, "load", "-f", "doubling.yaml")
	load.Args = load.Args[:4] // it needs no cluster
	err := load.Run()
	after, _ := strconv.Atoi(get(s.object, ".status.readyReplicas"))
	t.Logf("%s\nreplicas: %d, then %d", out, before, after)
	if load.ProcessState.ExitCode() == 3 {
		tier.SkipBusy(t, "the load could not be judged")
	}
	if err != nil || after <= before {
		t.Errorf("the load ended with %v, and %d replicas became %d", err, before, after)
	}
}

func TestLiveDoesNotScaleDownUnasked(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 1})
	if code, printed := s.run(t, "tune", "--yes", "--dry-run=server"); code != 0 || !strings.Contains(printed, "among 1 replica, and deploy/web has 2") {
		t.Errorf("allowed: code %d\n%s", code, printed)
	}
	if code, printed := s.run(t, "tune", "scenarios.yaml", "--yes", "--live=true"); code != 2 || !strings.Contains(printed, "--allow scale-down") {
		t.Errorf("not allowed: code %d\n%s", code, printed)
	}
}
