package kube

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
)

const configMapKind, secretKind = "ConfigMap", "Secret"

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
	for _, entry := range append(entries(r.fields, "items"), r.fields) {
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
			r.kind = configMapKind
		case "secret", "secretRef", "secretKeyRef", "imagePullSecrets", "nodePublishSecretRef":
			r.kind = secretKind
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

// source returns a ConfigMap or a Secret of the manifests. A Secret counts only if the manifests hold its content:
// a controller fills or decrypts the others, so the namespace has the real ones. The version may be nil.
func (v *NextVersion) source(kind, name string) (_ objects.Object, found bool) {
	o, found := v.find(kind, name)
	if !found || kind != secretKind {
		return o, found
	}
	encrypted := o.Object["sops"] != nil
	return o, !encrypted && len(dataOf(o)) > 0 && o.Text("type") != string(core.SecretTypeServiceAccountToken)
}

// dataOf returns the keys and values of a ConfigMap or a Secret, as a container sees them.
func dataOf(o objects.Object) map[string]string {
	data := map[string]string{}
	for _, field := range []string{"data", "binaryData", "stringData"} {
		values, _ := o.Object[field].(map[string]any)
		isEncoded := field == "binaryData" || (field == "data" && o.GetKind() == secretKind)
		for key, value := range values {
			data[key], _ = value.(string)
			if decoded, err := base64.StdEncoding.DecodeString(data[key]); isEncoded && err == nil {
				data[key] = string(decoded)
			}
		}
	}
	return data
}

// bringSources makes the copy's Pod use temporary copies of the ConfigMaps and Secrets of the manifests. It fails with
// a list of all that the Pod needs, and that neither the manifests nor the namespace has.
func (k *Copy) bringSources(ctx context.Context) error {
	if k.next == nil || k.next.Workload == nil {
		return nil
	}
	namespace := k.original.Namespace
	_, err := k.client.Typed.CoreV1().Namespaces().Get(ctx, namespace, meta.GetOptions{})
	if apierrors.IsNotFound(err) {
		return fault.BadInput(fmt.Errorf("the cluster has no namespace %s; create it, or name another with -n",
			namespace))
	}
	spec, _ := objects.Path{"spec", "template", "spec"}.At(k.manifest.Object).(map[string]any)
	missing := k.chooseAccount(ctx, spec)
	for _, r := range sourceReferences("spec", spec) {
		missing = lists.AppendNew(missing, k.bringSource(ctx, r)...)
	}
	missing = append(missing, k.missingServices(ctx)...)
	if len(missing) == 0 {
		return nil
	}
	return fault.BadInput(fmt.Errorf("nothing was created, because %s needs what namespace %s lacks:\n  %s\n"+
		"Create these, name another namespace with -n, or give the copy others with workload.copy_patch",
		k.original, namespace, strings.Join(missing, "\n  ")))
}

// bringSource points r to a temporary copy if the manifests bring its source, and returns what is missing of that
// source. A source that the user may not read counts as present: the kubelet says so if it is not.
func (k *Copy) bringSource(ctx context.Context, r sourceReference) (missing []string) {
	name := r.name()
	o, brought := k.next.source(r.kind, name)
	var err error
	if brought {
		r.fields[r.nameKey] = k.addTemporary(o)
	} else if !r.optional {
		o, err = k.sourceStore(r.kind).Read(ctx, name)
	}
	switch {
	case r.optional:
	case apierrors.IsNotFound(err):
		missing = append(missing, r.kind+" "+name)
	case err == nil:
		data := dataOf(o)
		for _, key := range r.keys() {
			if _, has := data[key]; !has {
				missing = append(missing, fmt.Sprintf("the key %s in %s %s", key, r.kind, name))
			}
		}
	}
	return missing
}

// sourceStore returns the ConfigMaps or the Secrets of the namespace.
func (k *Copy) sourceStore(kind string) objects.Store {
	resource := core.SchemeGroupVersion.WithResource(strings.ToLower(kind) + "s")
	return objects.StoreOf(k.client, resource, k.original.Namespace)
}

// addTemporary plans a copy of a ConfigMap or a Secret, and returns the name of that copy. The copy has none of the
// labels and annotations of o, so that no deployer, reloader or dashboard takes it for the original.
func (k *Copy) addTemporary(o objects.Object) string {
	original := o.GetKind() + " " + o.GetName()
	if !slices.Contains(k.temporaryNames, original) {
		k.temporaryNames = append(k.temporaryNames, original)
		k.temporary = append(k.temporary, o)
		name := CopyName(o.GetName()) + "-" + strings.ToLower(k.run)
		o.Object["metadata"] = map[string]any{"name": name, "labels": map[string]any{copyLabel: k.target.Object}}
	}
	return k.temporary[slices.Index(k.temporaryNames, original)].GetName()
}

// createTemporary creates the copies of the ConfigMaps and Secrets. The cluster deletes them with their owner.
func (k *Copy) createTemporary(ctx context.Context, owner objects.Object, dryRun ...string) error {
	isOurs := func(objects.Object) bool { return true } // the name has the ID of the run
	for i, o := range k.temporary {
		o.SetOwnerReferences([]meta.OwnerReference{ownedByCopy(owner)})
		if _, err := k.sourceStore(o.GetKind()).Create(ctx, o, isOurs, dryRun...); err != nil {
			return fmt.Errorf("create a temporary copy of %s: %w", k.temporaryNames[i], err)
		}
	}
	return nil
}

// chooseAccount returns the Pod's ServiceAccount if that is missing. If the manifests bring the account, the copy runs
// as the namespace's default account instead, because a test creates no account and grants no rights.
func (k *Copy) chooseAccount(ctx context.Context, spec map[string]any) (missing []string) {
	name := objects.Of(spec).Text("serviceAccountName")
	if name == "" {
		return nil
	}
	_, err := k.client.Typed.CoreV1().ServiceAccounts(k.original.Namespace).Get(ctx, name, meta.GetOptions{})
	if !apierrors.IsNotFound(err) {
		return nil
	}
	account, brought := k.next.find("ServiceAccount", name)
	if !brought {
		return []string{"ServiceAccount " + name}
	}
	k.absentAccount = name
	delete(spec, "serviceAccountName")
	delete(spec, "serviceAccount")
	for _, field := range []string{"automountServiceAccountToken", "imagePullSecrets"} {
		if spec[field] == nil && account.Object[field] != nil {
			spec[field] = account.Object[field]
		}
	}
	return nil
}

// missingServices returns the Services of the manifests that the Pod's settings name as a host, and that the namespace
// lacks. A chart may bring its own database, which a test does not start.
func (k *Copy) missingServices(ctx context.Context) (missing []string) {
	own, err := k.servicesOf(ctx, k.Template())
	if err != nil {
		return nil // the user may not list Services, so none is known to be missing
	}
	for _, s := range converted[core.Service](k.next.brought("Service")) {
		hasName := func(other core.Service) bool { return other.Name == s.Name }
		if slices.ContainsFunc(own, hasName) || slices.ContainsFunc(k.told.services, hasName) {
			continue
		}
		if setting, found := k.told.settingWithHost(s.Name); found {
			missing = append(missing, fmt.Sprintf("Service %s, which %s names", s.Name, setting))
		}
	}
	return missing
}

// settingWithHost returns the first setting whose value has this host: in a URL, before a port, or alone under a name
// such as DB_HOST.
func (p podSettings) settingWithHost(host string) (_ podSetting, found bool) {
	name := regexp.QuoteMeta(host)
	address := regexp.MustCompile(`(://|@)` + name + `($|[:/?])|(^|[ ,=])` + name + `:\d+`)
	hostKey := regexp.MustCompile(`(?i)host|addr|server`)
	for _, c := range p.containers {
		for _, s := range c.settings {
			if address.MatchString(s.value) || (s.value == host && hostKey.MatchString(s.name)) {
				return s, true
			}
		}
	}
	return podSetting{}, false
}

// VersionPlan is what the user has to know before a version runs that is not deployed.
type VersionPlan struct {
	// Deployed is false if the namespace has no earlier version.
	Deployed bool
	// InitContainers run before each trial, and are the usual place of a migration.
	InitContainers []string
	// Images has a line such as "app runs shop/web:2" for each container that gets another image.
	Images []string
	// Temporary are like "ConfigMap web".
	Temporary []string
	// AbsentAccount is the ServiceAccount of the manifests that the copy does without; it may be empty.
	AbsentAccount string
}

// versionPlan returns nil if the copy runs the deployed version.
func (k *Copy) versionPlan() *VersionPlan {
	if k.next == nil {
		return nil
	}
	p := &VersionPlan{Deployed: k.IsDeployed(), Temporary: k.temporaryNames, AbsentAccount: k.absentAccount}
	spec := k.Pod().Spec
	p.InitContainers = names(spec.InitContainers)
	for _, c := range slices.Concat(spec.Containers, spec.InitContainers) {
		if _, replaced := k.replaced[c.Name]; replaced {
			p.Images = append(p.Images, c.Name+" runs "+c.Image)
		}
	}
	return p
}
