package copies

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
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// Application is a group of copies in one namespace that call each other. Each Service of the originals gets a twin,
// which is a Service that selects the copies. Inside the Pods of the copies, the names of the live Service lead to its
// twin.
type Application struct {
	copies []*Copy
	twins  []*twin
}

// twin is a temporary Service that stands in for a live Service, and selects the copies in place of the originals.
type twin struct {
	live core.Service
	// selects are indexes of the copies.
	selects []int
	// address is known after Link.
	name, address string
}

// twinLabel, followed by the name of a live Service, marks the Pods that the twin of that Service selects. One Service
// may send to several workloads.
const twinLabel = "service.plimsoll.dev/"

// NewApplication groups the copies of several workloads that are tested together. For each live Service that selects
// one of the originals, it plans a second Service, called its twin, that selects the copies instead. It changes nothing
// in the cluster.
func NewApplication(ctx context.Context, copies []*Copy) (*Application, error) {
	a := &Application{copies: copies}
	for i, k := range copies {
		services, err := k.ServicesSelecting(ctx, k.Template())
		if err != nil {
			return nil, err
		}
		for _, s := range services {
			at := slices.IndexFunc(a.twins, func(t *twin) bool { return t.live.Name == s.Name })
			if at < 0 {
				at = len(a.twins)
				name := fmt.Sprintf("plimsoll-copy-%s-%d", strings.ToLower(k.Run()), len(a.twins))
				a.twins = append(a.twins, &twin{live: s, name: name})
			}
			a.twins[at].selects = append(a.twins[at].selects, i)
		}
	}
	// A Service without ports gets no twin, and a call by its name stops the run.
	a.twins = slices.DeleteFunc(a.twins, func(t *twin) bool { return len(a.portsOf(t)) == 0 })
	return a, nil
}

// Services returns the names of the live Services for which a twin Service is created that selects the copies.
func (a *Application) Services() []string {
	return lists.Map(a.twins, func(t *twin) string { return t.live.Name })
}

// HasTwin reports whether a twin Service selects the copy with index i.
func (a *Application) HasTwin(i int) bool {
	return slices.ContainsFunc(a.twins, func(t *twin) bool { return slices.Contains(t.selects, i) })
}

// Headless returns the name of a headless Service that selects the original of copy i, or "" if there is none. The twin
// of such a Service has only one address for all Pods.
func (a *Application) Headless(i int) string {
	for _, t := range a.twins {
		if t.live.Spec.ClusterIP == core.ClusterIPNone && slices.Contains(t.selects, i) {
			return t.live.Name
		}
	}
	return ""
}

// Admit creates the twin Services in a dry run, and returns the cluster's refusal if there is one.
func (a *Application) Admit(ctx context.Context) error { return a.createTwins(ctx, meta.DryRunAll) }

// Link creates the twin Services, and changes the Pod templates of the copies so that the names of the live Services
// lead to the twins. Call it after Begin of each copy, and before any copy has a Pod.
func (a *Application) Link(ctx context.Context) error {
	if err := a.createTwins(ctx); err != nil {
		return err
	}
	for i, k := range a.copies {
		linked := objects.NewEdit(k.manifest.Object)
		if err := a.writeLinks(i, linked); err != nil {
			return err
		}
		link := func(_ objects.Object, e *objects.Edit) error { return a.writeLinks(i, e) }
		if _, err := k.Store().Change(ctx, k.Target().Object, link); err != nil {
			return fmt.Errorf("give %s the addresses of the other copies (hostAliases): %w", k.Target(), err)
		}
		k.manifest = objects.Of(linked.Object)
		k.isCalled = true
	}
	return nil
}

// createTwins creates the twin Services and stores their addresses. Each twin is owned by one of the copies, so that
// the cluster deletes the twin with that copy.
func (a *Application) createTwins(ctx context.Context, dryRun ...string) error {
	for _, t := range a.twins {
		k := a.copies[t.selects[0]]
		service := core.Service{TypeMeta: meta.TypeMeta{APIVersion: "v1", Kind: "Service"},
			ObjectMeta: meta.ObjectMeta{Name: t.name, Labels: map[string]string{deployed.CopyLabel: k.Target().Object}},
			Spec: core.ServiceSpec{Selector: map[string]string{twinLabel + t.live.Name: t.name}, Ports: a.portsOf(t),
				SessionAffinity: t.live.Spec.SessionAffinity, PublishNotReadyAddresses: true}}
		if k.CopyUID != "" {
			service.OwnerReferences = []meta.OwnerReference{{
				APIVersion: deployed.AppsV1.String(),
				Kind:       deployed.Deployment.Name,
				Name:       k.Target().Object,
				UID:        k.CopyUID,
			}}
		}
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&service)
		if err != nil {
			return err
		}
		services := objects.StoreOf(k.Client(), core.SchemeGroupVersion.WithResource("services"), k.Target().Namespace)
		isOurs := func(objects.Object) bool { return true } // the name has the ID of the run
		made, err := services.Create(ctx, objects.Of(fields), isOurs, dryRun...)
		if err != nil {
			return fmt.Errorf("create a Service that stands in for Service %s among the copies: %w", t.live.Name, err)
		}
		t.address = made.Text("spec", "clusterIP")
	}
	return nil
}

// portsOf returns the ports for a twin Service. They get names such as tcp-80, so that a service mesh does not route by
// the Host header, which names the live Service. The twin of a headless Service gets the ports of the Pods, because
// callers of a headless Service use those.
func (a *Application) portsOf(t *twin) (all []core.ServicePort) {
	add := func(protocol core.Protocol, port int32, to intstr.IntOrString) {
		name := fmt.Sprintf("%s-%d", strings.ToLower(string(protocol)), port)
		if port > 0 && !slices.ContainsFunc(all, func(p core.ServicePort) bool { return p.Name == name }) {
			all = append(all, core.ServicePort{Name: name, Protocol: protocol, Port: port, TargetPort: to})
		}
	}
	headless := t.live.Spec.ClusterIP == core.ClusterIPNone
	pod := a.copies[t.selects[0]].Template().Spec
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

// namesOf returns the host names that must lead to a twin: the DNS names of the live Service, and of the StatefulSet
// Pods behind that Service.
func (a *Application) namesOf(t *twin) (all []string) {
	hosts := []string{t.live.Name}
	namespace := t.live.Namespace
	for _, i := range t.selects {
		if k := a.copies[i]; k.Original().Stateful() && k.Initial.Text("spec", "serviceName") == t.live.Name {
			for n := range int64(k.OriginalReplicas()) {
				ordinal := k.Initial.Number(0, "spec", "ordinals", "start") + n
				hosts = append(hosts, fmt.Sprintf("%s-%d.%s", k.Original().Object, ordinal, t.live.Name))
			}
		}
	}
	for _, host := range hosts {
		all = append(all, host, host+"."+namespace, host+"."+namespace+".svc", host+"."+namespace+".svc.cluster.local")
	}
	return all
}

// writeLinks changes the Pod template of copy i. The Pods get the labels by which their twins select them, and the
// addresses of all twins, both in their hosts file and in the variables that the kubelet sets for Services.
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
			name := strings.ToUpper(strings.ReplaceAll(t.live.Name, "-", "_")) + "_SERVICE_HOST"
			variables = append(variables, core.EnvVar{Name: name, Value: t.address})
		}
	}
	paths := []objects.Path{{"metadata", "labels"}, {"spec", "hostAliases"}}
	byList := map[string][]core.Container{"initContainers": pod.Spec.InitContainers, "containers": pod.Spec.Containers}
	for list, containers := range byList {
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
