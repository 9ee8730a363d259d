package apply

import (
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// values returns the settings of the container "app", without a CPU limit. Memory is in MiB.
func values(cpu scenarios.MilliCPU, request, limit scenarios.Bytes) trial.Settings {
	return trial.Settings{{Container: "app", Resources: scenarios.Resources{
		CPURequest: cpu, MemoryRequest: request * scenarios.MiB, MemoryLimit: limit * scenarios.MiB,
	}}}
}

// testedInStaging returns the result of a test in the namespace "shop" of a staging cluster.
func testedInStaging(found trial.Settings, release *trial.Release) Result {
	run := reports.Run{Started: time.Now()}
	run.Origin = &trial.Origin{Server: "https://staging", UID: "1", NamespaceUID: "shop"}
	run.Result = &trial.Step{Result: &trial.Result{Verified: true, Settings: found}}
	run.File.Workload.Namespace = "shop"
	run.Goal = trial.Goal{Before: values(10, 10, 10), Release: release, Limits: []trial.Searched{
		{Limit: trial.Limit{Container: "app", Resource: trial.CPU}},
		{Limit: trial.Limit{Container: "app", Resource: trial.Memory}},
	}}
	r := Result{Report: run, Settings: found}
	r.Target.Namespace = "shop"
	return r
}

func TestForProduction(t *testing.T) {
	production := &trial.Origin{Server: "https://production", UID: "2"}
	staging := &trial.Origin{Server: "https://staging"}
	now := values(200, 256, 512)
	lower := values(50, 64, 128)
	mixed := values(50, 600, 700)
	for name, c := range map[string]struct {
		found   trial.Settings
		release *trial.Release
		to      *trial.Origin
		allow   []string
		want    trial.Settings
	}{
		"another cluster gets only what rises": {found: mixed, to: production, want: values(200, 600, 700)},
		"nothing rises there":                  {found: lower, to: production},
		"the user allows the cluster": {found: lower, to: production, allow: []string{AllowCluster},
			want: lower},
		"the tested workload itself": {found: lower, to: staging, want: lower},
		"another cluster at the same address": {
			found: lower, to: &trial.Origin{Server: "https://staging", UID: "2", NamespaceUID: "other"},
		},
		"the same namespace at another address": {
			found: lower, to: &trial.Origin{Server: "https://tunnel", UID: "2", NamespaceUID: "shop"}, want: lower,
		},
		"a history that may be of another cluster": {
			found: lower, to: production, release: &trial.Release{ProductionHistory: true},
		},
		"the history of this cluster": {
			found: lower, to: staging, release: &trial.Release{ProductionHistory: true}, want: lower,
		},
		"the next version of the workload": {
			found: lower, to: staging, release: &trial.Release{Manifests: "k8s", Deployed: true}, want: lower,
		},
		"a service that was new when it was tested": {
			found: lower, to: staging, release: &trial.Release{Manifests: "k8s", New: true},
		},
		"a throwaway database": {
			found: lower, to: staging, release: &trial.Release{ProductionHistory: true, Throwaway: []string{"sts/db"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := testedInStaging(c.found, c.release)
			r.Allow = c.allow
			got, err := r.ForProduction(autoscaling.Snapshot{Origin: c.to}, now, r.CheckMeasured(*c.to))
			switch {
			case c.want == nil && (err == nil || !strings.Contains(fault.Message(err), "--allow cluster")):
				t.Errorf("got %v and the error %v, want a refusal that names --allow cluster", got.Settings, err)
			case c.want != nil && (err != nil || got.Settings[0] != c.want[0]):
				t.Errorf("got %v and the error %v, want %v", got.Settings, err, c.want)
			}
		})
	}
}

func TestStagingAddsNoLimit(t *testing.T) {
	s := autoscaling.Snapshot{Origin: &trial.Origin{Server: "https://production", UID: "2"}}
	now := values(10, 64, 0)
	r := testedInStaging(values(50, 128, 256), nil)
	got, err := r.ForProduction(s, now, r.CheckMeasured(*s.Origin))
	if want := values(50, 128, 0); err != nil || got.Settings[0] != want[0] {
		t.Fatalf("got %v and the error %v, want %v", got.Settings, err, want)
	}
	fit := got.Fit(s, now, time.Now())
	if _, refusal := fit.Refusal(); refusal != nil || !strings.Contains(fit.Text(), "only raises") {
		t.Errorf("the raise is refused with %v, or lacks its warning:%s", refusal, fit.Text())
	}
}

func TestAValueThatStaysIsNotConfirmed(t *testing.T) {
	s := autoscaling.Snapshot{Origin: &trial.Origin{Server: "https://production", UID: "2"}}
	r := testedInStaging(values(50, 300, 400), nil)
	got, err := r.ForProduction(s, values(200, 256, 512), r.CheckMeasured(*s.Origin))
	if want := values(200, 300, 512); err != nil || got.Settings[0] != want[0] {
		t.Fatalf("got %v and the error %v, want %v", got.Settings, err, want)
	}
	memory := trial.Limit{Container: "app", Resource: trial.Memory}
	if !got.Confirms(memory, trial.RequestSetting) || got.Confirms(memory, trial.LimitSetting) {
		t.Error("the raised request has to count as confirmed, and the limit that stays must not")
	}
	for _, v := range got.Proposal().Values {
		isRaised := v.Limit == memory && v.Setting == trial.RequestSetting
		if isRaised == (v.RestsOn == trial.OnToday) {
			t.Errorf("a pull request would show %+v", v)
		}
	}
}

func TestAHistoryLowersOnlyItsOwnNamespace(t *testing.T) {
	r := testedInStaging(values(50, 64, 128), &trial.Release{Namespace: "live", ProductionHistory: true})
	for namespace, lowers := range map[string]bool{"live": true, "shop": false, "other": false} {
		r.Target.Namespace = namespace
		if err := r.CheckMeasured(trial.Origin{Server: "https://staging"}); (err == nil) != lowers {
			t.Errorf("in namespace %s: %v", namespace, err)
		}
	}
}
