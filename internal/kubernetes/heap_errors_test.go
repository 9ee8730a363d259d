package kubernetes

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
)

func TestHeapErrorsOfAContainerThatEnded(t *testing.T) {
	const name = "JavaScript heap out of memory"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		if query.Get("container") != "app" || query.Get("limitBytes") == "" || query.Get("sinceTime") == "" {
			t.Errorf("it asks for %s", r.URL)
		}
		if query.Get("previous") == "true" {
			fmt.Fprintln(w, "FATAL ERROR: Reached heap limit Allocation failed - "+name)
		}
	}))
	defer server.Close()
	clientset, err := kubernetes.NewForConfig(&rest.Config{Host: server.URL, QPS: -1})
	if err != nil {
		t.Fatal(err)
	}
	restarted, starting := &corev1.Pod{}, &corev1.Pod{}
	restarted.Namespace, restarted.Name = "shop", "web-1"
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 134}}
	restarted.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: "app", State: running, LastTerminationState: ended},
		{Name: "proxy", State: running},
	}
	starting.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app"}}
	pods := append(slices.Repeat([]*corev1.Pod{restarted}, heapLogPods+3), starting)

	got := (&Client{Typed: clientset}).HeapErrors(t.Context(), pods, []string{"app"}, time.Now())
	want := []runtimes.HeapError{{Container: "app", Name: name, Lines: heapLogPods}}
	if !slices.Equal(got.Errors, want) || got.Skipped != 3 || got.Unread != "" {
		t.Errorf("%+v", got)
	}
}

func TestALogThatIsNotWholeIsNotFine(t *testing.T) {
	const ranOut = "java.lang.OutOfMemoryError: Java heap space\n"
	counts, err := countHeapErrors(strings.NewReader(ranOut + strings.Repeat("x", heapLogBytes)))
	if err == nil || len(counts.errors) != 1 {
		t.Errorf("too large: %v, %v", counts, err)
	}
	if _, err := countHeapErrors(strings.NewReader(lostLog + "containerd://0123")); err == nil {
		t.Error("a log that the kubelet has removed is read")
	}
	counts, err = countHeapErrors(strings.NewReader(strings.Repeat("x", 1<<20) + "\n" + ranOut))
	if err != nil || len(counts.errors) != 1 {
		t.Errorf("after a long line: %v, %v", counts, err)
	}
}

func TestALogSaysWhenItBegins(t *testing.T) {
	log := "2026-12-17T11:47:00.123456789Z started\n2026-12-17T12:00:00Z Out of memory.\n"
	got, err := countHeapErrors(strings.NewReader(log))
	if err != nil || got.lines != 2 || got.begins.Minute() != 47 || len(got.errors) != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}
