package kube

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Application is copies in one namespace that call each other. Each Service of the originals gets a twin that selects the copies, and in
// the copies' Pods its names lead to that twin.
type Application struct {
	copies []*Copy
	twins  []*twin
}

// twin stands in for a live Service.
type twin struct {
	live core.Service
	// selects are indexes of the copies.
	selects []int
	// address is known after Link.
	name, address string
}

// twinLabel, followed by the name of a live Service, marks the Pods that its twin selects. One Service may send to several workloads.
const twinLabel = "service.plimsoll.dev/"

// NewApplication changes nothing.
func NewApplication(ctx context.Context, copies []*Copy) (*Application, error) {
	a := &Application{copies: copies}
	for i, k := range copies {
		services, err := k.servicesOf(ctx, k.Template())
		if err != nil {
			return nil, err
		}
		for _, s := range services {
			at := slices.IndexFunc(a.twins, func(t *twin) bool { return t.live.Name == s.Name })
			if at < 0 {
				at, a.twins = len(a.twins), append(a.twins, &twin{live: s, name: fmt.Sprintf("plimsoll-copy-%s-%d", strings.ToLower(k.run), len(a.twins))})
			}
			a.twins[at].selects = append(a.twins[at].selects, i)
		}
	}
	a.twins = slices.DeleteFunc(a.twins, func(t *twin) bool { return len(a.portsOf(t)) == 0 }) // a call by its name stops the run
	return a, nil
}

// Stateful is true for a StatefulSet.
func (t Target) Stateful() bool { return t.Name == statefulSet.Name }

// Services names the live Services that get a twin.
func (a *Application) Services() []string {
	return lists.Map(a.twins, func(t *twin) string { return t.live.Name })
}

// HasTwin is true if a Service sends to copy i.
func (a *Application) HasTwin(i int) bool {
	return slices.ContainsFunc(a.twins, func(t *twin) bool { return slices.Contains(t.selects, i) })
}

// Headless names a headless Service of copy i, whose twin has only one address for all Pods; "" if it has none.
func (a *Application) Headless(i int) string {
	for _, t := range a.twins {
		if t.live.Spec.ClusterIP == core.ClusterIPNone && slices.Contains(t.selects, i) {
			return t.live.Name
		}
	}
	return ""
}

// Admit creates the twins in a dry run.
func (a *Application) Admit(ctx context.Context) error { return a.createTwins(ctx, meta.DryRunAll) }

// Link creates the twins, and makes the names lead to them. The copies must have begun, and have had no Pod yet.
func (a *Application) Link(ctx context.Context) error {
	if err := a.createTwins(ctx); err != nil {
		return err
	}
	for i, k := range a.copies {
		linked := objects.NewEdit(k.manifest.Object)
		if err := a.writeLinks(i, linked); err != nil {
			return err
		}
		if _, err := k.objects.Change(ctx, k.target.Object, func(_ objects.Object, e *objects.Edit) error { return a.writeLinks(i, e) }); err != nil {
			return fmt.Errorf("give %s the addresses of the other copies (hostAliases): %w", k.target, err)
		}
		k.manifest, k.called = objects.Of(linked.Object), true
	}
	return nil
}

// createTwins gives each twin a copy as its owner, so that the cluster deletes it with that copy.
func (a *Application) createTwins(ctx context.Context, dryRun ...string) error {
	for _, t := range a.twins {
		k := a.copies[t.selects[0]]
		service := core.Service{TypeMeta: meta.TypeMeta{APIVersion: "v1", Kind: "Service"},
			ObjectMeta: meta.ObjectMeta{Name: t.name, Labels: map[string]string{copyLabel: k.target.Object}},
			Spec: core.ServiceSpec{Selector: map[string]string{twinLabel + t.live.Name: t.name}, Ports: a.portsOf(t),
				SessionAffinity: t.live.Spec.SessionAffinity, PublishNotReadyAddresses: true}}
		if k.made != "" {
			service.OwnerReferences = []meta.OwnerReference{{APIVersion: apps.String(), Kind: deployment.Name, Name: k.target.Object, UID: k.made}}
		}
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&service)
		if err != nil {
			return err
		}
		services := objects.StoreOf(k.client, core.SchemeGroupVersion.WithResource("services"), k.target.Namespace)
		made, err := services.Create(ctx, objects.Of(fields), func(objects.Object) bool { return true }, dryRun...) // the name has the run
		if err != nil {
			return fmt.Errorf("create a Service that stands in for Service %s among the copies: %w", t.live.Name, err)
		}
		t.address = made.Text("spec", "clusterIP")
	}
	return nil
}

