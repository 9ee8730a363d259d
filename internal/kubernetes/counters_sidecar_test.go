package kubernetes

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func podFrom(t *testing.T, text string) *corev1.Pod {
	t.Helper()
	var p corev1.Pod
	if err := yaml.UnmarshalStrict([]byte(text), &p); err != nil {
		t.Fatal(err)
	}
	return &p
}

func TestUnwatchable(t *testing.T) {
	for spec, want := range map[string]string{
		"{containers: [{name: app, command: [/server]}]}":      "",
		"{runtimeClassName: nvidia}":                           "",
		"{runtimeClassName: gvisor}":                           "sandbox",
		"{hostPID: true}":                                      "hostPID",
		"{os: {name: windows}}":                                "Windows",
		"{containers: [{name: other, command: [/sbin/init]}]}": "PID 1",
		"{shareProcessNamespace: true, containers: [{name: app, command: [/init]}]}":      "",
		"{containers: [{name: app, securityContext: {privileged: true}}]}":                "privileged",
		"{containers: [{name: app}, {name: other, securityContext: {privileged: true}}]}": "",
	} {
		if got := Unwatchable(podFrom(t, "spec: "+spec).Spec, []string{"app"}); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", spec, got, want)
		}
	}
}

func TestUserOf(t *testing.T) {
	const plain, told = "{containers: [{name: app}]}", "status: {containerStatuses: [{name: app, user: {linux: {uid: 101, gid: 102}}}]}"
	for _, c := range []struct {
		spec, live string
		uid, gid   int64
	}{
		{plain, "", 0, 0},
		{plain, told, 101, 102},
		{plain, "spec: {containers: [{name: app, securityContext: {runAsUser: 1000680000}}]}", 1000680000, 0},
		{"{securityContext: {runAsNonRoot: true}, containers: [{name: app}]}", "", 65532, 65532},
		{"{securityContext: {runAsUser: 1, runAsGroup: 2}, containers: [{name: app, securityContext: {runAsUser: 3}}]}", told, 3, 2},
	} {
		if uid, gid := UserOf(podFrom(t, "spec: "+c.spec).Spec, podFrom(t, c.live), "app"); uid != c.uid || gid != c.gid {
			t.Errorf("%+v: %d:%d", c, uid, gid)
		}
	}
}
