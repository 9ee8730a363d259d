// Package preflight asks a cluster what a run may do there and what its result will lack. It changes nothing.
package preflight

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/kubernetes/fence"
)

// Mode is a way of working that needs the ClusterRole plimsoll-MODE in deploy/rbac.yaml.
type Mode string

const (
	Read   Mode = "read"   // compat and scan: only read
	Nodes  Mode = "nodes"  // what belongs to the whole cluster
	Tune   Mode = "tune"   // tune by rollouts
	Copy   Mode = "copy"   // test a copy of a workload
	VPA    Mode = "vpa"    // compare with a VPA of our own
	Load   Mode = "load"   // run the load in a Job
	Reader Mode = "reader" // read the kubelets' counters in a Job
	Proxy  Mode = "proxy"  // read them through the API server
	Guard  Mode = "guard"  // restore a workload whose run died; only for the guard's Pod
)

// Modes are those of a user, in the order of the table.
func Modes() []Mode { return []Mode{Read, Nodes, Tune, Copy, VPA, Load, Reader, Proxy} }

// Rule is what a mode needs of one API group.
type Rule struct {
	Group     string
	Resources []string // with "/subresource"
	Verbs     []string
	Cluster   bool   // outside of namespaces
	Gives     string // what the result lacks without it
	Optional  bool   // the mode works without it
	Seldom    bool   // only some clusters or failures need it, so most results lack nothing
	Shows     string // what is unknown without it, in a word or two; empty if it is not only about knowing
	cleanUp   bool   // it is for the Job with the deadline
	name      string // of the one object; empty: any
}

func (r Rule) String() string {
	return fmt.Sprintf("- {apiGroups: [%q], resources: [%s], verbs: [%s]}", r.Group, strings.Join(r.Resources, ", "), strings.Join(r.Verbs, ", "))
}

// Rules are all that a mode needs; a test compares them with deploy/rbac.yaml. With Reader the ServiceAccount of its
// Pod reads nodes/metrics, with Proxy the user does.
func Rules(m Mode) []Rule {
	look, follow := []string{"get", "list"}, []string{"get", "list", "watch"}
	switch m {
	case Read:
		return []Rule{
			{Group: "apps", Resources: []string{"deployments", "statefulsets", "daemonsets", "replicasets"}, Verbs: look, Gives: "the workload itself"},
			{Group: "argoproj.io", Resources: []string{"rollouts"}, Verbs: look, Gives: "Argo Rollouts", Optional: true},
			{Resources: []string{"pods"}, Verbs: look, Gives: "the settings of its Pods"},
			{Resources: []string{"limitranges", "resourcequotas"}, Verbs: look, Gives: "the bounds of the namespace"},
			namespaceRule(),
			{Resources: []string{"configmaps"}, Verbs: []string{"get"},
				Gives: "the sizes of heaps and caches", Optional: true, Seldom: true},
			{Group: "autoscaling", Resources: []string{"horizontalpodautoscalers"}, Verbs: look, Gives: "conflicts with an HPA"},
			{Group: "autoscaling.k8s.io", Resources: []string{"verticalpodautoscalers"}, Verbs: look, Gives: "conflicts with a VPA", Optional: true},
			{Group: "keda.sh", Resources: []string{"scaledobjects"}, Verbs: look, Gives: "conflicts with KEDA", Optional: true},
			{Group: "policy", Resources: []string{"poddisruptionbudgets"}, Verbs: look, Gives: "conflicts with a disruption budget", Optional: true},
			{Group: "metrics.k8s.io", Resources: []string{"pods"}, Verbs: look, Gives: "what scan compares requests with", Optional: true},
			{Group: "batch", Resources: []string{"jobs", "cronjobs"}, Verbs: []string{"list"},
				Gives: "Jobs in a scan", Optional: true, Seldom: true},
			{Group: "apps", Resources: []string{"controllerrevisions"}, Verbs: []string{"list"},
				Gives: "the last change of a StatefulSet or DaemonSet, for verify", Optional: true, Seldom: true},
		}
	case Nodes:
		return append([]Rule{
			{Resources: []string{"nodes"}, Verbs: follow, Cluster: true, Gives: "sizes and versions of the nodes, and whether one is short of memory", Optional: true, Shows: "nodes"},
			{Group: "admissionregistration.k8s.io", Resources: []string{"mutatingwebhookconfigurations"}, Verbs: look, Cluster: true,
				Gives: "webhooks that change Pods", Optional: true, Shows: "webhooks"},
			{Group: "argoproj.io", Resources: []string{"applications"}, Verbs: []string{"list"}, Cluster: true, Gives: "whether Argo CD would revert a trial", Optional: true, Shows: "Argo CD"},
			{Group: "networking.k8s.io", Resources: []string{"networkpolicies"}, Verbs: []string{"list"}, Cluster: true,
				Gives: "network policies of other namespaces that treat a copy differently", Optional: true, Seldom: true},
			{Group: "kustomize.toolkit.fluxcd.io", Resources: []string{"kustomizations"}, Verbs: []string{"get"}, Cluster: true, Gives: "whether Flux would revert a trial", Optional: true, Shows: "Flux"},
			{Group: "helm.toolkit.fluxcd.io", Resources: []string{"helmreleases"}, Verbs: []string{"get"}, Cluster: true, Gives: "whether Flux would revert a trial", Optional: true, Shows: "Flux"},
		}, pluginPolicyRules()...)
	case Tune:
		return tuneRules(follow)
	case Copy:
		return append([]Rule{
			{Group: "apps", Resources: []string{"deployments"}, Verbs: []string{"create", "delete"}, Gives: "a copy to test, and its removal"},
			{Group: "batch", Resources: []string{"jobs"}, Verbs: []string{"create"}, Gives: "the removal of the copy by the cluster if the run is killed", Optional: true, cleanUp: true},
			{Group: "batch", Resources: []string{"jobs"}, Verbs: []string{"list", "delete"}, Gives: "the removal of that Job before its deadline", Optional: true, Seldom: true},
			{Resources: []string{"services"}, Verbs: []string{"create"}, Gives: "a Service for the copy, without which a service mesh does not route to it", Optional: true, Seldom: true},
			{Group: "policy", Resources: []string{"poddisruptionbudgets"}, Verbs: []string{"list"}, Gives: "the labels by which network policies select the copy's Pod", Optional: true},
			{Resources: []string{"pods"}, Verbs: []string{"patch"},
				Gives: "a stall of the copy's dependencies, which tests its memory limit", Optional: true, Seldom: true},
			{Resources: []string{"pods/ephemeralcontainers"}, Verbs: []string{"patch"}, Gives: "the name of a slow dependency", Optional: true, Seldom: true},
			{Resources: []string{"pods/log"}, Verbs: []string{"get"}, Gives: "the name of a slow dependency", Optional: true, Seldom: true},
			{Group: "networking.k8s.io", Resources: []string{"networkpolicies"}, Verbs: []string{"create", "delete"},
				Gives: "the fence around a test with --with", Optional: true, Seldom: true},
			{Group: "traefik.io", Resources: []string{"ingressroutes", "middlewares"}, Verbs: []string{"list"},
				Gives: "the paths in Traefik's log as the Pods get them", Optional: true, Seldom: true},
			{Resources: []string{"persistentvolumeclaims"}, Verbs: []string{"get"},
				Gives: "a clone of each PVC, with --clone-volumes", Optional: true, Seldom: true},
		}, hostNameRules()...)
	case VPA:
		return []Rule{{Group: "autoscaling.k8s.io", Resources: []string{"verticalpodautoscalers"}, Verbs: []string{"create", "delete"},
			Gives: "what a VPA would recommend, if there is none yet", Optional: true}}
	case Load, Reader:
		return agentRules(m)
	case Guard:
		return guardRules()
	case Proxy:
		return []Rule{{Resources: []string{"nodes/proxy"}, Verbs: []string{"get"}, Cluster: true, Optional: true,
			Gives: "throttling and memory peaks without a reader Pod; it also lets its holder run commands in every container of the node"}}
	}
	return nil
}

