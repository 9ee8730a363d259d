package cluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

func TestRefusal(t *testing.T) {
	served, alone := kube.Plan{Copy: "x", Services: []string{"Service web"}}, kube.Plan{Copy: "x"}
	system := kube.Plan{Copy: "x", Services: served.Services, System: "it is in namespace kube-system"}
	stateful := kube.Plan{Copy: "x", Services: served.Services, Stateful: true}
	does := func(c deployed.Conduct, worker bool) kube.Plan {
		return kube.Plan{Copy: "x", Services: served.Services, Conduct: c, Worker: worker}
	}
	allowed := func(word string) Request { return Request{Unattended: true, Config: Config{Allow: []string{word}}} }
	consumer, scheduler, peers := deployed.Conduct{Consumer: "it does"},
		deployed.Conduct{Consumer: "it does", Scheduler: "it does"}, deployed.Conduct{Peers: "it has"}
	for _, c := range []struct {
		name string
		Request
		plan kube.Plan
		says string
	}{
		{"it has a Service", Request{Unattended: true}, served, ""},
		{"a person is asked", Request{}, alone, ""},
		{"--yes is not enough", Request{Unattended: true}, alone, "--allow consumer"},
		{"it is allowed", Request{Unattended: true, Config: Config{Allow: []string{allow.Consumer}}}, alone, ""},
		{"the object itself takes its messages anyway", Request{Unattended: true, Config: Config{Live: true}}, kube.Plan{}, ""},
		{"it may join a cluster", Request{Unattended: true}, stateful, "--allow stateful"},
		{"it may", Request{Unattended: true, Config: Config{Allow: []string{allow.Stateful}}}, stateful, ""},
		{"a consumer with a Service", Request{}, does(consumer, false), "--allow consumer"},
		{"that is allowed", allowed(allow.Consumer), does(consumer, false), ""},
		{"it has a test queue", Request{Unattended: true}, does(consumer, true), ""},
		{"a worker with beat", Request{}, does(scheduler, true), "--allow scheduler"},
		{"beat is allowed", allowed(allow.Scheduler), does(scheduler, true), ""},
		{"the word for a consumer is not enough", allowed(allow.Consumer), does(scheduler, true), "--allow scheduler"},
		{"that allows no consumer", allowed(allow.Scheduler), does(scheduler, false), "--allow consumer"},
		{"it has peers", Request{Unattended: true}, does(peers, false), "--allow stateful"},
		{"a person is asked about them", Request{}, does(peers, false), ""},
		{"system", Request{}, system, "--allow system"},
		{"system is allowed", Request{Config: Config{Allow: []string{allow.System}}}, system, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if err := c.refusal(c.plan); (err == nil) != (c.says == "") || err != nil && !strings.Contains(fault.Message(err), c.says) {
				t.Errorf("%v, want %q", err, c.says)
			}
		})
	}
}

func TestUncopyable(t *testing.T) {
	risks := copies.RisksOf(corev1.PodTemplateSpec{Spec: corev1.PodSpec{HostNetwork: true}})
	err := Request{}.uncopyable(deployed.Target{}, risks)
	if fault.KindOf(err) != fault.Input || !strings.Contains(fault.Message(err), "--live") {
		t.Errorf("%v, want bad input with --live as its remedy", err)
	}
}

// A copy that could write to live data, or get live traffic, needs --allow; then the run warns of it.
func TestCopyIsIsolated(t *testing.T) {
	mounts := func(source corev1.VolumeSource, readOnly bool) corev1.PodSpec {
		return corev1.PodSpec{Volumes: []corev1.Volume{{Name: "data", VolumeSource: source}},
			Containers: []corev1.Container{{VolumeMounts: []corev1.VolumeMount{{Name: "data", ReadOnly: readOnly}}}}}
	}
	for name, c := range map[string]struct {
		spec  corev1.PodSpec
		needs string
	}{
		"NFS":                {mounts(corev1.VolumeSource{NFS: &corev1.NFSVolumeSource{}}, false), allow.Volumes},
		"a bucket":           {mounts(corev1.VolumeSource{CSI: &corev1.CSIVolumeSource{}}, false), allow.Volumes},
		"any other kind":     {mounts(corev1.VolumeSource{ISCSI: &corev1.ISCSIVolumeSource{}}, false), allow.Volumes},
		"mounted read-only":  {mounts(corev1.VolumeSource{NFS: &corev1.NFSVolumeSource{}}, true), ""},
		"a store of secrets": {mounts(corev1.VolumeSource{CSI: &corev1.CSIVolumeSource{ReadOnly: new(true)}}, false), ""},
		"a claim":            {mounts(corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{}}, false), ""},
		"a live claim":       {mounts(corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "live"}}, false), allow.Volumes},
		"that, read-only":    {mounts(corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "live"}}, true), ""},
		"a registry":         {corev1.PodSpec{}, allow.Registry},
	} {
		said := ""
		r := Request{Tell: func(e event.Event) error { said += e.(event.Notice).Text; return nil }}
		risks := copies.RisksOf(corev1.PodTemplateSpec{Spec: c.spec}, "live")
		if c.needs == allow.Registry {
			risks.Registry = "it may register itself"
		}
		err := r.uncopyable(deployed.Target{}, risks)
		if (err == nil) != (c.needs == "") || err != nil && (!strings.HasSuffix(fault.Message(err), "--allow "+c.needs)) {
			t.Errorf("%s: %v, want it to need %q", name, err, c.needs)
		}
		r.Allow = []string{c.needs}
		if err := r.uncopyable(deployed.Target{}, risks); err != nil ||
			(said == "") != (c.needs == "") {
			t.Errorf("%s, allowed: %v, and it says %q", name, err, said)
		}
	}
}
