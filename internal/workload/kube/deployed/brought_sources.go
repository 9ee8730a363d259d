package deployed

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"

	core "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// ConfigMapKind and SecretKind are the kinds from which a Pod takes its settings.
const (
	ConfigMapKind = "ConfigMap"
	SecretKind    = "Secret"
)

// BroughtSource is a ConfigMap or a Secret of the manifests, with the content that the copy gets.
type BroughtSource struct {
	objects.Object
	// Keys are the keys whose values come from the manifests, sorted.
	Keys []string
	// InNamespace is true for a Secret that the namespace has too. Its other keys have the namespace's values.
	InNamespace bool
	// Replaced are those of Keys that the namespace's Secret has too.
	Replaced []string
}

// ReadBroughtSource returns a ConfigMap or a Secret of the manifests as the copy gets it. brought is false if the
// manifests have no content for it. A ConfigMap is part of the release, and stays as it is. In a Secret the values of
// the namespace win, because manifests often hold a placeholder or a newly generated password, which the database does
// not know. The keys of a throwaway database are the exception. The error says why the namespace's Secret could not be
// read.
func (r *Reader) ReadBroughtSource(ctx context.Context, kind, name string) (_ BroughtSource, brought bool, _ error) {
	o, brought := r.next.FindSource(kind, name)
	if !brought {
		return BroughtSource{}, false, nil
	}
	data := DataOf(o)
	source := BroughtSource{Object: o, Keys: slices.Sorted(maps.Keys(data))}
	if kind != SecretKind {
		return source, true, nil
	}
	installed, err := kubernetes.Get(ctx, r.cluster.Typed.CoreV1().Secrets(r.original.Namespace).Get, name)
	if apierrors.IsNotFound(err) {
		return source, true, nil
	}
	if err != nil {
		return BroughtSource{}, true, fmt.Errorf("read Secret %s in namespace %s: %w", name, r.original.Namespace, err)
	}
	source.InNamespace = true
	source.Keys = slices.DeleteFunc(source.Keys, func(key string) bool {
		_, isInstalled := installed.Data[key]
		return isInstalled && !r.ownKeys[secretKey{name, key}]
	})
	merged := map[string]any{}
	for key, value := range installed.Data {
		merged[key] = base64.StdEncoding.EncodeToString(value)
	}
	for _, key := range source.Keys {
		if merged[key] != nil {
			source.Replaced = append(source.Replaced, key)
		}
		merged[key] = base64.StdEncoding.EncodeToString([]byte(data[key]))
	}
	o.Object["data"] = merged
	delete(o.Object, "stringData")
	return source, true, nil
}

// placeholder matches a value that a pipeline or a person has yet to fill in.
var placeholder = regexp.MustCompile(`^\s*(\$[A-Z_]+|<[^<>]+>|__\w+__|#\{.+\}#?|ENC\[.*|ref\+\w+://.*|` +
	`(?i:(change|replace)[_ -]?(me|this)\w*|todo|placeholder|x{3,}))\s*$|` +
	`^[^\n]*(\$\{[A-Z_][A-Z0-9_]*\}|<path:[^>]+>|\{\{[^{}]+\}\})[^\n]*\n?$`)

// Placeholders returns the keys that get a placeholder such as ${PASSWORD} from the manifests.
func (s BroughtSource) Placeholders() []string {
	data := DataOf(s.Object)
	return slices.DeleteFunc(slices.Clone(s.Keys), func(key string) bool { return !placeholder.MatchString(data[key]) })
}

// FindSource returns a ConfigMap or a Secret of the manifests. A Secret does not count if a controller has to decrypt
// it, or to fill in the keys that its type demands, so the namespace has the real one. The version may be nil.
func (v *NextVersion) FindSource(kind, name string) (_ objects.Object, found bool) {
	o, found := v.Find(kind, name)
	if !found || kind != SecretKind {
		return o, found
	}
	secretType := core.SecretType(o.Text("type"))
	isComplete := len(DataOf(o)) > 0 || secretType == "" || secretType == core.SecretTypeOpaque
	return o, !isEncrypted(o) && isComplete && secretType != core.SecretTypeServiceAccountToken
}

// isEncrypted reports whether SOPS has encrypted the object.
func isEncrypted(o objects.Object) bool { return o.Object["sops"] != nil }

// WhyNotBrought returns why the copy can't take a ConfigMap or a Secret from the manifests although they mention it. It
// returns "" if they do not mention it.
func (v *NextVersion) WhyNotBrought(kind, name string) string {
	if o, found := v.Find(kind, name); found && isEncrypted(o) {
		return "the manifests have it only encrypted with SOPS, and Plimsoll decrypts nothing"
	} else if found {
		return "the manifests have it without values"
	}
	for _, maker := range []string{"SealedSecret", "ExternalSecret"} {
		if _, found := v.Find(maker, name); found && kind == SecretKind {
			return "a controller makes it from the manifests' " + maker + ", which a test does not apply"
		}
	}
	if namespace := v.OnlyElsewhere(kind, name); namespace != "" {
		return "the manifests have it only for namespace " + namespace
	}
	return ""
}

// DataOf returns the keys and values of a ConfigMap or a Secret, as a container sees them.
func DataOf(o objects.Object) map[string]string {
	data := map[string]string{}
	for _, field := range []string{"data", "binaryData", "stringData"} {
		values, _ := o.Object[field].(map[string]any)
		isEncoded := field == "binaryData" || (field == "data" && o.GetKind() == SecretKind)
		for key, value := range values {
			data[key], _ = value.(string)
			if decoded, err := base64.StdEncoding.DecodeString(data[key]); isEncoded && err == nil {
				data[key] = string(decoded)
			}
		}
	}
	return data
}
