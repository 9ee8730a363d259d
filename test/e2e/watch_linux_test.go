package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// terminal is a real one, with a shell in it.
type terminal struct {
	t      testing.TB
	socket string
}

func newTerminal(t testing.TB, width, height int) terminal {
	t.Helper()
	tier.Integration(t)
	if _, err := exec.LookPath("tmux"); err != nil {
		t.Skip("needs tmux: apt-get install tmux")
	}
	term := terminal{t, filepath.Join(t.TempDir(), "tmux")}
	t.Cleanup(func() { exec.Command("tmux", "-S", term.socket, "kill-server").Run() }) //nolint:errcheck // it may have ended
	term.tmux("-f", "/dev/null", "new-session", "-d", "-x", strconv.Itoa(width), "-y", strconv.Itoa(height), "env", "PS1=$ ", "bash", "--norc")
	return term
}

func (term terminal) tmux(args ...string) string {
	term.t.Helper()
	out, err := exec.Command("tmux", append([]string{"-S", term.socket}, args...)...).CombinedOutput()
	if err != nil {
		term.t.Fatalf("tmux %v: %v\n%s", args, err, out)
	}
	return string(out)
}

func (term terminal) press(keys ...string) { term.tmux(append([]string{"send-keys"}, keys...)...) }

// awaits returns the screen once it shows text.
func (term terminal) awaits(text string) string {
	term.t.Helper()
	shown := ""
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if shown = term.tmux("capture-pane", "-p"); strings.Contains(shown, text) {
			return shown
		}
	}
	term.t.Fatalf("%q does not appear on:\n%s", text, shown)
	return ""
}

// isRestored checks that the shell has its terminal back: lines are edited and echoed, and the cursor is there.
func (term terminal) isRestored() {
	term.t.Helper()
	term.press("clear; stty -a | grep -qw -- '-icanon\\|-echo' || echo terminal is as it w''as", "Enter")
	term.awaits("terminal is as it was")
	if flags := term.tmux("display-message", "-p", "#{alternate_on} #{cursor_flag}"); strings.TrimSpace(flags) != "0 1" {
		term.t.Errorf("alternate screen and cursor are %s", flags)
	}
}

const (
	manyPods  = 300
	manyNodes = 10
)

// manyPodsCluster answers like an API server with 300 Pods on 10 nodes, whose counters grow.
func manyPodsCluster(t testing.TB) (kubeconfig string) {
	t.Helper()
	began := time.Now()
	var pods corev1.PodList
	pods.ResourceVersion = "1"
	for i := range manyPods {
		name := fmt.Sprintf("web-%03d", i)
		amounts := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m"), corev1.ResourceMemory: resource.MustParse("256Mi")}
		pods.Items = append(pods.Items, corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "shop", ResourceVersion: "1"},
			Spec: corev1.PodSpec{NodeName: fmt.Sprintf("node-%d", i%manyNodes),
				Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{Requests: amounts, Limits: amounts}}}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{Name: "app", ContainerID: "containerd://" + name}}},
		})
	}
	answer := func(w http.ResponseWriter, v any) {
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(v) //nolint:errcheck // the client has gone
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/version", func(w http.ResponseWriter, _ *http.Request) { answer(w, map[string]string{}) })
	mux.HandleFunc("/api/v1/pods", func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.FormValue("sendInitialEvents") != "":
			w.WriteHeader(http.StatusUnprocessableEntity)
			answer(w, metav1.Status{Status: "Failure", Reason: metav1.StatusReasonInvalid, Code: http.StatusUnprocessableEntity})
		case r.FormValue("watch") != "":
			w.WriteHeader(http.StatusOK)
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		default:
			answer(w, pods)
		}
	})
	mux.HandleFunc("/apis/autoscaling/v2/horizontalpodautoscalers", func(w http.ResponseWriter, _ *http.Request) { answer(w, map[string]any{"items": []any{}}) })
	mux.HandleFunc("/api/v1/nodes/{node}/proxy/metrics/cadvisor", func(w http.ResponseWriter, r *http.Request) {
		now := time.Now()
		for i, p := range pods.Items {
			if p.Spec.NodeName != r.PathValue("node") {
				continue
			}
			labels := fmt.Sprintf(`{container="app",id="/kubepods/pod%s/%s",image="web",name="%s",namespace="shop",pod="%s"}`, p.Name, p.Name, p.Name, p.Name)
			seconds := now.Sub(began).Seconds()
			for name, value := range map[string]float64{
				"container_cpu_usage_seconds_total": seconds * float64(i) / 700, "container_cpu_cfs_periods_total": float64(int(seconds * 10)),
				"container_cpu_cfs_throttled_periods_total": float64(int(seconds * 10 * float64(i) / 1000)), "container_memory_working_set_bytes": float64(i) * (1 << 19),
				"container_oom_events_total": 0, "container_fs_reads_total": 1, "container_network_receive_bytes_total": 1,
			} {
				fmt.Fprintf(w, "%s%s %g %d\n", name, labels, value, now.UnixMilli())
			}
		}
	})
	server := httptest.NewServer(mux)
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	kubeconfig = filepath.Join(t.TempDir(), "kubeconfig")
	text := fmt.Sprintf("{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], users: [{name: u, user: {}}], clusters: [{name: c, cluster: {server: %q}}]}", server.URL)
	if err := os.WriteFile(kubeconfig, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return kubeconfig
}

