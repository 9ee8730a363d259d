package serving

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	typed "k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

func TestTheLogsOfOldAndNewPodsAreToldApart(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/web-new/") {
			fmt.Fprintln(w, "java.lang.OutOfMemoryError: Java heap space")
		}
	}))
	defer server.Close()
	clientset, err := typed.NewForConfig(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	podWith := func(name, memory string) *core.Pod {
		p := &core.Pod{Spec: core.PodSpec{Containers: []core.Container{{Name: "app"}}}}
		p.Namespace, p.Name = "shop", name
		p.Spec.Containers[0].Resources.Limits = core.ResourceList{core.ResourceMemory: resource.MustParse(memory)}
		running := core.ContainerState{Running: &core.ContainerStateRunning{}}
		p.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: running}}
		return p
	}
	old, fresh := podWith("web-old", "1Gi"), podWith("web-new", "608Mi")
	d := Deployed{
		client:  &kubernetes.Client{Typed: clientset},
		present: deployed.Present{Template: core.PodTemplateSpec{Spec: fresh.Spec}, Pods: []*core.Pod{old, fresh}},
	}
	change := production.Change{Before: deployed.SettingsIn(old.Spec), After: deployed.SettingsIn(fresh.Spec)}
	heaps := d.readHeaps(t.Context(), change)
	if got := heaps.Text(); !strings.HasSuffix(got, "java.lang.OutOfMemoryError once (the old Pods did not log it)") {
		t.Error(got)
	}
}
