package pods

import (
	"context"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/cgroup"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/trial"
)

// holding is what happened to a live Pod under load.
type holding struct {
	Containers []*liveUse `json:"containers"`
	// Gone: the Pod was deleted or evicted.
	Gone bool `json:"gone"`
	// FailedEvent is the first error of what happened beside the load, such as an upload.
	FailedEvent string `json:"failed_event,omitempty"`
	// Load is a part of what "plimsoll load" wrote.
	Load struct {
		Complete bool           `json:"complete"`
		Window   time.Duration  `json:"window_ns"`
		Invalid  []string       `json:"invalid"`
		Margins  []trial.Margin `json:"margins"`
	} `json:"load"`
}

// liveUse is that of one container.
type liveUse struct {
	Applied trial.ContainerSettings `json:"applied"`
	// LeastRequest is below the applied one if makeRoom has lowered it.
	LeastRequest scenarios.MilliCPU `json:"least_cpu_request"`
	Restarts     int32              `json:"restarts"`
	// OOMKills are by container ID, and count children too.
	OOMKills map[string]int64 `json:"oom_kills"`
	// WorkingSet is the largest; nil: never read.
	WorkingSet *scenarios.Bytes `json:"working_set"`
	// LastWorkingSet is that at the end of the load.
	LastWorkingSet *scenarios.Bytes `json:"last_working_set"`
	// CPU is in cores, for each cpuWindow after the warm-up.
	CPU []float64 `json:"cpu_cores"`

	samples []observer.Sample
}

// cpuWindow is the resolution of metrics-server.
const cpuWindow = 15 * time.Second

// liveWatch reads a Pod's status from the API server and its counters from this machine's cgroups, so not the way a search does.
type liveWatch struct {
	holding
	t       *testing.T
	cluster *kube.Cluster
	pod     *core.Pod
	began   time.Time
	asked   time.Time
	rows    *os.File
	stop    func()
	// unharmed ends with the first kill.
	unharmed context.Context
	// current is the cgroup of the first container; reading guards it.
	reading sync.Mutex
	current observer.Cgroup
}

// watchLive watches the Pod namespace/name, which must have the settings. It writes a row a second to the file.
func watchLive(t *testing.T, c *kube.Cluster, pod string, settings trial.Settings, file string) (w *liveWatch) {
	namespace, name, _ := strings.Cut(pod, "/")
	w = &liveWatch{t: t, cluster: c, began: time.Now()}
	var err error
	w.pod, err = c.Clients.CoreV1().Pods(namespace).Get(t.Context(), name, meta.GetOptions{})
	must(t, err)
	for _, container := range w.pod.Spec.Containers {
		want, _ := settings.Of(container.Name)
		has := container.Resources
		if has.Limits.Memory().Value() != int64(want.MemoryLimit) || has.Requests.Memory().Value() != int64(want.MemoryRequest) ||
			has.Limits.Cpu().MilliValue() != int64(want.CPULimit) || has.Requests.Cpu().MilliValue() > int64(want.CPURequest) {
			t.Fatalf("the live Pod has %v, and not what tune printed: %+v", &has, want)
		}
		w.Containers = append(w.Containers, &liveUse{Applied: want, LeastRequest: want.CPURequest, OOMKills: map[string]int64{}})
	}
	w.rows, err = os.Create(file)
	must(t, err)
	fmt.Fprintln(w.rows, "seconds,container,restarts,oom_kills,cpu_seconds,working_set_bytes")
	latest := w.pod
	var harmed context.CancelFunc
	w.unharmed, harmed = context.WithCancel(t.Context())
	w.stop = machine.Every(time.Second, func() {
		if time.Since(w.asked) > 5*time.Second {
			if now, err := w.readStatus(); err == nil {
				latest = now
			}
		}
		if w.readCounters(latest); w.killed() {
			harmed()
		}
	})
	t.Cleanup(func() { w.stop(); _ = w.rows.Close() })
	return w
}

func (w *liveWatch) readStatus() (*core.Pod, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	w.asked = time.Now()
	list, err := w.cluster.Clients.CoreV1().Pods(w.pod.Namespace).List(ctx, meta.ListOptions{FieldSelector: "metadata.name=" + w.pod.Name})
	if err != nil {
		return nil, err
	}
	if len(list.Items) == 0 {
		w.Gone = true
		return w.pod, nil
	}
	pod := &list.Items[0]
	w.Gone = w.Gone || pod.DeletionTimestamp != nil || pod.Status.Phase == core.PodFailed
	for i, u := range w.Containers {
		u.LeastRequest = min(u.LeastRequest, scenarios.MilliCPU(pod.Spec.Containers[i].Resources.Requests.Cpu().MilliValue()))
		status := statusOf(pod, u.Applied.Container)
		u.Restarts = max(u.Restarts, status.RestartCount)
		for _, ended := range []*core.ContainerStateTerminated{status.State.Terminated, status.LastTerminationState.Terminated} {
			if ended != nil && ended.Reason == "OOMKilled" { // its cgroup may have gone before it was read
				u.OOMKills[ended.ContainerID] = max(u.OOMKills[ended.ContainerID], 1)
			}
		}
	}
	return pod, nil
}

