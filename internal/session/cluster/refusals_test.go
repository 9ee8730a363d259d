package cluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

func TestRefusal(t *testing.T) {
	served, alone := kube.Plan{Copy: "x", Services: []string{"Service web"}}, kube.Plan{Copy: "x"}
	system := kube.Plan{Copy: "x", Services: served.Services, System: "it is in namespace kube-system"}
	stateful := kube.Plan{Copy: "x", Services: served.Services, Stateful: true}
	for _, c := range []struct {
		name string
		Request
		plan kube.Plan
		says string
	}{
		{"it has a Service", Request{Unattended: true}, served, ""},
		{"a person is asked", Request{}, alone, ""},
		{"--yes is not enough", Request{Unattended: true}, alone, "--allow consumer"},
		{"it is allowed", Request{Unattended: true, Config: Config{Allow: []string{allowConsumer}}}, alone, ""},
		{"the object itself takes its messages anyway", Request{Unattended: true, Config: Config{Live: true}}, kube.Plan{}, ""},
		{"it may join a cluster", Request{Unattended: true}, stateful, "--allow stateful"},
		{"it may", Request{Unattended: true, Config: Config{Allow: []string{allowStateful}}}, stateful, ""},
		{"system", Request{}, system, "--allow system"},
		{"system is allowed", Request{Config: Config{Allow: []string{allowSystem}}}, system, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if err := c.refusal(c.plan); (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("%v, want %q", err, c.says)
			}
		})
	}
}

func TestUncopyable(t *testing.T) {
	pod := corev1.PodTemplateSpec{Spec: corev1.PodSpec{HostNetwork: true}}
	for _, live := range []bool{false, true} {
		if err := (Request{Config: Config{Live: live}}).uncopyable(kube.Target{}, pod); (err == nil) != live {
			t.Errorf("live %v: %v", live, err)
		}
	}
}