// portsOf a twin are named for TCP, so that a mesh does not route by the Host header, which names the live Service. Callers of a headless
// Service use the ports of its Pods.
func (a *Application) portsOf(t *twin) (all []core.ServicePort) {
	add := func(protocol core.Protocol, port int32, to intstr.IntOrString) {
		name := fmt.Sprintf("%s-%d", strings.ToLower(string(protocol)), port)
		if port > 0 && !slices.ContainsFunc(all, func(p core.ServicePort) bool { return p.Name == name }) {
			all = append(all, core.ServicePort{Name: name, Protocol: protocol, Port: port, TargetPort: to})
		}
	}
	headless, pod := t.live.Spec.ClusterIP == core.ClusterIPNone, a.copies[t.selects[0]].Template().Spec
	for _, p := range t.live.Spec.Ports {
		if headless {
			p.Port = int32(kubernetes.PortOf(pod, p.TargetPort))
		}
		add(p.Protocol, p.Port, p.TargetPort)
	}
	for _, c := range kubernetes.LongRunning(pod) {
		for _, p := range c.Ports {
			if headless && p.Protocol != "" {
				add(p.Protocol, p.ContainerPort, intstr.FromInt32(p.ContainerPort))
			}
		}
	}
	return all
}

// namesOf a twin are those that DNS has for its live Service, and for the Pods of a StatefulSet behind that.
func (a *Application) namesOf(t *twin) (all []string) {
	hosts, namespace := []string{t.live.Name}, t.live.Namespace
	for _, i := range t.selects {
		if k := a.copies[i]; k.original.Stateful() && k.live.Text("spec", "serviceName") == t.live.Name {
			for n := range int64(k.OriginalReplicas()) {
				hosts = append(hosts, fmt.Sprintf("%s-%d.%s", k.original.Object, k.live.Number(0, "spec", "ordinals", "start")+n, t.live.Name))
			}
		}
	}
	for _, host := range hosts {
		all = append(all, host, host+"."+namespace, host+"."+namespace+".svc", host+"."+namespace+".svc.cluster.local")
	}
	return all
}

// writeLinks gives the Pods of copy i the labels of its twins, and the addresses of all twins: in their hosts file, and in the variables
// that the kubelet sets for Services.
func (a *Application) writeLinks(i int, e *objects.Edit) error {
	pod := a.copies[i].Pod()
	pod.Labels = maps.Clone(pod.Labels)
	var variables []core.EnvVar
	for _, t := range a.twins {
		if slices.Contains(t.selects, i) {
			pod.Labels[twinLabel+t.live.Name] = t.name
		}
		pod.Spec.HostAliases = append(pod.Spec.HostAliases, core.HostAlias{IP: t.address, Hostnames: a.namesOf(t)})
		if on := pod.Spec.EnableServiceLinks; (on == nil || *on) && t.live.Spec.ClusterIP != core.ClusterIPNone {
			variables = append(variables, core.EnvVar{Name: strings.ToUpper(strings.ReplaceAll(t.live.Name, "-", "_")) + "_SERVICE_HOST", Value: t.address})
		}
	}
	paths := []objects.Path{{"metadata", "labels"}, {"spec", "hostAliases"}}
	for list, containers := range map[string][]core.Container{"initContainers": pod.Spec.InitContainers, "containers": pod.Spec.Containers} {
		for n, c := range containers {
			unset := slices.DeleteFunc(slices.Clone(variables), func(v core.EnvVar) bool {
				return slices.ContainsFunc(c.Env, func(own core.EnvVar) bool { return own.Name == v.Name })
			})
			containers[n].Env = append(unset, c.Env...) // first, as its own may refer to them
			paths = append(paths, objects.Path{"spec", list, "[" + c.Name + "]", "env"})
		}
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&pod)
	for _, path := range paths {
		err = errors.Join(err, e.Put(append(objects.Path{"spec", "template"}, path...), path.At(fields), 0))
	}
	return err
}