func tuneRules(follow []string) []Rule {
	return []Rule{
		{Group: "apps", Resources: []string{"deployments", "statefulsets", "daemonsets"}, Verbs: append(follow, "patch"), Gives: "limits to try"},
		{Group: "argoproj.io", Resources: []string{"rollouts"}, Verbs: append(follow, "patch"), Gives: "limits of Argo Rollouts to try", Optional: true},
		{Group: "apps", Resources: []string{"replicasets", "controllerrevisions"}, Verbs: []string{"get", "list", "patch", "delete"},
			Gives: "a rollout history without Plimsoll's own revisions"},
		{Resources: []string{"pods"}, Verbs: follow, Gives: "readiness, restarts and OOM kills"},
		{Resources: []string{"pods"}, Verbs: []string{"create"}, Gives: "a check before any change whether the cluster accepts the Pods (a dry run)", Optional: true},
		{Resources: []string{"pods"}, Verbs: []string{"delete"}, Gives: "removal of a stuck Pod of a StatefulSet", Optional: true},
		{Resources: []string{"events"}, Verbs: []string{"list", "watch"}, Gives: "the reason if Pods are refused, killed or not scheduled"},
		{Resources: []string{"services"}, Verbs: []string{"list"}, Gives: "a warning if a Service sends to the workload", Optional: true},
		{Resources: []string{"limitranges", "resourcequotas"}, Verbs: []string{"list"}, Gives: "the bounds of the namespace", Optional: true},
		namespaceRule(),
		{Group: "networking.k8s.io", Resources: []string{"networkpolicies"}, Verbs: []string{"list"}, Gives: "the reason if a network policy stops the load", Optional: true},
		{Group: "autoscaling", Resources: []string{"horizontalpodautoscalers"}, Verbs: []string{"get", "list", "patch"}, Gives: "an HPA that does not scale during the search"},
		{Group: "autoscaling.k8s.io", Resources: []string{"verticalpodautoscalers"}, Verbs: []string{"get", "list", "patch"},
			Gives: "a VPA that changes nothing during the search", Optional: true, Shows: "VPAs"},
		{Group: "keda.sh", Resources: []string{"scaledobjects"}, Verbs: []string{"get", "list", "patch"}, Gives: "KEDA that does not scale during the search", Optional: true, Shows: "KEDA"},
		{Group: "coordination.k8s.io", Resources: []string{"leases"}, Verbs: []string{"get", "list", "create", "update", "delete"}, Gives: "protection from a second run on the same workload"},
		{Group: "metrics.k8s.io", Resources: []string{"pods"}, Verbs: []string{"get", "list"}, Gives: "usage by metrics-server", Optional: true, Shows: "metrics-server"},
	}
}