// A person chooses, opens, goes back, resizes and leaves.
func TestWatchManyPods(t *testing.T) {
	t.Parallel() // nothing is measured
	program, kubeconfig := built.Program(t, "cmd/plimsoll"), manyPodsCluster(t)
	term := newTerminal(t, 200, 60)
	term.press(fmt.Sprintf("%s watch -A --kubeconfig %s; echo code $?", program, kubeconfig), "Enter")
	contains(t, term.awaits("throttled in"), "300 Pods", "kubelet")
	chosen := func() string { return regexp.MustCompile(`› (web-\d+)`).FindString(term.awaits("› web-")) }
	first := chosen()
	term.press("j")
	for end := time.Now().Add(time.Minute); chosen() == first && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
	}
	if chosen() == first {
		t.Errorf("j leaves the cursor at %s", first)
	}
	term.press("Enter")
	term.awaits("10 minutes ago")
	term.press("Escape")
	term.tmux("resize-window", "-x", "80", "-y", "24")
	term.awaits("› web-")
	term.press("C-c")
	term.awaits("code 0")
	term.isRestored()
}

// BenchmarkWatchManyPods measures what the watch costs. It should stay below 3% of a core and 60 MiB.
func BenchmarkWatchManyPods(b *testing.B) {
	term := newTerminal(b, 200, 60)
	term.press(fmt.Sprintf("%s watch -A --kubeconfig %s", built.Program(b, "cmd/plimsoll"), manyPodsCluster(b)), "Enter")
	term.awaits("throttled in")
	pid := strings.TrimSpace(term.tmux("display-message", "-p", "#{pane_pid}"))
	child, err := os.ReadFile(fmt.Sprintf("/proc/%s/task/%s/children", pid, pid))
	if err != nil {
		b.Fatal(err)
	}
	process := strings.TrimSpace(string(child))
	before := cpuOf(b, process)
	for b.Loop() {
		time.Sleep(45 * time.Second) // a few rounds of all counters
	}
	b.ReportMetric(100*(cpuOf(b, process)-before).Seconds()/b.Elapsed().Seconds(), "%-of-a-core")
	b.ReportMetric(float64(ownMemoryOf(b, process)>>20), "MiB")
}

// Ctrl-C on the full screen of a search ends it in order: the terminal is restored, the result is printed, and no process is left.
func TestInterruptOnFullScreen(t *testing.T) {
	t.Parallel() // nothing is measured
	f := newFolder(t, "check.yaml")
	for _, state := range []string{"while it starts", "under load"} {
		t.Run(state, func(t *testing.T) {
			term := newTerminal(t, 120, 40)
			term.press(fmt.Sprintf("cd %s; %s tune --report-dir reports; echo code $?", f, built.Program(t, "cmd/plimsoll")), "Enter")
			if state == "under load" {
				term.awaits("p99")
			} else {
				term.awaits("tuning")
			}
			term.press("C-c")
			term.awaits("code 3")
			term.isRestored()
		})
	}
}

// cpuOf is the CPU time of a process so far, in user and system mode (man 5 proc; 100 ticks a second).
func cpuOf(t testing.TB, process string) time.Duration {
	t.Helper()
	text, err := os.ReadFile("/proc/" + process + "/stat")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(rest)
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * 10 * time.Millisecond
}

// ownMemoryOf leaves out the pages of the program's file: some 40 MiB, which the kernel shares and can drop.
func ownMemoryOf(t testing.TB, process string) int {
	t.Helper()
	text, err := os.ReadFile("/proc/" + process + "/status")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(text), "RssAnon:")
	kib, err := strconv.Atoi(strings.Fields(after)[0])
	if err != nil {
		t.Fatal(err)
	}
	return kib << 10
}
