package copies

import (
	"maps"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	typed "k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// database is a StatefulSet with all that a copy must not take over.
const database = `{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"db","annotations":{"argocd.argoproj.io/tracking-id":"x"}},
 "spec":{"replicas":9,"serviceName":"db","selector":{"matchLabels":{"app":"db"}},
  "volumeClaimTemplates":[{"metadata":{"name":"data"}}],
  "template":{"metadata":{"labels":{"app":"db"},"annotations":{"x":"y"}},"spec":{
   "readinessGates":[{"conditionType":"target-health.elbv2.k8s.aws/db"}],"priorityClassName":"high","topologySpreadConstraints":[{}],"affinity":{"podAntiAffinity":{},"nodeAffinity":{}},
   "volumes":[{"name":"logs","persistentVolumeClaim":{"claimName":"logs"}},{"name":"config","configMap":{"name":"c"}}],
   "containers":[{"name":"app"}]}}}}`

func TestCopyOf(t *testing.T) {
	o := objects.Of(parse(t, database))
	got := newManifest(deployed.Target{Kind: deployed.StatefulSet, Namespace: "n", Object: "db"},
		deployed.CopyName("db"), o, map[string]string{"team": "a"}, false)
	selector, err := got.Selector()
	if err != nil || selector != deployed.CopyLabel+"=db-plimsoll" {
		t.Errorf("selector %s (%v)", selector, err)
	}
	template, err := got.Template()
	if err != nil || !maps.Equal(template.Labels, map[string]string{deployed.CopyLabel: "db-plimsoll", "team": "a"}) ||
		template.Annotations["x"] != "y" {
		t.Errorf("labels %v, annotations %v (%v)", template.Labels, template.Annotations, err)
	}
	if got.GetKind() != "Deployment" || got.GetName() != "db-plimsoll" || kubernetes.ManagedBy(&got) != "" ||
		got.Number(9, "spec", "replicas") != 0 || got.Text("spec", "strategy", "type") != "Recreate" {
		t.Errorf("the copy is %v", got.Object)
	}
	if original := got.GetAnnotations()[deployed.CopyAnnotation]; original != "sts/db" || !deployed.IsCopy(got) {
		t.Errorf("it is not known as the copy of sts/db, but names %q", original)
	}
	spec := template.Spec
	if spec.PriorityClassName != "" || spec.ReadinessGates != nil || spec.TopologySpreadConstraints != nil || spec.Affinity.PodAntiAffinity != nil || spec.Affinity.NodeAffinity == nil {
		t.Errorf("its Pod is %+v", spec)
	}
	for name, isEmpty := range map[string]bool{"logs": true, "config": false, "data": true} {
		found := false
		for _, v := range spec.Volumes {
			found = found || v.Name == name && (v.EmptyDir != nil) == isEmpty && v.PersistentVolumeClaim == nil
		}
		if !found {
			t.Errorf("volume %s, empty %v, is not among %+v", name, isEmpty, spec.Volumes)
		}
	}
	if text := o.Text("spec", "template", "spec", "priorityClassName"); text != "high" {
		t.Error("the object itself was changed")
	}
}

// Live Pods that may be evicted for others must not be evicted for their copy.
func TestCopyOfWhatGoesFirst(t *testing.T) {
	o := objects.Of(parse(t, database))
	for priority, keeps := range map[int32]bool{-100: true, 0: false, 1000: false} {
		pod := &core.Pod{ObjectMeta: meta.ObjectMeta{Name: "db-0", Namespace: "n", Labels: map[string]string{"app": "db"}}, Spec: core.PodSpec{Priority: &priority}}
		k := copyIn(&kubernetes.Client{Typed: typed.NewSimpleClientset(pod)},
			deployed.Target{Kind: deployed.StatefulSet, Namespace: "n", Object: "db"})
		made := newManifest(k.Original(), deployed.CopyName(k.Original().Object), o, nil,
			k.hasLowPriority(t.Context(), o))
		if class := made.Text("spec", "template", "spec", "priorityClassName"); (class == "high") != keeps {
			t.Errorf("priority %d: the copy has class %q", priority, class)
		}
	}
}

// No selector matches the copy's labels, and those that no selector needs stay.
func TestRenamedLabels(t *testing.T) {
	for _, c := range []struct {
		name      string
		selectors []string
		want      string
	}{
		{"one label", []string{"app=web"}, "app=COPY,instance=shop,team=a"},
		{"one change is enough for all", []string{"app=web,instance=shop", "instance=shop", "app=web,instance=shop,team=a"}, "app=web,instance=COPY,team=a"},
		{"two are needed", []string{"app=web", "team=a"}, "app=COPY,instance=shop,team=COPY"},
		{"any value matches", []string{"app"}, "instance=shop,team=a"},
		{"others' selectors", []string{"app=db", "zone=x"}, "app=web,instance=shop,team=a"},
		{"it selects all", []string{""}, "app=web,instance=shop,team=a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var selectors []labels.Selector
			for _, text := range c.selectors {
				s, err := labels.Parse(text)
				if err != nil {
					t.Fatal(err)
				}
				selectors = append(selectors, s)
			}
			got := renameUntilUnmatched(map[string]string{"app": "web", "instance": "shop", "team": "a"}, selectors,
				nil, "COPY")
			if got.String() != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

// By these labels a live Pod would stay off the copy's node.
func TestCopyKeepsNoLivePodAway(t *testing.T) {
	by := func(value string) *meta.LabelSelector {
		return &meta.LabelSelector{MatchLabels: map[string]string{"name": value, "by": value}}
	}
	apart := core.PodTemplateSpec{Spec: core.PodSpec{
		Affinity: &core.Affinity{PodAntiAffinity: &core.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []core.PodAffinityTerm{{LabelSelector: by("web")}}}},
		TopologySpreadConstraints: []core.TopologySpreadConstraint{
			{WhenUnsatisfiable: core.ScheduleAnyway, LabelSelector: by("shop")}, {WhenUnsatisfiable: core.DoNotSchedule, LabelSelector: by("zone")}},
	}}
	for value, keeps := range map[string]bool{"web": false, "zone": false, "shop": true} {
		apart.Labels = map[string]string{"app": "web", "name": value, "by": value}
		k := copyIn(&kubernetes.Client{Typed: typed.NewSimpleClientset()},
			deployed.Target{Kind: deployed.Deployment, Namespace: "n", Object: "web"})
		got := k.unselectedLabels(t.Context(),
			objects.Of(parse(t, `{"spec":{"selector":{"matchLabels":{"app":"web"}}}}`)), apart)
		if got["app"] != "web-plimsoll" || (got["name"] == value && got["by"] == value) != keeps {
			t.Errorf("%s: labels %v", value, got)
		}
	}
}

func TestNotCopied(t *testing.T) {
	onNode := []core.Volume{{Name: "log", VolumeSource: core.VolumeSource{HostPath: &core.HostPathVolumeSource{Path: "/var/log"}}}}
	container := func(c core.Container) []core.Container { return []core.Container{c} }
	for want, spec := range map[string]core.PodSpec{
		"":              {Volumes: onNode, Containers: container(core.Container{VolumeMounts: []core.VolumeMount{{Name: "log", ReadOnly: true}, {Name: "tmp"}}})},
		"hostPath":      {Volumes: onNode, Containers: container(core.Container{VolumeMounts: []core.VolumeMount{{Name: "log"}}})},
		"hostPort":      {Containers: container(core.Container{Ports: []core.ContainerPort{{HostPort: 80}}})},
		"volumeDevices": {Containers: container(core.Container{VolumeDevices: []core.VolumeDevice{{Name: "data"}}})},
		"hostNetwork":   {HostNetwork: true},
	} {
		if got := kubernetes.Uncopied(core.PodTemplateSpec{Spec: spec}); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q, want %q", got, want)
		}
	}
	var dapr core.PodTemplateSpec
	dapr.Annotations = map[string]string{"dapr.io/enabled": "true", "dapr.io/app-id": "web"}
	if got := kubernetes.Uncopied(dapr); !strings.Contains(got, "Dapr") {
		t.Errorf("%q for a Pod with Dapr's sidecar", got)
	}
}

// The API server refuses an emptyDir as a block device.
func TestCopyKeepsEphemeralDevices(t *testing.T) {
	o := objects.Of(parse(t, `{"spec":{"template":{"spec":{"volumes":[{"name":"raw","ephemeral":{}},{"name":"tmp","ephemeral":{}}],
 "containers":[{"name":"app","volumeDevices":[{"name":"raw","devicePath":"/dev/raw"}]}]}}}}`))
	before, _ := o.Template()
	got, err := newManifest(deployed.Target{Kind: deployed.Deployment, Object: "web"}, deployed.CopyName("web"), o, nil,
		false).Template()
	if why := kubernetes.Uncopied(before); why != "" || err != nil || got.Spec.Volumes[0].Ephemeral == nil || got.Spec.Volumes[1].EmptyDir == nil {
		t.Errorf("volumes %+v (%s, %v)", got.Spec.Volumes, why, err)
	}
}

// Two copies of one workload need two names. Only its own Lease shows that an object with such a name is not the user's.
func TestCopyWithANameOfItsOwn(t *testing.T) {
	name := deployed.CopyName("db-2")
	made := newManifest(deployed.Target{Kind: deployed.StatefulSet, Object: "db"}, name, objects.Of(parse(t, database)),
		nil, false)
	if made.GetName() != name || deployed.IsCopy(made) {
		t.Errorf("%s, which no Lease owns, counts as a copy: %v", made.GetName(), deployed.IsCopy(made))
	}
	if made.SetOwnerReferences([]meta.OwnerReference{
		{Kind: "Lease", Name: deployed.CopyLease(name)},
	}); !deployed.IsCopy(made) {
		t.Error("its Lease owns it, and it is no copy")
	}
}
