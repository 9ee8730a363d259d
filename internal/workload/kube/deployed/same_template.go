package deployed

import (
	"cmp"
	"slices"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// This file tells whether two Pod templates run the same program with the same settings.

// ignoredFields say nothing about what a Pod runs or reaches. The API server fills most of them in, so a manifest or a
// Rollout may lack them, and trials or controllers change the others.
var ignoredFields = []string{
	"affinity", "apiVersion", "defaultMode", "divisor", "dnsPolicy", "expirationSeconds", "failureThreshold",
	"imagePullPolicy", "periodSeconds", "protocol", "resizePolicy", "resources", "restartPolicy", "schedulerName",
	"scheme", "serviceAccount", "successThreshold", "terminationGracePeriodSeconds", "terminationMessagePath",
	"terminationMessagePolicy", "timeoutSeconds", "volumeMode",
}

// passingAnnotations are the annotations of a Pod template that trials and restarts change.
var passingAnnotations = []string{
	TrialAnnotation, "kubectl.kubernetes.io/restartedAt", kubernetes.SafeToEvict, kubernetes.DoNotDisrupt,
}

// otherSettings is the difference between two templates whose images are the same.
const otherSettings = "other settings"

// templateChange returns what the template has in place of the live one, such as "image web:2". It returns "" if both
// run the same. An annotation that only the live template has does not count, because controllers add their own.
func templateChange(template, live core.PodTemplateSpec) string {
	if change := missingIn(live, template); change != "" {
		return change
	}
	if !contains(fieldsOf(template.Spec), fieldsOf(live.Spec)) {
		return otherSettings
	}
	return ""
}

// podChange is like templateChange for a Pod whose own template is not known. Admission may have added anything to the
// Pod, and may have given its images another registry or a digest.
func podChange(template core.PodTemplateSpec, pod *core.Pod) string {
	live := core.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: *pod.Spec.DeepCopy()}
	for _, containers := range [][]core.Container{live.Spec.InitContainers, live.Spec.Containers} {
		for i, c := range containers {
			if own, _ := FindContainer(template.Spec, c.Name); isSameImage(own.Image, c.Image) {
				containers[i].Image = own.Image
			}
		}
	}
	return missingIn(live, template)
}

// missingIn returns what the template has and live lacks, or "" if live has all of it.
func missingIn(live, template core.PodTemplateSpec) string {
	for _, c := range slices.Concat(template.Spec.Containers, template.Spec.InitContainers) {
		if was, _ := FindContainer(live.Spec, c.Name); was.Image != c.Image {
			return "image " + c.Image
		}
	}
	for key, value := range template.Annotations {
		if live.Annotations[key] != value && !slices.Contains(passingAnnotations, key) {
			return otherSettings
		}
	}
	if !contains(fieldsOf(live.Spec), fieldsOf(template.Spec)) {
		return otherSettings
	}
	return ""
}

// fieldsOf returns the spec as the values of JSON.
func fieldsOf(spec core.PodSpec) map[string]any {
	//lint:ignore SA1019 manifests may still use the old field, and the API server accepts it
	spec.ServiceAccountName = cmp.Or(spec.ServiceAccountName, spec.DeprecatedServiceAccount)
	fields, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // every spec is valid JSON
	return fields
}

// contains reports whether the JSON value whole has all that part has, apart from ignoredFields. The entries of a list
// of objects may be in any order, but a list of words, such as a command, has to be the same.
func contains(whole, part any) bool {
	switch part := part.(type) {
	case map[string]any:
		fields, _ := whole.(map[string]any)
		for key, value := range part {
			if !slices.Contains(ignoredFields, key) && !contains(fields[key], value) {
				return false
			}
		}
		return true
	case []any:
		entries, _ := whole.([]any)
		for _, entry := range part {
			if _, isObject := entry.(map[string]any); !isObject {
				return slices.Equal(entries, part)
			}
			if !slices.ContainsFunc(entries, func(other any) bool { return contains(other, entry) }) {
				return false
			}
		}
		return true
	}
	return whole == part || (whole == nil && (part == nil || part == ""))
}
