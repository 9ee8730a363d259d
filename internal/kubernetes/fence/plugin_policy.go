package fence

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// This file reads the policies of all network plugins in one way. It understands only their simplest forms, and takes
// all others for an opening.

// mayOpen reports whether a plugin's policy may let a Pod with these labels reach more than DNS.
func mayOpen(policy objects.Object, namespace string, pod labels.Set) bool {
	group := policy.GroupVersionKind().Group
	if strings.HasPrefix(policy.GetName(), "knp.") && group == "projectcalico.org" {
		return false // Calico's view of a standard NetworkPolicy, which may be the fence itself
	}
	specs := objects.MapsAt(policy.Object, "specs") // only Cilium has several
	if spec, found := policy.Object["spec"].(map[string]any); found {
		specs = append(specs, spec)
	}
	return slices.ContainsFunc(specs, func(fields map[string]any) bool {
		spec := objects.Of(fields)
		isBaseline := strings.EqualFold(spec.Text("tier"), "baseline") && !isCalico(group) // it yields to the fence
		allows := func(rule map[string]any) bool { return mayAllow(group, objects.Of(rule)) }
		return !isBaseline && !isForOthers(spec, namespace, pod) &&
			slices.ContainsFunc(objects.MapsAt(fields, "egress"), allows)
	})
}

func isCalico(group string) bool { return strings.HasSuffix(group, "projectcalico.org") }

// mayAllow reports whether an egress rule of a policy in this API group may allow more than DNS.
func mayAllow(group string, rule objects.Object) bool {
	switch rule.Text("action") {
	case "Deny", "Drop", "Reject", "Log":
		return false
	case "Pass": // In Calico it may skip the fence. Elsewhere it leaves the decision to the fence.
		return isCalico(group) && !hasOnlyDNSPorts(rule)
	}
	deniesAll := group == "cilium.io" && len(rule.Object) == 0
	return !deniesAll && !hasOnlyDNSPorts(rule)
}

var number = regexp.MustCompile(`\d+`)

// hasOnlyDNSPorts reports whether the rule lists ports, and each of them is a port of DNS.
func hasOnlyDNSPorts(rule objects.Object) bool {
	var ports []any
	for _, at := range []objects.Path{{"ports"}, {"protocols"}, {"destination", "ports"}} {
		list, _ := at.At(rule.Object).([]any)
		ports = append(ports, list...)
	}
	for _, entry := range objects.MapsAt(rule.Object, "toPorts") {
		list, _ := entry["ports"].([]any)
		if len(list) == 0 {
			return false
		}
		ports = append(ports, list...)
	}
	return len(ports) > 0 && all(ports, func(port any) bool {
		numbers := slices.Compact(number.FindAllString(fmt.Sprint(port), -1)) // a range has two
		return len(numbers) == 1 && slices.Contains(dnsPortNames, numbers[0])
	})
}

// calicoLabel matches a selector of Calico that demands one label.
var calicoLabel = regexp.MustCompile(`^\s*([\w./-]+)\s*==\s*['"]([^'"]*)['"]\s*$`)

// isForOthers reports whether the spec demands a label or a namespace that the Pod does not have.
func isForOthers(spec objects.Object, namespace string, pod labels.Set) bool {
	if spec.Object["nodeSelector"] != nil { // Cilium's policy for the nodes themselves
		return true
	}
	if m := calicoLabel.FindStringSubmatch(spec.Text("selector")); m != nil {
		return lacksLabel(map[string]any{m[1]: m[2]}, namespace, pod)
	}
	lacks := func(in map[string]any, selector ...string) bool {
		demanded, _ := append(objects.Path(selector), "matchLabels").At(in).(map[string]any)
		return lacksLabel(demanded, namespace, pod)
	}
	if subjects := objects.MapsAt(spec.Object, "appliedTo"); len(subjects) > 0 { // Antrea
		return all(subjects, func(subject map[string]any) bool { return lacks(subject, "podSelector") })
	}
	other := spec.Text("subject", "namespaces", "matchLabels", core.LabelMetadataName)
	return lacks(spec.Object, "endpointSelector") || lacks(spec.Object, "podSelector") ||
		lacks(spec.Object, "subject", "pods", "podSelector") || (other != "" && other != namespace)
}

var (
	// labelSource matches the prefix by which Cilium says that a label is from Kubernetes.
	labelSource = regexp.MustCompile(`^(k8s|any)[:.]`)
	// addedLabel matches the labels that plugins and controllers add to those of a Pod template.
	addedLabel = regexp.MustCompile(`^io\.|projectcalico\.org/|:|job-name$|^pod-template-hash$`)
)

// lacksLabel reports whether the Pod is known to lack one of the demanded labels.
func lacksLabel(demanded map[string]any, namespace string, pod labels.Set) bool {
	known := labels.Set{"io.kubernetes.pod.namespace": namespace, "projectcalico.org/namespace": namespace}
	maps.Copy(known, pod)
	for key, value := range demanded {
		key = labelSource.ReplaceAllLiteralString(key, "")
		if known[key] != value && (known.Has(key) || !addedLabel.MatchString(key)) {
			return true
		}
	}
	return false
}
