package serving

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
)

// probesOf are the requests that a Pod gets again and again because its spec says so. A startup probe soon ends.
func probesOf(annotations map[string]string, spec core.PodSpec) (all []traffic.Probe) {
	for _, c := range kubernetes.LongRunning(spec) {
		all = slices.Concat(all, requestsOf(c.ReadinessProbe), requestsOf(c.LivenessProbe))
	}
	for _, name := range []string{"prometheus.io/path", "k8s.grafana.com/metrics.path"} {
		if path := annotations[name]; path != "" {
			all = append(all, traffic.Probe{Path: withoutQuery(path)})
		}
	}
	return all
}

// probedPaths are those of probesOf, and of the startup probes.
func probedPaths(annotations map[string]string, spec core.PodSpec) (paths []string) {
	probes := probesOf(annotations, spec)
	for _, c := range kubernetes.LongRunning(spec) {
		probes = append(probes, requestsOf(c.StartupProbe)...)
	}
	for _, p := range probes {
		if p.Path != "" {
			paths = lists.AppendNew(paths, p.Path)
		}
	}
	return paths
}

// urlInCommand has the path as its group. curl and wget need no scheme.
var urlInCommand = regexp.MustCompile(`(?:https?://(?:\$\([^)]*\)|[^/\s"'])+|` +
	`(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\]):[^/\s"']+|localhost\b)(/[^\s"'|;&)]*)?`)

func requestsOf(p *core.Probe) (all []traffic.Probe) {
	if p == nil {
		return nil
	}
	const defaultPeriod = 10
	period := time.Duration(cmp.Or(p.PeriodSeconds, defaultPeriod)) * time.Second
	switch {
	case p.HTTPGet != nil:
		agent, _ := lists.Find(p.HTTPGet.HTTPHeaders, func(h core.HTTPHeader) bool {
			return strings.EqualFold(h.Name, "User-Agent")
		})
		return []traffic.Probe{{Path: withoutQuery(p.HTTPGet.Path), Period: period, Agent: agent.Value}}
	case p.Exec != nil:
		for _, url := range urlInCommand.FindAllStringSubmatch(strings.Join(p.Exec.Command, " "), -1) {
			all = append(all, traffic.Probe{Path: withoutQuery(url[1]), Period: period, ByCommand: true})
		}
		if len(all) == 0 { // a script may ask for anything
			all = append(all, traffic.Probe{Period: period, ByCommand: true})
		}
	}
	return all
}

// withoutQuery also adds the first slash, as the kubelet does.
func withoutQuery(target string) string {
	path, _, _ := strings.Cut(target, "?")
	return "/" + strings.TrimPrefix(path, "/")
}

// rolesOf tells the containers apart by their ports. serving is empty if nothing shows which owns the served one.
func rolesOf(spec core.PodSpec, served int) (serving string, proxies, otherServers []string) {
	containers := kubernetes.LongRunning(spec)
	declares := func(c core.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p core.ContainerPort) bool { return int(p.ContainerPort) == served })
	}
	isProbedThere := func(c core.Container) bool {
		return probedPort(c.ReadinessProbe) == served || probedPort(c.LivenessProbe) == served
	}
	owner, found := lists.Find(containers, declares)
	if !found {
		owner, found = lists.Find(containers, isProbedThere)
	}
	for _, c := range containers {
		switch {
		case c.Name == owner.Name:
		case isHTTPProxy(c):
			proxies = append(proxies, c.Name)
		case found && len(c.Ports) > 0 && !isHTTPProxy(owner):
			otherServers = append(otherServers, c.Name)
		}
	}
	return owner.Name, proxies, otherServers
}

// probedPort is 0 unless the probe has a port's number.
func probedPort(p *core.Probe) int {
	switch {
	case p != nil && p.HTTPGet != nil:
		return int(p.HTTPGet.Port.IntVal)
	case p != nil && p.TCPSocket != nil:
		return int(p.TCPSocket.Port.IntVal)
	}
	return 0
}

var httpProxies = []string{"istio-proxy", "linkerd-proxy", "envoy", "nginx", "nginx-unprivileged", "openresty",
	"haproxy", "traefik", "caddy", "httpd", "oauth2-proxy"}

// isHTTPProxy goes by the name of the container or of its image.
func isHTTPProxy(c core.Container) bool {
	image, _, _ := strings.Cut(c.Image, "@")
	image, _, _ = strings.Cut(image[strings.LastIndexByte(image, '/')+1:], ":")
	return slices.Contains(httpProxies, c.Name) || slices.Contains(httpProxies, image)
}
