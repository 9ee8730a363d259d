package copies

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// sourceReference is a place where a Pod names a ConfigMap or a Secret.
type sourceReference struct {
	kind string
	// fields is the mapping that holds the name, and nameKey is the key of the name in that mapping.
	fields  map[string]any
	nameKey string
	// optional is true if the Pod starts without the source.
	optional bool
}

// name returns the name of the ConfigMap or Secret.
func (r sourceReference) name() string { return objects.Of(r.fields).Text(r.nameKey) }

// keys returns the keys that the Pod needs from the source.
func (r sourceReference) keys() []string {
	var keys []string
	for _, entry := range append(objects.MapsAt(r.fields, "items"), r.fields) {
		if key := objects.Of(entry).Text("key"); key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// sourceReferences returns the references in a Pod's spec, in a fixed order. It goes by the names of the fields, and
// not by Go's types, so that the fields of a newer Kubernetes survive. field is the key under which value stands.
func sourceReferences(field string, value any) []sourceReference {
	var all []sourceReference
	switch value := value.(type) {
	case []any:
		for _, entry := range value {
			all = append(all, sourceReferences(field, entry)...)
		}
	case map[string]any:
		r := sourceReference{fields: value, nameKey: "name"}
		r.optional = value["optional"] == true || field == "imagePullSecrets"
		switch field {
		case "configMap", "configMapRef", "configMapKeyRef":
			r.kind = deployed.ConfigMapKind
		case "secret", "secretRef", "secretKeyRef", "imagePullSecrets", "nodePublishSecretRef", "azureFile":
			r.kind = deployed.SecretKind
		}
		if value["secretName"] != nil {
			r.nameKey = "secretName"
		}
		if r.kind != "" {
			return []sourceReference{r}
		}
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = append(all, sourceReferences(key, value[key])...)
		}
	}
	return all
}

// referencesOf returns the references of the object's Pod. Those of a volume that no container mounts are optional,
// because the kubelet ignores such a volume.
func referencesOf(o objects.Object) []sourceReference {
	template, _ := o.Template() // it was valid before
	spec := maps.Clone(podSpecOf(o))
	delete(spec, "volumes")
	all := sourceReferences("spec", spec)
	for _, volume := range objects.MapsAt(podSpecOf(o), "volumes") {
		for _, r := range sourceReferences("volumes", volume) {
			r.optional = r.optional || !isMounted(template.Spec, objects.Of(volume).Text("name"))
			all = append(all, r)
		}
	}
	return all
}

// isMounted reports whether a container of the Pod mounts the volume with this name.
func isMounted(pod core.PodSpec, volume string) bool {
	return slices.ContainsFunc(slices.Concat(pod.InitContainers, pod.Containers), func(c core.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m core.VolumeMount) bool { return m.Name == volume })
	})
}

// bringSources makes the Pods of the test use temporary copies of the ConfigMaps and Secrets in the manifests. It fails
// with a list of everything that the Pods need and that neither the manifests nor the namespace has.
func (k *Copy) bringSources(ctx context.Context) error {
	if k.Next() == nil {
		return nil
	}
	missing, awaited := k.mendWaits(ctx)
	if !k.Next().HasManifests() && len(missing) == 0 {
		return nil
	}
	namespace := k.Original().Namespace
	_, err := k.Client().Typed.CoreV1().Namespaces().Get(ctx, namespace, meta.GetOptions{})
	if apierrors.IsNotFound(err) {
		return fault.BadInput(fmt.Errorf("the cluster has no namespace %s; create it, or name another with -n",
			namespace))
	}
	absent, lacking := k.chooseAccount(ctx, podSpecOf(k.manifest))
	k.absentAccount = absent
	missing = append(missing, lacking...)
	references := referencesOf(k.manifest)
	for _, t := range k.throwaways {
		_, lacking := k.chooseAccount(ctx, podSpecOf(t.manifest))
		missing = lists.AppendNew(missing, lacking...)
		references = append(references, referencesOf(t.manifest)...)
	}
	for _, r := range references {
		lacking, err := k.bringSource(ctx, r)
		if err != nil {
			return err
		}
		missing = lists.AppendNew(missing, lacking...)
	}
	missing = append(missing, k.missingReferences(ctx)...)
	services, workloads := k.missingServices(ctx)
	missing = append(missing, services...)
	if len(missing) == 0 {
		return nil
	}
	err = fault.BadInput(fmt.Errorf("nothing was created, because %s needs what namespace %s lacks:\n  %s\n"+
		"Create these, name another namespace with -n, or give the copy others with workload.copy_patch",
		k.Original(), namespace, strings.Join(missing, "\n  ")))
	if len(workloads)+len(awaited) > 0 {
		workloads = append(workloads, k.migrationsFor(ctx, workloads)...)
		return MissingServicesError{err, lists.AppendNew(workloads, awaited...)}
	}
	return err
}

