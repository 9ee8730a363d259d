package past

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
)

type fields = map[string]any

// Amounts leave out what is 0.
func Amounts(cpu scenarios.MilliCPU, memory scenarios.Bytes) core.ResourceList {
	list := core.ResourceList{}
	if cpu > 0 {
		list[core.ResourceCPU] = *resource.NewMilliQuantity(int64(cpu), resource.DecimalSI)
	}
	if memory > 0 {
		list[core.ResourceMemory] = *resource.NewQuantity(int64(memory), resource.BinarySI)
	}
	return list
}

// Create makes the workload, its autoscalers, and the Pods that its controllers and the kubelets would.
func (w Workload) Create(t *testing.T, c kubernetes.Interface) {
	create(t, c, "v1", "Namespace", "", w.Namespace, fields{})
	app := core.Container{Name: "app", Image: cmp.Or(w.Image, "shop/app:1")}
	app.Resources.Requests = Amounts(w.Today.CPURequest, w.Today.MemoryRequest)
	app.Resources.Limits = Amounts(w.Today.CPULimit, w.Today.MemoryLimit)
	app.Ports = []core.ContainerPort{{Name: "http", ContainerPort: 8080}}
	for name, value := range w.Env {
		app.Env = append(app.Env, core.EnvVar{Name: name, Value: value})
	}
	template := core.PodTemplateSpec{Spec: core.PodSpec{Containers: []core.Container{app}}}
	template.Labels = map[string]string{"app": w.Name}
	kind, replicas := cmp.Or(w.Kind, "Deployment"), 0
	for i, pod := range w.Pods {
		if pod.Until == 0 && pod.Elsewhere == "" {
			replicas++
			w.createPod(t, c, i, *template.DeepCopy())
		}
	}
	spec := fields{"selector": fields{"matchLabels": template.Labels}, "template": template}
	if kind != "DaemonSet" {
		spec["replicas"] = replicas
	}
	create(t, c, "apps/v1", kind, w.Namespace, w.Name, fields{"spec": spec})
	w.createAutoscalers(t, c, fields{"apiVersion": "apps/v1", "kind": kind, "name": w.Name}, replicas)
}

func (w Workload) createPod(t *testing.T, c kubernetes.Interface, i int, template core.PodTemplateSpec) {
	pod := &core.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	owner := meta.OwnerReference{APIVersion: "apps/v1", Kind: w.Kind, Name: w.Name, UID: "1", Controller: new(true)}
	if w.Kind == "" {
		owner.Kind, owner.Name, pod.Labels["pod-template-hash"] = "ReplicaSet", w.Name+"-"+templateHash, templateHash
	}
	pod.Name, pod.Spec.NodeName, pod.OwnerReferences = w.podName(i), w.nodeName(i), []meta.OwnerReference{owner}
	pod, err := c.CoreV1().Pods(w.Namespace).Create(t.Context(), pod, meta.CreateOptions{})
	must(t, err)
	running := core.ContainerStateRunning{StartedAt: meta.NewTime(time.Now().Add(-cmp.Or(w.Pods[i].From, Length)))}
	pod.Status.Phase = core.PodRunning
	pod.Status.ContainerStatuses = []core.ContainerStatus{{Name: "app", State: core.ContainerState{Running: &running}}}
	_, err = c.CoreV1().Pods(w.Namespace).UpdateStatus(t.Context(), pod, meta.UpdateOptions{})
	must(t, err)
}

func (w Workload) createAutoscalers(t *testing.T, c kubernetes.Interface, target fields, replicas int) {
	var metrics []fields
	for _, name := range slices.Sorted(maps.Keys(w.Targets)) {
		aim := fields{"type": "Utilization", "averageUtilization": w.Targets[name]}
		metrics = append(metrics, fields{"type": "Resource", "resource": fields{"name": name, "target": aim}})
	}
	if len(metrics) > 0 {
		spec := fields{"scaleTargetRef": target, "minReplicas": replicas, "maxReplicas": 20, "metrics": metrics}
		create(t, c, "autoscaling/v2", "HorizontalPodAutoscaler", w.Namespace, w.Name, fields{"spec": spec})
	}
	if w.VPA == "" {
		return
	}
	const group, kind = "autoscaling.k8s.io", "VerticalPodAutoscaler"
	anything := fields{"openAPIV3Schema": fields{"type": "object", "x-kubernetes-preserve-unknown-fields": true}}
	create(t, c, "apiextensions.k8s.io/v1", "CustomResourceDefinition", "", plural(kind)+"."+group, fields{"spec": fields{
		"group": group, "scope": "Namespaced", "names": fields{"kind": kind, "plural": plural(kind)},
		"versions": []fields{{"name": "v1", "served": true, "storage": true, "schema": anything}},
	}})
	policy := fields{"containerName": "*", "maxAllowed": fields{"cpu": w.VPA}}
	spec := fields{"targetRef": target, "resourcePolicy": fields{"containerPolicies": []fields{policy}}}
	create(t, c, group+"/v1", kind, w.Namespace, w.Name, fields{"spec": spec})
}

func plural(kind string) string { return strings.ToLower(kind) + "s" }

// create leaves an object that exists, and waits for a kind that is new.
func create(t *testing.T, c kubernetes.Interface, version, kind, namespace, name string, object fields) {
	object["apiVersion"], object["kind"] = version, kind
	object["metadata"] = fields{"name": name, "annotations": fields{"api-approved.kubernetes.io": "unapproved, a test"}}
	body, err := json.Marshal(object)
	must(t, err)
	path := "/apis/" + version
	if version == "v1" {
		path = "/api/v1"
	}
	if namespace != "" {
		path += "/namespaces/" + namespace
	}
	kube.Await(t, kind, func(ctx context.Context) bool {
		request := c.Discovery().RESTClient().Post().AbsPath(path, plural(kind))
		err = request.SetHeader("Content-Type", "application/json").Body(body).Do(ctx).Error()
		return !apierrors.IsNotFound(err)
	})
	if !apierrors.IsAlreadyExists(err) {
		must(t, err)
	}
}
