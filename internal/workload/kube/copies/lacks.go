package copies

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// lacks returns a sentence for each thing that the workload has or would get with a deploy, and that the copy does
// without. None of them keeps the copy from starting for certain, so the user decides.
func (k *Copy) lacks(ctx context.Context) []string {
	all := slices.Clone(k.sourceLacks)
	if k.Next() != nil {
		for _, o := range k.Next().Others {
			if k.isBrought(deployed.ShortName(o)) {
				continue
			}
			if text := cmp.Or(k.skippedJob(o), k.skippedPolicy(ctx, o)); text != "" {
				all = lists.AppendNew(all, text)
			}
		}
	}
	return append(all, labelsRead(k.Pod().Spec, k.changedLabels())...)
}

// deployHook matches the events of Helm and Argo CD at which a hook prepares or completes a deploy.
var deployHook = regexp.MustCompile(`(pre|post)-(install|upgrade)|\b(Pre|Post)?Sync\b`)

// hookEvents returns the events of Argo CD or Helm at which o runs, or "" if o is no hook.
func hookEvents(o unstructured.Unstructured) string {
	return cmp.Or(o.GetAnnotations()["argocd.argoproj.io/hook"], o.GetAnnotations()["helm.sh/hook"])
}

// runsInDeploy reports whether o is a hook or a Job that a deploy would run.
func runsInDeploy(o unstructured.Unstructured) bool {
	if hookEvents(o) == "" {
		return o.GetKind() == "Job"
	}
	return slices.Contains([]string{"Job", "Pod", "Workflow"}, o.GetKind()) && deployHook.MatchString(hookEvents(o))
}

// skippedJob returns a sentence if a deploy would run o, and else "".
func (k *Copy) skippedJob(o unstructured.Unstructured) string {
	if !runsInDeploy(o) {
		return ""
	}
	name := o.GetKind() + " " + cmp.Or(o.GetName(), o.GetGenerateName())
	if events := hookEvents(o); events != "" {
		name = fmt.Sprintf("the hook %s (%s)", name, events)
	}
	text := name + ": a test does not run it, so a migration in it is not made"
	if o.GetKind() != "Workflow" {
		text += "; --with " + k.Next().LastingName(o) + " runs it"
	}
	return text
}

// skippedPolicy returns a sentence if o is a network policy that concerns the workload's Pods, and that is not in force
// as the manifests have it. Otherwise it returns "".
func (k *Copy) skippedPolicy(ctx context.Context, o unstructured.Unstructured) string {
	if !strings.HasSuffix(o.GetKind(), "NetworkPolicy") {
		return ""
	}
	name := o.GetKind() + " " + o.GetName()
	absent := name + ": a test does not apply it, so the copy has only the policies of the namespace"
	var policy networking.NetworkPolicy
	if o.GroupVersionKind().Group != networking.GroupName || kubernetes.Convert(o.Object, &policy) != nil {
		// Cilium and Calico have selectors of their own, so any of their policies may concern the Pods.
		if k.namespaceLacks(ctx, objects.Of(o.Object)) {
			return absent
		}
		return ""
	}
	policy.Namespace = k.policies.namespace
	pod := k.Template().Labels
	admitsPod := func(rule networking.NetworkPolicyIngressRule) bool {
		return k.policies.peerMatcher(policy, rule.From)(pod)
	}
	if !kubernetes.Selects(&policy.Spec.PodSelector, pod) && !slices.ContainsFunc(policy.Spec.Ingress, admitsPod) {
		return ""
	}
	installed, found := lists.Find(k.policies.all, func(p networking.NetworkPolicy) bool {
		return p.Namespace == policy.Namespace && p.Name == policy.Name
	})
	switch {
	case !found:
		return absent
	case !equality.Semantic.DeepEqual(withDefaults(policy.Spec), withDefaults(installed.Spec)):
		return "the changes to " + name + ": a test does not apply them, so the namespace's version holds"
	}
	return ""
}

// withDefaults returns the spec with the defaults that the API server adds, so that a manifest can be compared with an
// installed policy.
func withDefaults(spec networking.NetworkPolicySpec) networking.NetworkPolicySpec {
	spec = *spec.DeepCopy()
	if len(spec.PolicyTypes) == 0 {
		spec.PolicyTypes = []networking.PolicyType{networking.PolicyTypeIngress}
		if len(spec.Egress) > 0 {
			spec.PolicyTypes = append(spec.PolicyTypes, networking.PolicyTypeEgress)
		}
	}
	setProtocols := func(ports []networking.NetworkPolicyPort) {
		for i := range ports {
			ports[i].Protocol = cmp.Or(ports[i].Protocol, new(core.ProtocolTCP))
		}
	}
	for _, rule := range spec.Ingress {
		setProtocols(rule.Ports)
	}
	for _, rule := range spec.Egress {
		setProtocols(rule.Ports)
	}
	return spec
}

// labelsRead returns a sentence for each variable and file through which the application reads one of the changed
// labels. changed has the values of the live Pods.
func labelsRead(spec core.PodSpec, changed map[string]string) (all []string) {
	check := func(field *core.ObjectFieldSelector, reader string) {
		if field == nil {
			return
		}
		for _, key := range slices.Sorted(maps.Keys(changed)) {
			if field.FieldPath == "metadata.labels" || field.FieldPath == "metadata.labels['"+key+"']" {
				all = append(all, fmt.Sprintf("the label %s=%s, which %s reads; "+
					"workload.copy_patch can set the value there", key, changed[key], reader))
			}
		}
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for _, v := range c.Env {
			if v.ValueFrom != nil {
				check(v.ValueFrom.FieldRef, v.Name+" of container "+c.Name)
			}
		}
	}
	for _, v := range spec.Volumes {
		files := slices.Clone(cmp.Or(v.DownwardAPI, &core.DownwardAPIVolumeSource{}).Items)
		for _, source := range cmp.Or(v.Projected, &core.ProjectedVolumeSource{}).Sources {
			files = append(files, cmp.Or(source.DownwardAPI, &core.DownwardAPIProjection{}).Items...)
		}
		for _, file := range files {
			check(file.FieldRef, "file "+file.Path+" of volume "+v.Name)
		}
	}
	return all
}
