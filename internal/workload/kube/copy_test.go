package kube

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic/fake"
	typed "k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/scenarios"
)

// database is a StatefulSet with all that a copy must not take over.
const database = `{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"db","annotations":{"argocd.argoproj.io/tracking-id":"x"}},
 "spec":{"replicas":9,"serviceName":"db","selector":{"matchLabels":{"app":"db"}},
  "volumeClaimTemplates":[{"metadata":{"name":"data"}}],
  "template":{"metadata":{"labels":{"app":"db"},"annotations":{"x":"y"}},"spec":{
   "readinessGates":[{"conditionType":"target-health.elbv2.k8s.aws/db"}],"priorityClassName":"high","topologySpreadConstraints":[{}],"affinity":{"podAntiAffinity":{},"nodeAffinity":{}},
   "volumes":[{"name":"logs","persistentVolumeClaim":{"claimName":"logs"}},{"name":"config","configMap":{"name":"c"}}],
   "containers":[{"name":"app"}]}}}}`

// copyIn is a copy of t that has read nothing yet.
func copyIn(c *kubernetes.Client, t Target) *Copy {
	made := Target{kind: deployment, Namespace: t.Namespace, Object: CopyName(t.Object)}
	k := &Copy{Kube: &Kube{held: held{client: c, target: made, run: "R"}, deployed: deployed{cluster: c, original: t}}}
	k.subject = k
	return k
}

func TestCopyOf(t *testing.T) {
	o := objects.Of(parse(t, database))
	got := copyOf(Target{kind: statefulSet, Namespace: "n", Object: "db"}, CopyName("db"), o, map[string]string{"team": "a"}, false)
	selector, err := got.Selector()
	if err != nil || selector != copyLabel+"=db-plimsoll" {
		t.Errorf("selector %s (%v)", selector, err)
	}
	template, err := got.Template()
	if err != nil || !maps.Equal(template.Labels, map[string]string{copyLabel: "db-plimsoll", "team": "a"}) || template.Annotations["x"] != "y" {
		t.Errorf("labels %v, annotations %v (%v)", template.Labels, template.Annotations, err)
	}
	if got.GetKind() != "Deployment" || got.GetName() != "db-plimsoll" || kubernetes.ManagedBy(&got) != "" ||
		got.Number(9, "spec", "replicas") != 0 || got.Text("spec", "strategy", "type") != "Recreate" {
		t.Errorf("the copy is %v", got.Object)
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
		k := copyIn(&kubernetes.Client{Typed: typed.NewSimpleClientset(pod)}, Target{kind: statefulSet, Namespace: "n", Object: "db"})
		made := copyOf(k.original, CopyName(k.original.Object), o, nil, k.goesFirst(t.Context(), o))
		if class := made.Text("spec", "template", "spec", "priorityClassName"); (class == "high") != keeps {
			t.Errorf("priority %d: the copy has class %q", priority, class)
		}
	}
}

