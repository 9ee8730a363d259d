// Package fence keeps the Pods of a test from reaching anything but each other and DNS. This file makes the
// NetworkPolicies, probe.go has the programs that show from inside a Pod whether the cluster enforces them, and
// plugins.go looks for policies of the network plugin that override them.
package fence

import (
	"slices"

	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

const (
	// Label marks the Pods behind a fence, and ListenerLabel the Pod that listens outside. Their value is the name of
	// the fence.
	Label         = "plimsoll.dev/fence"
	ListenerLabel = "plimsoll.dev/fence-listener"
)

const (
	// The listener accepts connections on both ports. The fence closes outsidePort and leaves controlPort open, so
	// that a probe can tell a fence from a listener that is gone.
	outsidePort = 7001
	controlPort = 7002
	dnsPort     = 53
	// openShiftDNSPort is where the Pods behind port 53 of OpenShift's DNS Service listen.
	openShiftDNSPort = 5353
)

// Policy returns the fence with this name. The policy selects no Pod but those with its own label, and leaves their
// incoming connections alone. DNS is allowed at any address, because a cache on the node is no Pod.
func Policy(name string) *networking.NetworkPolicy {
	openShiftDNS := networking.NetworkPolicyPeer{NamespaceSelector: selector(core.LabelMetadataName, "openshift-dns")}
	return newPolicy(name, networking.NetworkPolicySpec{
		PodSelector: *selector(Label, name),
		PolicyTypes: []networking.PolicyType{networking.PolicyTypeEgress},
		Egress: []networking.NetworkPolicyEgressRule{
			{To: podsWith(Label, name)},
			{To: podsWith(ListenerLabel, name), Ports: ports(controlPort, core.ProtocolTCP)},
			{Ports: ports(dnsPort, core.ProtocolUDP, core.ProtocolTCP)},
			{
				To:    []networking.NetworkPolicyPeer{openShiftDNS},
				Ports: ports(openShiftDNSPort, core.ProtocolUDP, core.ProtocolTCP),
			},
		},
	})
}

// ListenerPolicy returns the policy that admits the Pods behind the fence to the listener, which a namespace that
// denies by default would not.
func ListenerPolicy(name string) *networking.NetworkPolicy {
	return newPolicy(name+"-listener", networking.NetworkPolicySpec{
		PodSelector: *selector(ListenerLabel, name),
		PolicyTypes: []networking.PolicyType{networking.PolicyTypeIngress},
		Ingress:     []networking.NetworkPolicyIngressRule{{From: podsWith(Label, name)}},
	})
}

// ListenerService returns the Service of the listener, whose address outlasts an eviction of the listener's Pod.
func ListenerService(name string) *core.Service {
	return &core.Service{
		TypeMeta:   meta.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: meta.ObjectMeta{Name: name},
		Spec: core.ServiceSpec{
			Selector: map[string]string{ListenerLabel: name},
			Ports: []core.ServicePort{
				{Name: "tcp-outside", Port: outsidePort}, {Name: "tcp-control", Port: controlPort},
			},
			PublishNotReadyAddresses: true,
		},
	}
}

func newPolicy(name string, spec networking.NetworkPolicySpec) *networking.NetworkPolicy {
	return &networking.NetworkPolicy{
		TypeMeta:   meta.TypeMeta{APIVersion: networking.SchemeGroupVersion.String(), Kind: "NetworkPolicy"},
		ObjectMeta: meta.ObjectMeta{Name: name},
		Spec:       spec,
	}
}

func selector(key, value string) *meta.LabelSelector {
	return &meta.LabelSelector{MatchLabels: map[string]string{key: value}}
}

func podsWith(key, value string) []networking.NetworkPolicyPeer {
	return []networking.NetworkPolicyPeer{{PodSelector: selector(key, value)}}
}

func ports(number int32, protocols ...core.Protocol) (all []networking.NetworkPolicyPort) {
	for _, protocol := range protocols {
		all = append(all, networking.NetworkPolicyPort{Protocol: &protocol, Port: new(intstr.FromInt32(number))})
	}
	return all
}

// Opens reports whether a policy of the test's namespace lets a Pod with these labels reach more than DNS. Policies add
// up, so such a policy opens the fence. A probe would miss a policy that opens the way to one database only.
func Opens(policy networking.NetworkPolicy, pod labels.Set) bool {
	isForEgress := slices.Contains(policy.Spec.PolicyTypes, networking.PolicyTypeEgress)
	return isForEgress && kubernetes.Selects(&policy.Spec.PodSelector, pod) && !all(policy.Spec.Egress, allowsOnlyDNS)
}

// dnsPortNames are the ways in which a policy names the ports of DNS.
var dnsPortNames = []string{"53", "5353", "dns", "dns-tcp"}

// allowsOnlyDNS reports whether the rule is limited to the ports of DNS, or to the cluster's DNS servers.
func allowsOnlyDNS(rule networking.NetworkPolicyEgressRule) bool {
	isDNSPort := func(p networking.NetworkPolicyPort) bool {
		return p.Port != nil && p.EndPort == nil && slices.Contains(dnsPortNames, p.Port.String())
	}
	isDNSServer := func(p networking.NetworkPolicyPeer) bool {
		return p.PodSelector != nil && p.PodSelector.MatchLabels["k8s-app"] == "kube-dns"
	}
	return (len(rule.Ports) > 0 && all(rule.Ports, isDNSPort)) || (len(rule.To) > 0 && all(rule.To, isDNSServer))
}

// all reports whether holds is true of each item.
func all[T any](items []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}