// hostNameRules are for the objects that lead users to a workload. Most clusters have only one kind of them.
func hostNameRules() []Rule {
	rule := func(group, resource, verb string) Rule {
		return Rule{Group: group, Resources: []string{resource}, Verbs: []string{verb},
			Gives: "the host name by which users reach the workload", Optional: true, Seldom: true}
	}
	return []Rule{
		rule("networking.k8s.io", "ingresses", "list"),
		rule("gateway.networking.k8s.io", "httproutes", "list"),
		rule("gateway.networking.k8s.io", "gateways", "get"),
		rule("route.openshift.io", "routes", "list"),
	}
}

// guardRules are only what restoring takes: the guard creates only Leases and reads no Secret.
func guardRules() []Rule {
	restores := "a workload that is restored if its run dies"
	return []Rule{
		{Group: "apps", Resources: []string{"deployments"}, Verbs: []string{"get", "list", "watch", "patch", "delete"}, Gives: restores},
		{Group: "apps", Resources: []string{"statefulsets", "daemonsets"}, Verbs: []string{"get", "list", "watch", "patch"}, Gives: restores},
		{Group: "argoproj.io", Resources: []string{"rollouts"}, Verbs: []string{"get", "list", "watch", "patch"}, Gives: restores, Optional: true},
		{Group: "apps", Resources: []string{"replicasets", "controllerrevisions"}, Verbs: []string{"get", "list", "patch", "delete"}, Gives: restores},
		{Resources: []string{"pods"}, Verbs: []string{"get", "list", "watch", "delete"}, Gives: restores},
		{Group: "autoscaling", Resources: []string{"horizontalpodautoscalers"}, Verbs: []string{"get", "list", "patch"}, Gives: restores},
		{Group: "autoscaling.k8s.io", Resources: []string{"verticalpodautoscalers"}, Verbs: []string{"get", "list", "patch"}, Gives: restores, Optional: true},
		{Group: "keda.sh", Resources: []string{"scaledobjects"}, Verbs: []string{"get", "list", "patch"}, Gives: restores, Optional: true},
		{Group: "coordination.k8s.io", Resources: []string{"leases"}, Verbs: []string{"get", "create", "update", "delete"}, Gives: restores},
		{Group: "batch", Resources: []string{"jobs"}, Verbs: []string{"list", "delete"}, Gives: restores},
	}
}

// agentRules are for the Job of the load or the reader.
func agentRules(m Mode) []Rule {
	gives := "load from within the cluster"
	if m == Reader {
		gives = "throttling, peaks and pressure from the kubelets"
	}
	rules := []Rule{
		{Group: "batch", Resources: []string{"jobs"}, Verbs: []string{"create", "list", "delete"}, Gives: gives},
		{Resources: []string{"pods"}, Verbs: []string{"get", "list"}, Gives: gives},
		{Resources: []string{"pods/log"}, Verbs: []string{"get"}, Gives: gives},
		{Resources: []string{"events"}, Verbs: []string{"list"}, Gives: "the reason if its Pod is refused", Optional: true},
	}
	if m == Load {
		return append(rules, Rule{Resources: []string{"secrets"}, Verbs: []string{"create"}, Gives: "a Secret for the load plan, which may contain credentials"},
			Rule{Resources: []string{"limitranges"}, Verbs: []string{"list"}, Gives: "a Pod that keeps the LimitRanges of its namespace", Optional: true},
			Rule{Resources: []string{"pods", "secrets"}, Verbs: []string{"patch"}, Gives: "one Pod for all loads, instead of one for each", Optional: true})
	}
	return append(rules, Rule{Resources: []string{"serviceaccounts"}, Verbs: []string{"get"}, Gives: "whether the reader's ServiceAccount exists", Optional: true})
}

func namespaceRule() Rule {
	return Rule{Resources: []string{"namespaces"}, Verbs: []string{"get"},
		Gives: "the annotations of the namespace", Optional: true, Seldom: true}
}

// pluginPolicyRules are for the policies of network plugins. A fence is not proven while one of them can't be listed.
func pluginPolicyRules() (all []Rule) {
	for _, group := range slices.Sorted(maps.Keys(fence.PluginKinds)) {
		all = append(all, Rule{Group: group, Resources: fence.PluginKinds[group], Verbs: []string{"list"},
			Gives:   "the proof that no policy of the network plugin opens a fence",
			Cluster: true, Optional: true, Seldom: true})
	}
	return all
}
