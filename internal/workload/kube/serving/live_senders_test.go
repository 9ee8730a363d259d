package serving

import (
	"fmt"
	"slices"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/production/traffic"
)

func TestPathOfAProbeByCommand(t *testing.T) {
	for command, want := range map[string]string{
		"curl -f http://localhost:8080/health":                              "/health",
		"wget -qO- 127.0.0.1:3000/api/ping?full=1 || exit 1":                "/api/ping",
		`curl -s "http://$(hostname -i):${PORT}/ready" | grep ok`:           "/ready",
		"curl --fail localhost":                                             "/",
		"curl -k https://localhost:8443":                                    "/",
		`python -c "urlopen('http://localhost:8000/up')"`:                   "/up",
		"curl --unix-socket /run/app.sock http://app/status; test $? -eq 0": "/status",
		"/usr/bin/check.sh":                                                 "",
	} {
		p := &core.Probe{ProbeHandler: core.ProbeHandler{Exec: &core.ExecAction{Command: []string{"sh", "-c",
			command}}}}
		got := requestsOf(p)
		if !slices.Equal(got, []traffic.Probe{{Path: want, Period: 10 * time.Second, ByCommand: true}}) {
			t.Errorf("%s: %+v, want %s", command, got, want)
		}
	}
}

func httpProbe(path string, port int32, headers ...core.HTTPHeader) *core.Probe {
	get := &core.HTTPGetAction{Path: path, Port: intstr.FromInt32(port), HTTPHeaders: headers}
	return &core.Probe{PeriodSeconds: 5, ProbeHandler: core.ProbeHandler{HTTPGet: get}}
}

func TestProbesAndScrapesOfAPod(t *testing.T) {
	annotations := map[string]string{"prometheus.io/path": "stats"}
	spec := core.PodSpec{Containers: []core.Container{{
		ReadinessProbe: httpProbe("/ready?full=1", 80, core.HTTPHeader{Name: "user-agent", Value: "ours"}),
		StartupProbe:   httpProbe("/started", 80),
	}}}
	want := []traffic.Probe{{Path: "/ready", Period: 5 * time.Second, Agent: "ours"}, {Path: "/stats"}}
	if got := probesOf(annotations, spec); !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	if got := probedPaths(annotations, spec); !slices.Equal(got, []string{"/ready", "/stats", "/started"}) {
		t.Errorf("%q", got)
	}
}

func TestWhichContainerOwnsThePort(t *testing.T) {
	at := func(name, image string, port int32) core.Container {
		return core.Container{Name: name, Image: image, Ports: []core.ContainerPort{{ContainerPort: port}}}
	}
	for want, containers := range map[string][]core.Container{
		"app [mesh] [admin]": {at("admin", "a", 9000), at("app", "b", 80), at("mesh", "envoyproxy/envoy:v1", 9901),
			{Name: "tail"}},
		"web [] []":    {at("web", "nginx:1@sha256:0", 80), at("php", "php:fpm", 9000)},
		"probed [] []": {{Name: "php"}, {Name: "probed", LivenessProbe: httpProbe("/", 80)}},
		" [] []":       {at("a", "a", 9000), {Name: "b"}},
	} {
		serving, proxies, others := rolesOf(core.PodSpec{Containers: containers}, 80)
		if got := fmt.Sprintf("%s %v %v", serving, proxies, others); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
