package serving

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production/traffic"
)

// A kubelet keeps 10Mi of a log by default.
const mostLogLines, mostLogBytes = 100_000, 64 << 20

// Traffic has the live Pods as sources. They serve at port, with TLS if secure.
func (d Deployed) Traffic(port int, secure bool) traffic.Workload {
	w := traffic.Workload{Live: d.Live, Gateway: d.gateway}
	pods := slices.DeleteFunc(slices.Clone(d.present.Pods), func(p *core.Pod) bool { return !kubernetes.Serves(p) })
	slices.SortFunc(pods, func(a, b *core.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, pod := range pods {
		p := traffic.Pod{Name: pod.Name, Started: pod.CreationTimestamp.Time, Metrics: metricsOf(pod, port)}
		p.Serving, p.Proxies, p.OtherServers = rolesOf(pod.Spec, port)
		p.Address = net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(port))
		p.Probes = probesOf(pod.Annotations, pod.Spec)
		for _, s := range kubernetes.ContainerStatuses(pod) {
			if s.State.Running == nil {
				continue
			}
			p.Containers = append(p.Containers, s.Name)
			mayCount := p.Serving == "" || s.Name == p.Serving // a sidecar's restart does not reset the counters
			if mayCount && s.State.Running.StartedAt.After(p.Started) {
				p.Started = s.State.Running.StartedAt.Time
			}
		}
		p.Log = func(ctx context.Context, container string) (io.ReadCloser, error) {
			return d.logOf(ctx, pod, container, new(int64(mostLogBytes)))
		}
		p.Get = func(ctx context.Context, where string) (io.ReadCloser, error) {
			return d.get(ctx, pod, where, secure && strings.HasPrefix(where, strconv.Itoa(port)+"/"))
		}
		w.Ready = append(w.Ready, p)
	}
	return w
}

// logOf lacks the newest lines if they exceed mostBytes, which may be nil.
func (d Deployed) logOf(ctx context.Context, pod *core.Pod, container string, mostBytes *int64) (io.ReadCloser, error) {
	options := &core.PodLogOptions{Container: container, Timestamps: true}
	options.TailLines, options.LimitBytes = new(int64(mostLogLines)), mostBytes
	return d.client.Typed.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
}

// metricsOf are the place that its annotations name, ports that are named for metrics, and the usual paths at the port that serves.
func metricsOf(pod *core.Pod, served int) (all []string) {
	add := func(port any, path string) {
		all = lists.AppendNew(all, fmt.Sprint(port, "/", strings.TrimPrefix(path, "/")))
	}
	if port, err := strconv.Atoi(pod.Annotations["prometheus.io/port"]); err == nil {
		add(port, cmp.Or(pod.Annotations["prometheus.io/path"], "metrics"))
	}
	for _, c := range kubernetes.LongRunning(pod.Spec) {
		for _, p := range c.Ports {
			if p.Name == "management" {
				add(p.ContainerPort, "actuator/prometheus")
			} else if strings.Contains(p.Name, "metrics") || p.Name == "linkerd-admin" {
				add(p.ContainerPort, "metrics")
			}
		}
	}
	add(served, "metrics")
	add(served, "actuator/prometheus")
	return all
}

// get returns no page if the port serves none there. The error is for a port-forward that is refused.
func (d Deployed) get(ctx context.Context, pod *core.Pod, where string, secure bool) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, map[bool]string{false: "http", true: "https"}[secure]+"://localhost:"+where, nil)
	if err != nil {
		return nil, nil
	}
	request.Header.Set("User-Agent", kubernetes.FieldManager)
	port, _ := strconv.Atoi(request.URL.Port()) // metricsOf wrote it
	connection, err := d.client.Forward(ctx, pod, port)
	if err != nil {
		return nil, err
	}
	_ = connection.SetDeadline(time.Now().Add(10 * time.Second)) // a pipe always can
	transport := &http.Transport{DisableKeepAlives: true, DialContext: func(context.Context, string, string) (net.Conn, error) { return connection, nil },
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} // as in a probe: the port-forward has chosen the Pod
	reply, err := transport.RoundTrip(request)
	if err != nil || reply.StatusCode != http.StatusOK {
		return nil, connection.Close()
	}
	return reply.Body, nil
}
