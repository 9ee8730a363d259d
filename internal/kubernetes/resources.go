package kubernetes

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
)

var (
	HPAs          = schema.GroupVersionResource{Group: "autoscaling", Version: "v2", Resource: "horizontalpodautoscalers"}
	VPAs          = schema.GroupVersionResource{Group: "autoscaling.k8s.io", Version: "v1", Resource: "verticalpodautoscalers"}
	ScaledObjects = schema.GroupVersionResource{Group: "keda.sh", Version: "v1alpha1", Resource: "scaledobjects"}
)

// Resources has 0 for "not set". It rounds up to 1m and 1 byte, as kubelets do.
func Resources(r corev1.ResourceRequirements) scenarios.Resources {
	return scenarios.Resources{
		CPURequest: CPU(r.Requests), CPULimit: CPU(r.Limits), MemoryRequest: Memory(r.Requests), MemoryLimit: Memory(r.Limits),
	}
}

// CPU is 0 if not set.
func CPU(l corev1.ResourceList) scenarios.MilliCPU { return scenarios.MilliCPU(l.Cpu().MilliValue()) }

// Memory is 0 if not set.
func Memory(l corev1.ResourceList) scenarios.Bytes { return scenarios.Bytes(l.Memory().Value()) }

// Convert reads an object, or a part of one, into a type of Kubernetes.
func Convert(o map[string]any, into any) error {
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(o, into)
	if err != nil {
		if path, value := badQuantity(o, ""); path != "" {
			return fmt.Errorf("%s: %q is not a quantity; write it like 250m or 96Mi", path, value)
		}
		// The converter does not say which field is wrong; encoding/json does.
		var wrong *json.UnmarshalTypeError
		if text, _ := json.Marshal(o); errors.As(json.Unmarshal(text, into), &wrong) && wrong.Field != "" {
			return TypeError{Field: wrong.Field, Given: wrong.Value, Wanted: jsonType(wrong.Type)}
		}
	}
	return err
}

// TypeError is a field that holds the wrong type of JSON, such as "bool", "number", "string", "array" or "object".
type TypeError struct{ Field, Given, Wanted string }

func (e TypeError) Error() string {
	words := strings.NewReplacer("bool", "true or false", "number", "a number", "integer", "a whole number", "string", "text", "array", "a list", "object", "a mapping")
	return fmt.Sprintf("%s is read as %s, but must be %s", e.Field, words.Replace(e.Given), words.Replace(e.Wanted))
}

func jsonType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String, reflect.Bool:
		return t.Kind().String()
	case reflect.Slice:
		return "array"
	case reflect.Map, reflect.Struct:
		return "object"
	}
	return "integer" // the API of Kubernetes has no other numbers
}

// amountKeys are the fields that hold amounts by resource.
var amountKeys = []string{"requests", "limits", "overhead", "hard", "used", "min", "max", "default", "defaultRequest", "maxLimitRequestRatio", "allocatable"}

func badQuantity(value any, path string) (string, string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if amounts, ok := v[key].(map[string]any); ok && slices.Contains(amountKeys, key) {
				for _, r := range slices.Sorted(maps.Keys(amounts)) {
					text := fmt.Sprint(amounts[r])
					if _, err := resource.ParseQuantity(text); err != nil {
						return strings.TrimPrefix(path+"."+key+"."+r, "."), text
					}
				}
			}
			if at, text := badQuantity(v[key], path+"."+key); at != "" {
				return at, text
			}
		}
	case []any:
		for i, item := range v {
			if at, text := badQuantity(item, fmt.Sprintf("%s[%d]", path, i)); at != "" {
				return at, text
			}
		}
	}
	return "", ""
}

// RuntimeSizes are the sizes that the variables of a container set for its language runtime, without other options.
// Options of a heap that come from valueFrom are runtimes.Unread.
func RuntimeSizes(c corev1.Container) map[string]string {
	sizes := map[string]string{}
	for _, v := range c.Env {
		if size := scenarios.RuntimeSize(v.Name, v.Value); size != "" {
			sizes[v.Name] = size
		}
		if v.ValueFrom != nil && (scenarios.HasJavaOptions(v.Name) || v.Name == "NODE_OPTIONS") {
			sizes[v.Name] = runtimes.Unread
		}
	}
	// GOGC=off is a problem only without GOMEMLIMIT, and one from elsewhere can't be read.
	elsewhere := len(c.EnvFrom) > 0 || slices.ContainsFunc(c.Env, func(v corev1.EnvVar) bool { return v.Name == "GOMEMLIMIT" && v.ValueFrom != nil })
	if elsewhere && sizes["GOGC"] == "off" {
		delete(sizes, "GOGC")
	}
	return sizes
}