// bringSource points the reference r at a temporary copy if the manifests add something to its ConfigMap or Secret. It
// returns what is missing: the whole source, or some of its keys. A source that the user may not read counts as
// present, and the kubelet will report it if it is not.
func (k *Copy) bringSource(ctx context.Context, r sourceReference) (missing []string, _ error) {
	name := r.name()
	source, brought, err := k.ReadBroughtSource(ctx, r.kind, name)
	switch {
	case apierrors.IsForbidden(err):
		k.sourceLacks = lists.AppendNew(k.sourceLacks, fmt.Sprintf("the manifests' Secret %s: you may not get Secrets, "+
			"so the copy uses the namespace's as it is. If there is none, create it first", name))
		return nil, nil
	case err != nil:
		return nil, err
	case brought:
		k.describeSecret(source, r.keys())
		if !source.InNamespace || len(source.Keys) > 0 {
			r.fields[r.nameKey] = k.addTemporary(source.Object)
		}
	default:
		if namespace := k.Next().OnlyElsewhere(r.kind, name); namespace != "" {
			k.sourceLacks = lists.AppendNew(k.sourceLacks,
				fmt.Sprintf("the manifests' %s %s, which is for namespace %s", r.kind, name, namespace))
		}
		if !r.optional {
			source.Object, err = k.sourceStore(r.kind).Read(ctx, name)
		}
	}
	switch {
	case r.optional:
	case apierrors.IsNotFound(err):
		text := r.kind + " " + name
		if why := k.Next().WhyNotBrought(r.kind, name); why != "" {
			text += ": " + why
		}
		missing = append(missing, text)
	case err == nil:
		data := deployed.DataOf(source.Object)
		for _, key := range r.keys() {
			if _, has := data[key]; !has {
				missing = append(missing, fmt.Sprintf("the key %s in %s %s", key, r.kind, name))
			}
		}
	}
	return missing, nil
}

// describeSecret notes for the plan where the values of a Secret come from, and which of the keys in use hold only a
// placeholder. If inUse is empty, the Pod uses all keys. A ConfigMap needs no note.
func (k *Copy) describeSecret(source deployed.BroughtSource, inUse []string) {
	if source.GetKind() != deployed.SecretKind {
		return
	}
	if !source.InNamespace && len(source.Keys) == 0 {
		k.sourceLacks = lists.AppendNew(k.sourceLacks, "values in Secret "+source.GetName()+
			", which is empty in the manifests. If something has to fill it, create it first")
	}
	if source.InNamespace {
		text := "Secret " + source.GetName() + " keeps the values of the namespace"
		if len(source.Replaced) > 0 {
			text = "the test takes " + strings.Join(source.Replaced, ", ") + " of Secret " + source.GetName() +
				" from the manifests, and any other key from the namespace"
		}
		added := lists.Filter(source.Keys, func(key string) bool { return !slices.Contains(source.Replaced, key) })
		if len(added) > 0 {
			text += "; the manifests add " + strings.Join(added, ", ")
		}
		k.secretLines = lists.AppendNew(k.secretLines, text)
	}
	for _, key := range source.Placeholders() {
		if len(inUse) == 0 || slices.Contains(inUse, key) {
			k.sourceLacks = lists.AppendNew(k.sourceLacks, fmt.Sprintf("a value for %s of Secret %s: "+
				"the manifests have a placeholder. Put the value into the namespace's Secret", key, source.GetName()))
		}
	}
}

// isOurs accepts any object that exists already, for objects whose names have the ID of the run.
func isOurs(objects.Object) bool { return true }

// sourceStore returns the objects of a core kind, such as ConfigMap, in the namespace.
func (k *Copy) sourceStore(kind string) objects.Store {
	resource := core.SchemeGroupVersion.WithResource(strings.ToLower(kind) + "s")
	return objects.StoreOf(k.Client(), resource, k.Original().Namespace)
}

// addTemporary plans a copy of a ConfigMap or a Secret, and returns the name of that copy. The copy has none of the
// labels and annotations of o, so that no deployer, reloader or dashboard takes it for the original.
func (k *Copy) addTemporary(o objects.Object) string {
	original := o.GetKind() + " " + o.GetName()
	if !slices.Contains(k.temporaryNames, original) {
		k.temporaryNames = append(k.temporaryNames, original)
		k.temporary = append(k.temporary, o)
		name := deployed.CopyName(o.GetName()) + "-" + strings.ToLower(k.Run())
		o.Object["metadata"] = map[string]any{
			"name":   name,
			"labels": map[string]any{deployed.CopyLabel: k.Target().Object},
		}
	}
	return k.temporary[slices.Index(k.temporaryNames, original)].GetName()
}

// createTemporary creates the copies of the ConfigMaps and Secrets. The cluster deletes them with their owner.
func (k *Copy) createTemporary(ctx context.Context, owner objects.Object, dryRun ...string) error {
	for i, o := range k.temporary {
		o.SetOwnerReferences([]meta.OwnerReference{ownedByCopy(owner)})
		if _, err := k.sourceStore(o.GetKind()).Create(ctx, o, isOurs, dryRun...); err != nil {
			return fmt.Errorf("create a temporary copy of %s: %w", k.temporaryNames[i], err)
		}
	}
	return nil
}