// What somebody saved under a name of their own is theirs: it is never deleted.
func TestIsCopy(t *testing.T) {
	long := strings.Repeat("a", 60)
	for _, c := range []struct {
		name, of string
		want     bool
	}{
		{"web-plimsoll", "deploy/web", true},
		{CopyName(long), "sts/" + long, true},
		{"web-small", "deploy/web", false},
		{"web-plimsoll", "", false},
	} {
		var o objects.Object
		o.SetName(c.name)
		o.SetAnnotations(map[string]string{copyAnnotation: c.of})
		if got := isCopy(o); got != c.want {
			t.Errorf("%s of %q: %v, want %v", c.name, c.of, got, c.want)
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
			got := renamed(map[string]string{"app": "web", "instance": "shop", "team": "a"}, selectors, nil, "COPY")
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
		k := copyIn(&kubernetes.Client{Typed: typed.NewSimpleClientset()}, Target{kind: deployment, Namespace: "n", Object: "web"})
		got := k.unselected(t.Context(), objects.Of(parse(t, `{"spec":{"selector":{"matchLabels":{"app":"web"}}}}`)), apart)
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

// A Pod of the copy has a name that begins with all of the copy's: generated names keep 58 characters.
func TestCopyName(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{"web", strings.Repeat("a", 48), strings.Repeat("a", 49), strings.Repeat("a", 50), strings.Repeat("b.", 126) + "b"} {
		got := CopyName(name)
		if len(got)+len("-") > podPrefix || !strings.HasSuffix(got, "-plimsoll") || strings.Contains(got, ".-") || seen[got] {
			t.Errorf("the copy of %s is %s", name, got)
		}
		seen[got] = true
	}
	if CopyName("web") != "web-plimsoll" {
		t.Error("a short name changed")
	}
}

// A copy that does not start with the limits of the live Pods is no finding about limits, unless it ran out of memory.
func TestCopyFails(t *testing.T) {
	crashed := func(reason string) core.PodStatus {
		return core.PodStatus{ContainerStatuses: []core.ContainerStatus{{Name: "app", LastTerminationState: core.ContainerState{
			Terminated: &core.ContainerStateTerminated{ExitCode: 1, Reason: reason}}}}}
	}
	live := scenarios.Resources{CPULimit: 500, MemoryLimit: 100 << 20}
	for _, c := range []struct {
		name   string
		now    scenarios.Resources
		reason string
		fails  bool
	}{
		{"the same limits", live, "Error", true},
		{"no limits", scenarios.Resources{}, "Error", true},
		{"less CPU", scenarios.Resources{CPULimit: 100, MemoryLimit: 100 << 20}, "Error", false},
		{"out of memory", live, "OOMKilled", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			pod := pods("n")[0]
			pod.Status = crashed(c.reason)
			k := copyIn(nil, Target{kind: deployment, Object: "web"})
			k.mark, k.settings, k.watch = "R-2", settingsOf("app", c.now), &watch{pods: map[types.UID]*core.Pod{"": pod}}
			k.file.Workload.Containers = []scenarios.Container{{Name: "app", Resources: live}}
			if err := k.fails(); (err != nil) != c.fails || err != nil && !strings.Contains(err.Error(), "Pod p0: container app: its readiness probe fails; it ended with exit code 1 (Error)") {
				t.Errorf("%v", err)
			}
		})
	}
}

// A copy has no Pods at first. That is no rollout that is complete, although the watch still shows the object as it was made.
func TestCopyIsNotReadyWithoutPods(t *testing.T) {
	made := objects.Of(parse(t, `{"metadata":{"generation":1},"spec":{"replicas":0},"status":{"observedGeneration":1}}`))
	changed := objects.Of(parse(t, `{"metadata":{"generation":2},"spec":{"replicas":1},"status":{"observedGeneration":1}}`))
	k := copyIn(nil, Target{kind: deployment, Object: "web"})
	k.mark, k.changed, k.watch = "R-1", changed, &watch{object: made, changed: make(chan struct{})}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if ready, err := k.await(ctx); ready || err == nil {
		t.Errorf("ready %v (%v)", ready, err)
	}
}

// A run that wakes up after its deadline leaves the copy of the next run alone.
func TestOnlyTheOwnCopyIsDeleted(t *testing.T) {
	for made, stays := range map[types.UID]bool{"earlier": true, "this": false} {
		there := copyOf(Target{kind: deployment, Namespace: "shop", Object: "web"}, CopyName("web"), objects.Of(parse(t, database)), nil, false)
		there.SetUID("this")
		k := heldOf(&kubernetes.Client{Dynamic: fake.NewSimpleDynamicClient(runtime.NewScheme(), &there.Unstructured)},
			Target{kind: deployment, Namespace: "shop", Object: there.GetName()}, Options{})
		k.made = made
		done, err := k.deleteCopy(t.Context())
		if _, gone := k.objects.Read(t.Context(), there.GetName()); !done || err != nil || (gone == nil) != stays {
			t.Errorf("it made %q: done %v (%v), and then %v", made, done, err, gone)
		}
	}
}

// client-go blames its rate limiter if a call can't end before the deadline. The cause is a node that takes its time.
func TestSlowDeletionNamesThePod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		made := copyOf(Target{kind: deployment, Namespace: "shop", Object: "web"}, CopyName("web"), objects.Of(parse(t, database)), nil, false)
		cluster := fake.NewSimpleDynamicClient(runtime.NewScheme(), &made.Unstructured)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		cluster.PrependReactor("*", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
			if end, _ := ctx.Deadline(); time.Until(end) < time.Second {
				return true, nil, errors.New("client rate limiter Wait returned an error")
			}
			return a.GetVerb() == "delete", nil, nil
		})
		k := heldOf(&kubernetes.Client{Dynamic: cluster}, Target{kind: deployment, Namespace: "shop", Object: made.GetName()}, Options{})
		k.watch = &watch{pods: map[types.UID]*core.Pod{"": {ObjectMeta: meta.ObjectMeta{Name: "web-plimsoll-1"}, Spec: core.PodSpec{NodeName: "slow"}}}}
		const want = "deploy/web-plimsoll is deleted, but after 1m0s the cluster has not yet ended Pod web-plimsoll-1 on node slow;"
		if _, err := k.deleteCopy(ctx); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	})
}

// The API server refuses an emptyDir as a block device.
func TestCopyKeepsEphemeralDevices(t *testing.T) {
	o := objects.Of(parse(t, `{"spec":{"template":{"spec":{"volumes":[{"name":"raw","ephemeral":{}},{"name":"tmp","ephemeral":{}}],
 "containers":[{"name":"app","volumeDevices":[{"name":"raw","devicePath":"/dev/raw"}]}]}}}}`))
	before, _ := o.Template()
	got, err := copyOf(Target{kind: deployment, Object: "web"}, CopyName("web"), o, nil, false).Template()
	if why := kubernetes.Uncopied(before); why != "" || err != nil || got.Spec.Volumes[0].Ephemeral == nil || got.Spec.Volumes[1].EmptyDir == nil {
		t.Errorf("volumes %+v (%s, %v)", got.Spec.Volumes, why, err)
	}
}

// Two copies of one workload need two names. Only its own Lease shows that an object with such a name is not the user's.
func TestCopyWithANameOfItsOwn(t *testing.T) {
	name := CopyName("db-2")
	made := copyOf(Target{kind: statefulSet, Object: "db"}, name, objects.Of(parse(t, database)), nil, false)
	if made.GetName() != name || isCopy(made) {
		t.Errorf("%s, which no Lease owns, counts as a copy: %v", made.GetName(), isCopy(made))
	}
	if made.SetOwnerReferences([]meta.OwnerReference{{Kind: "Lease", Name: CopyLease(name)}}); !isCopy(made) {
		t.Error("its Lease owns it, and it is no copy")
	}
}