func statusOf(pod *core.Pod, container string) core.ContainerStatus {
	for _, s := range pod.Status.ContainerStatuses {
		if s.Name == container {
			return s
		}
	}
	return core.ContainerStatus{}
}

func (w *liveWatch) readCounters(pod *core.Pod) {
	if id := statusOf(pod, pod.Spec.Containers[0].Name).ContainerID; id != "" {
		w.reading.Lock()
		w.current = w.cgroupOf(pod, id)
		w.reading.Unlock()
	}
	for _, u := range w.Containers {
		status := statusOf(pod, u.Applied.Container)
		s, err := cgroup.Read(w.cgroupOf(pod, status.ContainerID))
		if err != nil || status.ContainerID == "" || s.CPU == nil || s.WorkingSet == nil || s.OOMKills == nil {
			continue // between two instances
		}
		s.Instance = int(status.RestartCount)
		u.samples, u.LastWorkingSet = append(u.samples, s), s.WorkingSet
		u.OOMKills[status.ContainerID] = max(u.OOMKills[status.ContainerID], *s.OOMKills)
		if u.WorkingSet == nil || *s.WorkingSet > *u.WorkingSet {
			u.WorkingSet = s.WorkingSet
		}
		fmt.Fprintf(w.rows, "%.0f,%s,%d,%d,%.3f,%d\n", s.At.Sub(w.began).Seconds(), status.Name, u.Restarts, u.kills(), s.CPU.Seconds(), int64(*s.WorkingSet))
	}
}

func (w *liveWatch) cgroupOf(pod *core.Pod, containerID string) observer.Cgroup {
	const root = "/sys/fs/cgroup"
	class := strings.ToLower(string(pod.Status.QOSClass))
	if pod.Status.QOSClass == core.PodQOSGuaranteed {
		class = ""
	}
	path := filepath.Join(w.cluster.Cgroup, "kubepods", class, "pod"+string(pod.UID), strings.TrimPrefix(containerID, "containerd://"))
	if _, err := os.Stat(filepath.Join(root, "cgroup.controllers")); err == nil {
		return observer.Cgroup{Version: 2, Unified: filepath.Join(root, path)}
	}
	return observer.Cgroup{Version: 1, CPU: filepath.Join(root, "cpu", path), CPUAcct: filepath.Join(root, "cpuacct", path), Memory: filepath.Join(root, "memory", path)}
}

func (w *liveWatch) end(warmup time.Duration) *holding {
	time.Sleep(5 * time.Second) // for the kubelet to tell of a kill in the last second
	w.stop()
	_, err := w.readStatus()
	must(w.t, err)
	from, to := w.began.Add(warmup), w.began.Add(warmup+*length)
	for _, u := range w.Containers {
		var first observer.Sample
		for _, s := range u.samples {
			switch span := s.At.Sub(first.At); {
			case s.At.Before(from) || s.At.After(to):
			case first.CPU == nil || s.Instance != first.Instance:
				first = s
			case span >= cpuWindow-time.Second/2:
				u.CPU, first = append(u.CPU, (*s.CPU-*first.CPU).Seconds()/span.Seconds()), s
			}
		}
	}
	return &w.holding
}

func (u *liveUse) kills() (sum int64) {
	for n := range maps.Values(u.OOMKills) {
		sum += n
	}
	return sum
}

// cpu is in cores; it needs one window at least.
func (u *liveUse) cpu() (mean, p95 float64) {
	for _, cores := range u.CPU {
		mean += cores / float64(len(u.CPU))
	}
	return mean, slices.Sorted(slices.Values(u.CPU))[int(math.Ceil(0.95*float64(len(u.CPU))))-1]
}

func (h *holding) killed() bool {
	return h.Gone || slices.ContainsFunc(h.Containers, func(u *liveUse) bool { return u.Restarts > 0 || u.kills() > 0 })
}

// faults are why a hold proves nothing, or the opposite; none if it held.
func (r *result) faults() (all []string) {
	h := r.Hold
	if h.Gone {
		all = append(all, "the Pod is gone")
	}
	for _, u := range h.Containers {
		if u.Restarts > 0 || u.kills() > 0 {
			all = append(all, fmt.Sprintf("%s: %s, %s", u.Applied.Container, units.Count(int(u.Restarts), "restart"), units.Count(int(u.kills()), "OOM kill")))
		}
		if u.WorkingSet == nil {
			all = append(all, "the counters of "+u.Applied.Container+" could not be read")
		}
	}
	for _, m := range h.Load.Margins {
		if m.Met == nil {
			all = append(all, "not judged: "+m.Name)
		} else if !*m.Met {
			all = append(all, "missed: "+m.Name)
		}
	}
	if h.FailedEvent != "" {
		all = append(all, h.FailedEvent)
	}
	all = append(all, h.Load.Invalid...)
	if len(all) == 0 && r.Exit != 0 {
		all = append(all, fmt.Sprintf("the load ended with exit code %d", r.Exit))
	}
	return all
}
