package incluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	typed "k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// loggingPods serves one Ready Pod and its log: an old one, and a new one from the change on.
type loggingPods struct {
	changed time.Time
	oldLog  string
	// newLog appears after so long.
	newLog    string
	after     time.Duration
	forbidden bool
}

func (l *loggingPods) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	hash, log := "old", l.oldLog
	if !l.changed.IsZero() {
		hash, log = "new", "started\n"
		if time.Since(l.changed) >= l.after {
			log += l.newLog
		}
	}
	switch {
	case !strings.HasSuffix(r.URL.Path, "/log"):
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(core.PodList{Items: []core.Pod{readyPod(hash)}}); err != nil {
			return nil, err
		}
	case l.forbidden:
		http.Error(w, "forbidden", http.StatusForbidden)
	default:
		fmt.Fprint(w, log)
	}
	return w.Result(), nil
}

func readyPod(hash string) (p core.Pod) {
	p.Namespace, p.Name = "shop", "web-"+hash+"-x"
	p.Labels = map[string]string{"app": "web", "pod-template-hash": hash}
	p.OwnerReferences = []meta.OwnerReference{{Kind: "ReplicaSet", Name: "web-" + hash, Controller: new(true)}}
	p.Status.Phase = core.PodRunning
	p.Status.Conditions = []core.PodCondition{
		{Type: core.PodReady, Status: core.ConditionTrue, LastTransitionTime: meta.Now()},
	}
	p.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", Ready: true}}
	p.Status.ContainerStatuses[0].State.Running = &core.ContainerStateRunning{}
	return p
}

func deploymentWith(t *testing.T, memory string) (o objects.Object) {
	t.Helper()
	err := o.UnmarshalJSON([]byte(`{"apiVersion": "apps/v1", "kind": "Deployment",
		"metadata": {"namespace": "shop", "name": "web", "uid": "u", "resourceVersion": "1"},
		"spec": {"selector": {"matchLabels": {"app": "web"}}, "template": {"spec": {
			"containers": [{"name": "app", "resources": {"limits": {"memory": "` + memory + `"}}}]}}}}`))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// rollOut follows a change from 1Gi to memory. It returns the limit that the workload has in the end, and all that
// it said.
func rollOut(t *testing.T, pods *loggingPods, memory string) (limit, said string) {
	t.Helper()
	before, after := deploymentWith(t, "1Gi"), deploymentWith(t, memory)
	clientset, err := typed.NewForConfig(&rest.Config{Host: "http://127.0.0.1", Transport: pods, QPS: -1})
	target, targetErr := deployed.ParseTarget("shop", "deploy/web")
	if err := errors.Join(err, targetErr); err != nil {
		t.Fatal(err)
	}
	client := &kubernetes.Client{
		Typed:   clientset,
		Dynamic: dynamicfake.NewSimpleDynamicClient(runtime.NewScheme(), after.DeepCopy()),
	}
	var doubts []string
	change := workloadChange{
		client: client, target: target, settings: trial.Settings{{Container: "app"}},
		patience: time.Minute, say: func(string) {}, doubts: &doubts,
	}
	err = (&rollout{workloadChange: change, before: before, after: after}).follow(t.Context(), func() error {
		pods.changed = time.Now()
		return nil
	})
	if err != nil && !errors.Is(err, ErrUndone) {
		t.Fatal(err)
	}
	if err != nil {
		doubts = append(doubts, err.Error())
	}
	now, err := target.Store(client).Read(t.Context(), "web")
	if err != nil {
		t.Fatal(err)
	}
	template, _ := now.Template()
	return template.Spec.Containers[0].Resources.Limits.Memory().String(), strings.Join(doubts, "\n")
}

func TestAHeapThatRunsOutUndoesTheChange(t *testing.T) {
	const ranOut = "user secret@example.com: java.lang.OutOfMemoryError: Java heap space\n"
	for name, c := range map[string]struct {
		pods              loggingPods
		memory, end, says string
	}{
		"all is well": {loggingPods{}, "608Mi", "608Mi", ""},
		"at its start": {
			loggingPods{newLog: ranOut + ranOut}, "608Mi", "1Gi",
			"logged java.lang.OutOfMemoryError 2 times (the old Pods did not log it)",
		},
		"in the last second": {
			loggingPods{newLog: ranOut, after: steadyTime + time.Second}, "608Mi", "1Gi", "was undone",
		},
		"as before, less memory": {loggingPods{oldLog: ranOut, newLog: ranOut}, "608Mi", "1Gi", "logged it too, once"},
		"as before, more memory": {loggingPods{oldLog: ranOut, newLog: ranOut}, "2Gi", "2Gi", "The change stays"},
		"cured":                  {loggingPods{oldLog: ranOut}, "2Gi", "2Gi", ""},
		"no right to read logs":  {loggingPods{forbidden: true}, "608Mi", "608Mi", "It is not known whether a heap"},
	} {
		synctest.Test(t, func(t *testing.T) {
			end, said := rollOut(t, &c.pods, c.memory)
			if end != c.end || !strings.Contains(said, c.says) || (said == "") != (c.says == "") {
				t.Errorf("%s: it ends with %s: %s", name, end, said)
			}
			if strings.Contains(said, "secret") {
				t.Errorf("%s: it shows a line of the log: %s", name, said)
			}
		})
	}
}
