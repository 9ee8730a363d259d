package deployed

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// Redirect is a Service whose names lead to Pods of the test, if a Pod of the test looks them up.
type Redirect struct {
	Service   core.Service
	Hostnames []string
	Ports     []core.ServicePort
	// Selects has the indexes of the throwaway workloads that the Service selects. The index TheCopy stands for the
	// tested workload.
	Selects []int
}

// TheCopy is the index of the tested workload in Redirect.Selects.
const TheCopy = -1

// ToThrowaway reports whether the Service selects a throwaway workload.
func (r Redirect) ToThrowaway() bool {
	return slices.ContainsFunc(r.Selects, func(i int) bool { return i != TheCopy })
}

// Redirects returns the Services of the manifests and the installed ones that select a throwaway workload. It adds
// those of the tested workload, whose live Pods use the shared database. It returns nil if the test brings no workload.
func (r *Reader) Redirects(installed []core.Service) (all []Redirect) {
	if r.next == nil || len(r.next.Throwaways) == 0 {
		return nil
	}
	planned := map[string]bool{}
	for _, s := range slices.Backward(slices.Concat(installed, r.next.Services())) { // the last of a name wins
		if planned[s.Name] {
			continue
		}
		redirects := r.redirectsOf(s)
		planned[s.Name] = len(redirects) > 0
		all = append(all, redirects...)
	}
	slices.SortStableFunc(all, func(a, b Redirect) int { return cmp.Compare(a.Service.Name, b.Service.Name) })
	return all
}

// redirectsOf returns the Redirect of the Service, or nothing if the Service selects no Pod of the test. If the Service
// selects several workloads, the names of each StatefulSet's Pods get a Redirect of their own.
func (r *Reader) redirectsOf(s core.Service) []Redirect {
	namespace := r.original.Namespace
	whole := Redirect{Service: s, Hostnames: Hostnames(namespace, s.Name)}
	var ofPods []Redirect
	for i := TheCopy; i < len(r.next.Throwaways); i++ {
		o := r.Initial
		if i != TheCopy {
			o = r.next.Throwaways[i].Object
		}
		if !Selects(s, o) {
			continue
		}
		template, _ := o.Template() // Selects has read it
		ports := TwinPorts(s, template.Spec)
		whole.Selects = append(whole.Selects, i)
		if len(whole.Ports) == 0 {
			whole.Ports = ports
		}
		if hosts := PodHosts(o, s.Name, int(o.Number(1, "spec", "replicas"))); len(hosts) > 0 {
			ofPods = append(ofPods, Redirect{s, Hostnames(namespace, hosts...), ports, []int{i}})
		}
	}
	switch {
	case !whole.ToThrowaway() && len(whole.Ports) == 0:
		return nil
	case len(whole.Selects) == 1 && len(ofPods) == 1:
		whole.Hostnames = append(whole.Hostnames, ofPods[0].Hostnames...)
		return []Redirect{whole}
	}
	return append([]Redirect{whole}, ofPods...)
}

// Selects reports whether the Service selects the first Pod of the workload o.
func Selects(s core.Service, o objects.Object) bool {
	template, err := o.Template()
	pod := labels.Set(template.Labels)
	if o.GetKind() == StatefulSet.Name {
		pod = labels.Merge(pod, labels.Set{apps.StatefulSetPodNameLabel: PodName(o, 0), apps.PodIndexLabel: "0"})
	}
	selector := maps.Clone(s.Spec.Selector)
	delete(selector, "rollouts-pod-template-hash") // Argo Rollouts adds it, and no template has it
	return err == nil && len(selector) > 0 && labels.SelectorFromSet(selector).Matches(pod)
}

// PodName returns the name of Pod n of the StatefulSet o, counted from 0.
func PodName(o objects.Object, n int) string {
	return fmt.Sprintf("%s-%d", o.GetName(), o.Number(0, "spec", "ordinals", "start")+int64(n))
}

// mostPodHosts limits the names of one StatefulSet's Pods, which go into the hosts file of other Pods.
const mostPodHosts = 1000

// PodHosts returns names such as db-0.db for the Pods of o, if o is a StatefulSet that this Service governs.
func PodHosts(o objects.Object, service string, replicas int) (hosts []string) {
	if o.GetKind() != StatefulSet.Name || o.Text("spec", "serviceName") != service {
		return nil
	}
	for n := range min(max(replicas, 1), mostPodHosts) {
		hosts = append(hosts, PodName(o, n)+"."+service)
	}
	return hosts
}

// Hostnames returns all forms that the cluster's DNS has for these short names in the namespace.
func Hostnames(namespace string, hosts ...string) (all []string) {
	for _, host := range hosts {
		all = append(all, host, host+"."+namespace, host+"."+namespace+".svc", host+"."+namespace+".svc.cluster.local")
	}
	return all
}

// TwinPorts returns the ports for a Service that stands in for s, and sends to this Pod. They get names such as tcp-80,
// so that a service mesh does not route by the Host header, which names the live Service. The twin of a headless
// Service gets the ports of the Pod, because callers of a headless Service use those.
func TwinPorts(s core.Service, pod core.PodSpec) (all []core.ServicePort) {
	add := func(protocol core.Protocol, port int32, to intstr.IntOrString) {
		protocol = cmp.Or(protocol, core.ProtocolTCP)
		name := fmt.Sprintf("%s-%d", strings.ToLower(string(protocol)), port)
		if port > 0 && !slices.ContainsFunc(all, func(p core.ServicePort) bool { return p.Name == name }) {
			all = append(all, core.ServicePort{Name: name, Protocol: protocol, Port: port, TargetPort: to})
		}
	}
	headless := s.Spec.ClusterIP == core.ClusterIPNone
	for _, p := range s.Spec.Ports {
		p.TargetPort = cmp.Or(p.TargetPort, intstr.FromInt32(p.Port))
		if headless {
			p.Port = int32(kubernetes.PortOf(pod, p.TargetPort))
		}
		add(p.Protocol, p.Port, p.TargetPort)
	}
	for _, c := range kubernetes.LongRunning(pod) {
		for _, p := range c.Ports {
			if headless {
				add(p.Protocol, p.ContainerPort, intstr.FromInt32(p.ContainerPort))
			}
		}
	}
	return all
}

// redirectOf returns the index of the Redirect of the Service with this name, or -1.
func redirectOf(all []Redirect, service string) int {
	return slices.IndexFunc(all, func(r Redirect) bool { return r.Service.Name == service })
}
