package preflight

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

type Source struct {
	Name    string         `json:"name"`
	Mode    Mode           `json:"mode"`
	Answers bool           `json:"answers"`
	Newest  *time.Duration `json:"newest_sample_age_ns,omitempty"` // its age; nil: unknown
	Window  *time.Duration `json:"sample_window_ns,omitempty"`     // covered by one sample
	Detail  string         `json:"detail"`                         // what it measures, or why it does not answer
	Lacks   string         `json:"lacks,omitempty"`                // what the result lacks if it does not answer
	Fix     string         `json:"fix,omitempty"`
	// unknown is its name if this user may not ask it.
	unknown string
}

// LiveUsage is what a run lacks without metrics-server.
const LiveUsage = "usage as in kubectl top and for the HPA"

func metricsServer(ctx context.Context, c *kubernetes.Client, q Question, groups map[string]bool) Source {
	s := Source{
		Name:  "metrics-server",
		Mode:  Tune,
		Lacks: LiveUsage,
		Fix:   "install metrics-server, or grant the ClusterRole plimsoll-tune of deploy/rbac.yaml",
	}
	if groups != nil && !groups["metrics.k8s.io"] {
		s.Detail = "not installed: the cluster has no metrics.k8s.io"
		return s
	}
	list, err := c.PodMetrics(ctx, q.Namespace)
	if err != nil {
		if s.Detail = err.Error(); apierrors.IsForbidden(err) {
			s.unknown = s.Name
		}
		return s
	}
	s.Answers = true
	s.Detail = fmt.Sprintf("%d Pods; it measures usage, but no throttling, no peaks and no OOM kills", len(list.Items))
	for _, pod := range list.Items {
		age, window := q.Now.Sub(pod.Timestamp.Time), pod.Window.Duration
		if s.Newest == nil || age < *s.Newest {
			s.Newest, s.Window = &age, &window
		}
	}
	return s
}

// sidecarSource needs only the log of the copy's Pod. Whether it can read that Pod's cgroups shows when it runs.
func (r Report) sidecarSource() Source {
	s := Source{Name: "cgroups, by a sidecar in the copy", Mode: Copy, Detail: "this user may not read the logs of Pods"}
	if s.Answers = !slices.ContainsFunc(r.Access, func(a Access) bool { return a.Mode == Copy && slices.Contains(a.Denied, "get pods/log") }); s.Answers {
		s.Detail = "may run; it measures every second"
	}
	return s
}

// RefuseSidecar notes why the copy of the workload can have none.
func (r *Report) RefuseSidecar(why string) {
	for i, s := range r.Sources {
		if s.Mode == Copy && s.Answers {
			r.Sources[i] = Source{Name: s.Name, Mode: Copy, Detail: "can't run in this workload", Fix: why,
				Lacks: "a sidecar in the copy; without it, a run needs the reader or Prometheus"}
		}
	}
}

// readerSource does not start the reader's Pod; it says whether it could run.
func readerSource(ctx context.Context, c *kubernetes.Client, q Question, granted bool) Source {
	s := Source{
		Name:  "kubelets, by a reader Pod",
		Mode:  Reader,
		Lacks: "metrics for --live, and for a copy whose cgroups the sidecar can't read",
		Fix:   fmt.Sprintf("an administrator runs: plimsoll preflight --setup%s (ServiceAccount %s, with nodes/metrics)", c.Context.Flags(q.Namespace), q.ReaderAccount),
	}
	if !granted {
		s.Detail = "this user may not run it in namespace " + q.Namespace
		return s
	}
	_, err := c.Typed.CoreV1().ServiceAccounts(q.Namespace).Get(ctx, q.ReaderAccount, metav1.GetOptions{})
	switch {
	case apierrors.IsForbidden(err):
		s.Answers = true
		s.Detail = "may run; it is not known whether its ServiceAccount exists"
	case err != nil:
		s.Detail = err.Error()
	default:
		s.Answers = true
		s.Detail = "may run as ServiceAccount " + q.Namespace + "/" + q.ReaderAccount
	}
	return s
}

type Node struct {
	Name      string `json:"name"`
	Kubelet   string `json:"kubelet_version"`
	Kernel    string `json:"kernel_version"`
	Runtime   string `json:"container_runtime"`
	OS        string `json:"os_image"`
	Arch      string `json:"architecture"`
	CPU       string `json:"cpu_allocatable"`
	Memory    string `json:"memory_allocatable"`
	Condition string `json:"condition"`                // "Ready", or the reason why not
	Cgroup    string `json:"cgroup_version,omitempty"` // "v1" or "v2"
}

func (r *Report) readNodes(ctx context.Context, c *kubernetes.Client) {
	list, err := c.Typed.CoreV1().Nodes().List(ctx, metav1.ListOptions{Limit: nodesShown})
	if err != nil {
		r.Unknown = append(r.Unknown, "the nodes: "+err.Error())
		return
	}
	proxy := r.granted(Proxy, true)
	for _, n := range list.Items {
		i := n.Status.NodeInfo
		node := Node{
			Name: n.Name, Kubelet: i.KubeletVersion, Kernel: i.KernelVersion, Runtime: i.ContainerRuntimeVersion,
			OS: i.OSImage, Arch: i.Architecture, CPU: n.Status.Allocatable.Cpu().String(), Memory: n.Status.Allocatable.Memory().String(),
		}
		var wrong []string
		for _, condition := range n.Status.Conditions {
			switch {
			case condition.Type == "Ready" && condition.Status == "True":
				node.Condition = "Ready"
			case condition.Type != "Ready" && condition.Status == "True":
				wrong = append(wrong, string(condition.Type))
			}
		}
		if node.Condition == "" {
			wrong = append(wrong, "not Ready")
		}
		if len(wrong) > 0 {
			node.Condition = strings.Join(wrong, ", ")
		}
		if proxy {
			node.Cgroup = cgroupVersion(ctx, c, n.Name)
		}
		r.Nodes = append(r.Nodes, node)
	}
	if !proxy && len(list.Items) > 0 {
		r.Unknown = append(r.Unknown, "the nodes' cgroup version: reading it takes nodes/proxy")
	}
	if list.Continue != "" {
		r.Unknown = append(r.Unknown, fmt.Sprintf("the nodes after the first %d", nodesShown))
	}
}

// nodesShown limits what is read: nobody reads a table of thousands.
const nodesShown = 100

// cgroupVersion asks the kubelet's own metrics; "" if they do not say.
func cgroupVersion(ctx context.Context, c *kubernetes.Client, node string) string {
	text, err := c.Typed.CoreV1().RESTClient().Get().Resource("nodes").Name(node).SubResource("proxy").Suffix("metrics").DoRaw(ctx)
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(text)) {
		if value, is := strings.CutPrefix(line, "kubelet_cgroup_version "); is {
			return "v" + strings.TrimSpace(value)
		}
	}
	return ""
}
