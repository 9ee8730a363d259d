package copies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes/fence"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// twin is a temporary Service that stands in for a live Service, and selects Pods of the test in place of the live
// Pods. Inside the Pods of the test, the names of the live Service lead to its twin.
type twin struct {
	deployed.Redirect
	// name is that of the temporary Service, which selects the Pods that have this name as their value of label.
	name, label string
	// address is known after createTwin.
	address string
}

// twinLabel begins the label that marks the Pods that a twin selects. One Service may send to several workloads.
const twinLabel = "service.plimsoll.dev/"

// twinName returns the name for twin number n of the run that tests k.
func (k *Copy) twinName(n int) string {
	return fmt.Sprintf("plimsoll-copy-%s-%d", strings.ToLower(k.Run()), n)
}

// twinSelector returns the selector of the twin Service. Behind a fence it also has the fence's label, because the
// network plugin of EKS allows a Service's address only if a rule of the fence matches that Service's own selector.
func (k *Copy) twinSelector(t *twin) map[string]string {
	selector := map[string]string{t.label: t.name}
	if k.fence != nil {
		selector[fence.Label] = k.fence.Name
	}
	return selector
}

// createTwin creates the twin Service and stores its address. The copy owns the twin, so that the cluster deletes the
// twin with the copy.
func (k *Copy) createTwin(ctx context.Context, t *twin, dryRun ...string) error {
	service := core.Service{
		TypeMeta: meta.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: meta.ObjectMeta{
			Name: t.name, Labels: map[string]string{deployed.CopyLabel: k.Target().Object},
			OwnerReferences: k.asOwner(),
		},
		Spec: core.ServiceSpec{
			Selector: k.twinSelector(t), Ports: t.Ports,
			SessionAffinity: t.Service.Spec.SessionAffinity, PublishNotReadyAddresses: true,
		},
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&service)
	if err != nil {
		return err
	}
	made, err := k.sourceStore("Service").Create(ctx, objects.Of(fields), isOurs, dryRun...)
	if err != nil {
		return fmt.Errorf("create a Service that stands in for Service %s among the copies: %w", t.Service.Name, err)
	}
	t.address = made.Text("spec", "clusterIP")
	return nil
}

// asOwner returns the references by which the cluster deletes an object with the copy, or nil before the copy exists.
func (k *Copy) asOwner() []meta.OwnerReference {
	if k.CopyUID == "" {
		return nil
	}
	owner := ownedByCopy(k.manifest)
	owner.UID = k.CopyUID
	return []meta.OwnerReference{owner}
}

// link changes the Pod template of the copy, which has this index among the workloads that the twins select, so that
// the names of the live Services lead to the twins. Call it after Begin, and before the copy has a Pod.
func (k *Copy) link(ctx context.Context, twins []*twin, index int) error {
	linked := objects.NewEdit(k.manifest.Object)
	if err := writeLinks(linked, k.Pod(), k.podSettings, twins, index); err != nil {
		return err
	}
	link := func(_ objects.Object, e *objects.Edit) error {
		return writeLinks(e, k.Pod(), k.podSettings, twins, index)
	}
	if _, err := k.Store().Change(ctx, k.Target().Object, link); err != nil {
		return fmt.Errorf("give %s the addresses of the other copies (hostAliases): %w", k.Target(), err)
	}
	k.manifest = objects.Of(linked.Object)
	k.isCalled = true
	return nil
}

// writeLinks changes a Pod template, which now is pod. The Pod gets the labels of the twins that select this index, and
// the addresses of all twins, both in its hosts file and in the variables that the kubelet sets for Services.
func writeLinks(e *objects.Edit, pod core.PodTemplateSpec, settings deployed.PodSettings, twins []*twin, index int,
) error {
	pod.Labels = maps.Clone(pod.Labels)
	var aliases []core.HostAlias
	var variables []core.EnvVar
	for _, t := range twins {
		if slices.Contains(t.Selects, index) {
			pod.Labels[t.label] = t.name
		}
		aliases = append(aliases, core.HostAlias{IP: t.address, Hostnames: t.Hostnames})
		if on := pod.Spec.EnableServiceLinks; (on == nil || *on) && t.Service.Spec.ClusterIP != core.ClusterIPNone {
			variables = append(variables, t.variables()...)
		}
	}
	pod.Spec.HostAliases = append(withoutNamesOf(aliases, pod.Spec.HostAliases), aliases...)
	paths := []objects.Path{{"metadata", "labels"}, {"spec", "hostAliases"}}
	byList := map[string][]core.Container{"initContainers": pod.Spec.InitContainers, "containers": pod.Spec.Containers}
	for list, containers := range byList {
		for n, c := range containers {
			unset := slices.DeleteFunc(slices.Clone(variables), func(v core.EnvVar) bool {
				isOwn := func(own core.EnvVar) bool { return own.Name == v.Name }
				// A name such as DB_PORT is as likely to be the user's, and a variable would win over envFrom.
				mayBeOwn := strings.HasSuffix(v.Name, "_PORT") && settings.HasUnreadVariables(c.Name)
				return slices.ContainsFunc(c.Env, isOwn) || settings.HasVariable(c.Name, v.Name) || mayBeOwn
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

// withoutNamesOf returns the Pod's own aliases without the names that the added aliases have. A resolver would
// otherwise find both addresses.
func withoutNamesOf(added, own []core.HostAlias) (left []core.HostAlias) {
	for _, alias := range own {
		alias.Hostnames = slices.DeleteFunc(slices.Clone(alias.Hostnames), func(name string) bool {
			return slices.ContainsFunc(added, func(a core.HostAlias) bool { return slices.Contains(a.Hostnames, name) })
		})
		if len(alias.Hostnames) > 0 {
			left = append(left, alias)
		}
	}
	return left
}

// variables returns the variables that the kubelet sets for the live Service, with the address of the twin.
func (t *twin) variables() []core.EnvVar {
	inCapitals := func(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "-", "_")) }
	var all []core.EnvVar
	add := func(suffix, value string) {
		all = append(all, core.EnvVar{Name: inCapitals(t.Service.Name) + suffix, Value: value})
	}
	add("_SERVICE_HOST", t.address)
	for i, p := range t.Service.Spec.Ports {
		port := strconv.Itoa(int(p.Port))
		protocol := strings.ToLower(string(cmp.Or(p.Protocol, core.ProtocolTCP)))
		url := protocol + "://" + deployed.HostPort(t.address, int(p.Port))
		if i == 0 {
			add("_SERVICE_PORT", port)
			add("_PORT", url)
		}
		if p.Name != "" {
			add("_SERVICE_PORT_"+inCapitals(p.Name), port)
		}
		ofPort := "_PORT_" + port + "_" + inCapitals(protocol)
		add(ofPort, url)
		add(ofPort+"_ADDR", t.address)
		add(ofPort+"_PORT", port)
		add(ofPort+"_PROTO", protocol)
	}
	return all
}
