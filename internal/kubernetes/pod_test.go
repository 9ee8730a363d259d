package kubernetes

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func TestOwner(t *testing.T) {
	for _, c := range []struct {
		kind, name, label string
		want              string
	}{
		{"ReplicaSet", "web-7d9f", "pod-template-hash", "Deployment web"},
		{"ReplicaSet", "web-7d9f", "rollouts-pod-template-hash", "Rollout web"},
		{"ReplicaSet", "alone", "pod-template-hash", "ReplicaSet alone"},
		{"StatefulSet", "db", "", "StatefulSet db"},
		{"", "", "", "Pod p"},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "p", Labels: map[string]string{c.label: "7d9f"}}}
		if c.kind != "" {
			pod.OwnerReferences = []metav1.OwnerReference{{Kind: c.kind, Name: c.name, Controller: new(true)}}
		}
		if kind, name := Owner(pod); kind+" "+name != c.want {
			t.Errorf("%s %s: %s %s, want %s", c.kind, c.name, kind, name, c.want)
		}
	}
}

func TestUnmeasurable(t *testing.T) {
	const whole = `{name: app, resources: {limits: {cpu: "2", memory: 1Gi}}}`
	for text, want := range map[string]string{
		`containers: [` + whole + `]`: "container app asks for whole cores",
		`containers: [` + whole + `, {name: proxy, resources: {limits: {cpu: 100m, memory: 64Mi}}}]`:    "container app asks for whole cores",
		`{containers: [` + whole + `], initContainers: [{name: migrate}]}`:                              "",
		`containers: [{name: app, resources: {limits: {cpu: 1500m, memory: 1Gi}}}]`:                     "",
		`containers: [{name: app, resources: {limits: {cpu: "2", memory: 1Gi}, requests: {cpu: "1"}}}]`: "",
		`{runtimeClassName: gvisor, containers: [{name: app}]}`:                                         "runtimeClassName: gvisor",
		`{runtimeClassName: nvidia, containers: [{name: app}]}`:                                         "",
	} {
		var spec corev1.PodSpec
		if err := yaml.UnmarshalStrict([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Unmeasurable(spec), "; "); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