// chooseAccount checks that the Pod's ServiceAccount exists, and returns it as missing if neither the namespace nor the
// manifests have it. If only the manifests have the account, it returns the account as absent, and changes spec to use
// the namespace's default account, because a test creates no account and grants no rights.
func (k *Copy) chooseAccount(ctx context.Context, spec map[string]any) (absent string, missing []string) {
	// The field serviceAccount is an old name of serviceAccountName, which the API server still accepts.
	name := cmp.Or(objects.Of(spec).Text("serviceAccountName"), objects.Of(spec).Text("serviceAccount"))
	if name == "" {
		return "", nil
	}
	_, err := k.Client().Typed.CoreV1().ServiceAccounts(k.Original().Namespace).Get(ctx, name, meta.GetOptions{})
	if !apierrors.IsNotFound(err) {
		return "", nil
	}
	account, brought := k.Next().Find("ServiceAccount", name)
	if !brought {
		return "", []string{"ServiceAccount " + name}
	}
	useDefaultAccount(spec, account)
	return name, nil
}

// useDefaultAccount changes the spec of a Pod to use the default ServiceAccount, with the settings of this account.
func useDefaultAccount(spec map[string]any, account objects.Object) {
	delete(spec, "serviceAccountName")
	delete(spec, "serviceAccount")
	for _, field := range []string{"automountServiceAccountToken", "imagePullSecrets"} {
		if spec[field] == nil && account.Object[field] != nil {
			spec[field] = account.Object[field]
		}
	}
}

// missingReferences returns the other objects that the Pod can't start without, and that only the manifests have.
func (k *Copy) missingReferences(ctx context.Context) (missing []string) {
	check := func(kind string, name *string) {
		if name == nil {
			return
		}
		if o, brought := k.Next().Find(kind, *name); brought && k.namespaceLacks(ctx, o) {
			missing = lists.AppendNew(missing, kind+" "+*name+": the manifests have it, but a test does not apply it")
		}
	}
	spec := k.Pod().Spec
	for _, claim := range spec.ResourceClaims {
		check("ResourceClaim", claim.ResourceClaimName)
		check("ResourceClaimTemplate", claim.ResourceClaimTemplateName)
	}
	for _, v := range spec.Volumes {
		if v.CSI != nil && isMounted(spec, v.Name) {
			check("SecretProviderClass", new(v.CSI.VolumeAttributes["secretProviderClass"]))
		}
	}
	return missing
}

// namespaceLacks reports whether the namespace is known to have no object with the kind and the name of o.
func (k *Copy) namespaceLacks(ctx context.Context, o objects.Object) bool {
	resource, _ := apimeta.UnsafeGuessKindToResource(o.GroupVersionKind())
	_, err := objects.StoreOf(k.Client(), resource, k.Original().Namespace).Read(ctx, o.GetName())
	return apierrors.IsNotFound(err)
}

// missingServices returns the Services of the manifests that the Pod's settings name as a host, and that the namespace
// lacks. A chart may bring its own database, which a test starts only if the user names it. workloads are those that
// the user would have to name.
func (k *Copy) missingServices(ctx context.Context) (missing, workloads []string) {
	own, err := k.ServicesSelecting(ctx, k.Template())
	if err != nil {
		return nil, nil // the user may not list Services, so none is known to be missing
	}
	for _, t := range k.twins {
		own = append(own, t.Service)
	}
	for _, s := range k.Next().Services() {
		hasName := func(other core.Service) bool { return other.Name == s.Name }
		if slices.ContainsFunc(own, hasName) || slices.ContainsFunc(k.podSettings.Services, hasName) {
			continue
		}
		setting, found := k.podSettings.SettingForService(s.Name)
		leadsToService := func(h deployed.Host) bool { return h.Service == s.Name }
		if host, isNamed := lists.Find(k.hosts.Named, leadsToService); isNamed {
			setting = host.Setting
			found = true
		}
		if found {
			missing = append(missing, fmt.Sprintf("Service %s, which %s names", s.Name, setting))
			workloads = lists.AppendNew(workloads, k.workloadsBehind(s)...)
		}
	}
	return missing, workloads
}

// versionPlan returns what the user has to know before the copy runs a version that is not deployed. It returns nil if
// the copy runs the deployed version.
func (k *Copy) versionPlan() *kube.VersionPlan {
	if k.Next() == nil {
		return nil
	}
	p := &kube.VersionPlan{Deployed: k.IsDeployed(), Temporary: k.temporaryNames, AbsentAccount: k.absentAccount}
	p.Secrets = k.secretLines
	p.Brings = k.describeThrowaways()
	p.IsNew = k.Next().Workload != nil || len(k.Next().Images) > 0
	spec := k.Pod().Spec
	p.Chart = k.Next().ChartLine
	p.InitContainers = deployed.ContainerNames(spec.InitContainers)
	for _, c := range slices.Concat(spec.Containers, spec.InitContainers) {
		if _, replaced := k.ReplacedImages()[c.Name]; replaced {
			p.Images = append(p.Images, c.Name+" runs "+c.Image)
		}
	}
	return p
}
