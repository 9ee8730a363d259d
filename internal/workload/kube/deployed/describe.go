package deployed

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Describe reads the workload t and returns the workload section of a scenario file for it, with native sidecars first,
// and a guess at its traffic. The port is 0 if it is not known. worker is one of scenarios.WorkerKinds, or empty. next
// may be nil.
func Describe(ctx context.Context, c *kubernetes.Client, t Target, worker string, next *NextVersion,
) (scenarios.Workload, scenarios.Guess, error) {
	r := &Reader{cluster: c, original: t}
	if err := r.ReadVersion(ctx, next); err != nil {
		return scenarios.Workload{}, scenarios.Guess{}, err
	}
	template, err := r.Initial.Template()
	if err != nil {
		return scenarios.Workload{}, scenarios.Guess{}, err
	}
	w, g := r.describe(template)
	services, _ := r.ServicesSelecting(ctx, template) // without the right to see them the probe decides
	g.ServedPort = servedPort(template.Spec, services)
	g.Public = r.publicAddress(ctx, services)
	if worker != "" || w.Port == 0 {
		g.Worker = r.SettingSources(ctx, worker != "").Resolve(template.Spec).guessWorker(worker)
	}
	return w, g, nil
}

// describe returns the part of the result of Describe that follows from the workload alone, without calling the
// cluster.
func (r *Reader) describe(template core.PodTemplateSpec) (w scenarios.Workload, g scenarios.Guess) {
	w = scenarios.Workload{Kind: scenarios.Kubernetes, Object: r.original.String(), Namespace: r.original.Namespace}
	w.Replicas = max(r.OriginalReplicas(), 1)
	w.Startup = longestStart(template.Spec)
	for _, x := range kubernetes.LongRunning(template.Spec) {
		tuned := scenarios.Container{Name: x.Name, Resources: kubernetes.Resources(x.Resources), Tune: true}
		w.Containers = append(w.Containers, tuned)
	}
	w.Port, g = guessEndpoint(template.Spec)
	g.Rate = float64(scenarios.PodRate * w.Replicas)
	return w, g
}

// longestStart returns the longest time that a startup probe of the Pod allows, or 0 if the Pod has no startup probe.
func longestStart(spec core.PodSpec) (longest time.Duration) {
	for _, c := range kubernetes.LongRunning(spec) {
		if p := c.StartupProbe; p != nil {
			probing := cmp.Or(p.FailureThreshold, 3) * cmp.Or(p.PeriodSeconds, 10) // a manifest may lack the defaults
			longest = max(longest, time.Duration(p.InitialDelaySeconds+probing)*time.Second)
		}
	}
	return longest
}

// guessEndpoint returns the port and the request that the Pod probably serves. It takes them from the first probe:
// readiness before startup before liveness, and containers before sidecars. Without a probe, it takes the first TCP
// port named http or web, and else the first TCP port.
func guessEndpoint(spec core.PodSpec) (port int, g scenarios.Guess) {
	g = scenarios.Guess{Protocol: scenarios.HTTP1, Path: "/"}
	g.Assumed = []string{scenarios.AssumedPath, scenarios.AssumedRate}
	containers := slices.Concat(spec.Containers, spec.InitContainers)
	for _, source := range []struct {
		name string
		of   func(core.Container) *core.Probe
	}{
		{"readiness probe", func(c core.Container) *core.Probe { return c.ReadinessProbe }},
		{"startup probe", func(c core.Container) *core.Probe { return c.StartupProbe }},
		{"liveness probe", func(c core.Container) *core.Probe { return c.LivenessProbe }},
	} {
		for _, c := range containers {
			if p := source.of(c); p != nil && (p.HTTPGet != nil || p.GRPC != nil) {
				told := g
				if port := applyProbe(&told, spec, *p); port > 0 {
					told.Source = source.name
					return port, told
				}
			}
		}
	}
	for _, c := range containers {
		for _, p := range []*core.Probe{c.ReadinessProbe, c.StartupProbe, c.LivenessProbe} {
			if p != nil && p.TCPSocket != nil {
				if port := kubernetes.PortOf(spec, p.TCPSocket.Port); port > 0 {
					return port, g
				}
			}
		}
	}
	var ports []core.ContainerPort
	for _, c := range containers {
		ports = append(ports, slices.DeleteFunc(slices.Clone(c.Ports), func(p core.ContainerPort) bool {
			return cmp.Or(p.Protocol, core.ProtocolTCP) != core.ProtocolTCP
		})...)
	}
	named, _ := lists.Find(ports, func(p core.ContainerPort) bool {
		return strings.HasPrefix(p.Name, "http") || p.Name == "web"
	})
	return int(cmp.Or(named, cmp.Or(ports...)).ContainerPort), g
}

// applyProbe copies the request of an HTTP or gRPC probe into g, and returns the port of the probe.
func applyProbe(g *scenarios.Guess, spec core.PodSpec, p core.Probe) (port int) {
	if p.GRPC != nil {
		g.Protocol = scenarios.GRPCP
		g.Path = "grpc.health.v1.Health/Check"
		return int(p.GRPC.Port)
	}
	g.Path = "/" + strings.TrimPrefix(p.HTTPGet.Path, "/")
	g.HTTPS = p.HTTPGet.Scheme == core.URISchemeHTTPS
	for _, h := range p.HTTPGet.HTTPHeaders {
		g.Headers = append(g.Headers, [2]string{h.Name, h.Value}) // InitObject leaves out the secret ones
	}
	return kubernetes.PortOf(spec, p.HTTPGet.Port)
}
