package kube

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// One live Pod holds 80Mi, which no hit of the test makes a copy take.
func TestALivePodThatUsesMoreIsAFloor(t *testing.T) {
	tier.E2E(t)
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	pod, metrics := s.pods(t)[0].Name, s.client(t).Metrics.MetricsV1beta1().PodMetricses(s.ns)
	s.Kubectl(t, "get", "--raw", "/api/v1/namespaces/"+s.ns+"/pods/"+pod+":8080/proxy/eat?mib=80")
	kube.Await(t, "its usage in the metrics API", func(ctx context.Context) bool {
		m, err := metrics.Get(ctx, pod, metav1.GetOptions{})
		return err == nil && len(m.Containers) > 0 && kubernetes.Memory(m.Containers[0].Usage) > 80*scenarios.MiB
	})
	args := append([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes"}, s.swiftly(t)...)
	for _, c := range []struct {
		flag, most string
		age        time.Duration
		code       int
		from, to   int64 // the limit, in Mi
		floor      trial.FloorSource
	}{
		// The image has no cat, so the peak of the last day is not known.
		{"--ignore-production=false", "256Mi", 48 * time.Hour, 0, 128, 128, trial.FromToday},
		// The test is lighter than production.
		{"--ignore-production=false", "256Mi", 0, 0, 128, 128, trial.FromToday},
		{"--ignore-production=false", "64Mi", 0, 3, 128, 128, trial.FromToday},
		{"--ignore-production", "64Mi", 0, 0, 60, 64, trial.FromBounds},
	} {
		s.write(t, file{Trials: 10, Rate: 60, Start: "ample", For: 5 * time.Second, SLOs: "[p90 < 4s]", Time: 10 * time.Minute,
			Tuning: "limits: [memory], bounds: {cpu: {min: 50m, max: 1}, memory: {min: 60Mi, max: " + c.most + "}}"})
		s.aged = s.Aged(t, c.age)
		code, printed := s.run(t, append(args, c.flag)...)
		t.Logf("it printed:\n%s", printed)
		r := s.report(t, printed)
		if code != c.code && tooBusy(r) {
			tier.SkipBusy(t, r.Result.Why)
		}
		if e := r.Result.Evidence[0]; code != c.code || e.Recommended < c.from<<20 || e.Recommended > c.to<<20 || e.Floors[0].Source != c.floor {
			t.Errorf("%s, at most %s: code %d, %+v", c.flag, c.most, code, e)
		}
		isLivePod := func(f trial.Floor) bool { return f.Source == trial.FromProduction && f.Amount >= 96<<20 }
		if floors := r.Result.Evidence[0].Floors; c.most == "256Mi" && !slices.ContainsFunc(floors, isLivePod) {
			t.Errorf("the live Pod is no floor: %+v", floors)
		}
	}
}

// The live Pods need 150Mi for their start, and have a limit of 128Mi.
func TestAPodThatIsKilledAtEveryStartGetsValues(t *testing.T) {
	tier.E2E(t)
	s := newUnreadySite(t, "deploy/web", workloadOf("Deployment", "-start-mib=150")+withService)
	kube.Await(t, "a kill for memory", func(context.Context) bool {
		ends := "jsonpath={.items[*].status.containerStatuses[*].lastState.terminated.reason}"
		return strings.Count(s.Kubectl(t, "-n", s.ns, "get", "pods", "-o", ends), "OOMKilled") == 2
	})
	s.write(t, file{Trials: 10, Rate: 60, Start: "ample", For: 5 * time.Second, SLOs: "[p90 < 4s]",
		Time:   10 * time.Minute,
		Tuning: "limits: [memory], bounds: {cpu: {min: 50m, max: 1}, memory: {min: 60Mi, max: 512Mi}}"})
	r := s.confirmed(t, append([]string{"tune", s.object, "-f", "scenarios.yaml", "--yes"}, s.swiftly(t)...)...)
	if e := r.Result.Evidence[0]; e.Recommended < 256<<20 || e.Floors[0].Source != trial.FromProduction {
		t.Errorf("want twice the limit that killed: %+v", e)
	}
	if code, printed := s.run(t, "apply", "--yes"); code != 0 {
		t.Fatalf("apply: exit code %d\n%s", code, printed)
	}
	s.awaitReady(t)
}
