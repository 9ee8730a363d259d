package deployed

import (
	"fmt"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	typed "k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

func TestGuess(t *testing.T) {
	for _, c := range []struct{ name, pod, want string }{
		{"readiness", `containers: [{name: a, ports: [{containerPort: 9090}], readinessProbe: {httpGet: {path: /ready, port: 8080}}, livenessProbe: {httpGet: {path: /live, port: 8080}}}]`,
			"8080 http/1.1 /ready readiness probe"},
		{"a port by its name", `containers: [{name: a, ports: [{containerPort: 9090, name: admin}, {containerPort: 80, name: main}], readinessProbe: {httpGet: {path: ready, port: main}}}]`,
			"80 http/1.1 /ready readiness probe"},
		{"a name that no port has", `containers: [{name: a, ports: [{containerPort: 9090}], readinessProbe: {httpGet: {path: /ready, port: main}}}]`, "9090 http/1.1 / "},
		{"liveness only", `containers: [{name: a, readinessProbe: {exec: {command: [x]}}, livenessProbe: {httpGet: {port: 8080}}}]`, "8080 http/1.1 / liveness probe"},
		{"startup before liveness", `containers: [{name: a, startupProbe: {httpGet: {path: /s, port: 1}}, livenessProbe: {httpGet: {path: /l, port: 2}}}]`, "1 http/1.1 /s startup probe"},
		{"gRPC", `containers: [{name: a, readinessProbe: {grpc: {port: 9000}}}]`, "9000 grpc grpc.health.v1.Health/Check readiness probe"},
		{"TLS and headers", `containers: [{name: a, readinessProbe: {httpGet: {path: /, port: 8443, scheme: HTTPS, httpHeaders: [{name: Host, value: x}, {name: authorization, value: secret}]}}}]`,
			"8443 http/1.1 / readiness probe TLS [[Host x] [authorization secret]]"},
		{"TCP", `containers: [{name: a, ports: [{containerPort: 1}], readinessProbe: {tcpSocket: {port: 6379}}}]`, "6379 http/1.1 / "},
		{"the second container serves", `containers: [{name: proxy, ports: [{containerPort: 15001}]}, {name: a, readinessProbe: {httpGet: {path: /r, port: 8080}}}]`, "8080 http/1.1 /r readiness probe"},
		{"a sidecar comes last", `{initContainers: [{name: s, restartPolicy: Always, readinessProbe: {httpGet: {path: /s, port: 1}}}], containers: [{name: a, readinessProbe: {httpGet: {path: /a, port: 2}}}]}`,
			"2 http/1.1 /a readiness probe"},
		{"ports only", `containers: [{name: a, ports: [{containerPort: 53, protocol: UDP}, {containerPort: 9090, name: metrics}, {containerPort: 3000, name: http-api}]}]`, "3000 http/1.1 / "},
		{"nothing", `containers: [{name: a}]`, "0 http/1.1 / "},
	} {
		t.Run(c.name, func(t *testing.T) {
			var spec core.PodSpec
			if err := yaml.UnmarshalStrict([]byte(c.pod), &spec); err != nil {
				t.Fatal(err)
			}
			port, g := guessEndpoint(spec)
			got := fmt.Sprintf("%d %s %s %s", port, g.Protocol, g.Path, g.Source)
			if g.HTTPS {
				got += " TLS"
			}
			if len(g.Headers) > 0 {
				got += fmt.Sprintf(" %v", g.Headers)
			}
			if got != c.want || strings.Join(g.Assumed, " ") != "path rate" {
				t.Errorf("%s, assumed %v; want %s", got, g.Assumed, c.want)
			}
		})
	}
}

func TestLongestStart(t *testing.T) {
	var spec core.PodSpec
	if err := yaml.UnmarshalStrict([]byte(`containers: [{name: a}, {name: b, startupProbe: {initialDelaySeconds: 20, periodSeconds: 10, failureThreshold: 60}}]`), &spec); err != nil {
		t.Fatal(err)
	}
	if got := longestStart(spec); got != 10*time.Minute+20*time.Second {
		t.Errorf("%v", got)
	}
}

// A Rollout's Services select a label that Argo adds to its Pods, and that its template does not have.
func TestServicesOfARollout(t *testing.T) {
	service := &core.Service{ObjectMeta: meta.ObjectMeta{Name: "web", Namespace: "n"},
		Spec: core.ServiceSpec{Selector: map[string]string{"app": "web", "rollouts-pod-template-hash": "687d76d795"}}}
	k := &Reader{
		cluster: &kubernetes.Client{Typed: typed.NewSimpleClientset(service)}, original: Target{Namespace: "n"},
	}
	for label, want := range map[string]int{"web": 1, "other": 0} {
		var template core.PodTemplateSpec
		template.Labels = map[string]string{"app": label}
		if all, err := k.ServicesSelecting(t.Context(), template); err != nil || len(all) != want {
			t.Errorf("%s: %d Services, %v", label, len(all), err)
		}
	}
}

// A probe may ask a port for management; hits of a user go where the Service sends them.
func TestServedPort(t *testing.T) {
	var spec core.PodSpec
	if err := yaml.UnmarshalStrict([]byte(`containers: [{name: a, ports: [{containerPort: 8080, name: main}, {containerPort: 8081, name: management}]}]`), &spec); err != nil {
		t.Fatal(err)
	}
	for services, want := range map[string]int{
		`[]`:                                0,
		`[{spec: {ports: [{port: 8080}]}}]`: 8080,
		`[{spec: {ports: [{port: 80, targetPort: main}]}}]`:                                                                             8080,
		`[{spec: {ports: [{port: 81, targetPort: 8081, name: management}, {port: 80, targetPort: main, name: http}]}}]`:                 8080,
		`[{spec: {ports: [{port: 53, protocol: UDP}, {port: 80, targetPort: gone}]}}, {spec: {ports: [{port: 80, targetPort: 9000}]}}]`: 9000,
	} {
		var all []core.Service
		if err := yaml.UnmarshalStrict([]byte(services), &all); err != nil {
			t.Fatal(err)
		}
		if got := servedPort(spec, all); got != want {
			t.Errorf("%s: port %d, want %d", services, got, want)
		}
	}
}
