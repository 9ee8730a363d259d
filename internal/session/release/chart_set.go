package release

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// shortestSecret keeps a value such as the 2 of replicaCount=2 from counting as secret because a Secret has a 2 too.
const shortestSecret = 4

// withoutSecrets returns the values of --set as they may be printed and stored. A value is secret if its key or its
// form says so, or if the chart puts it into a Secret or into a setting that is named like a password.
func withoutSecrets(set []trial.HelmValue, rendered []unstructured.Unstructured) []trial.HelmValue {
	secret, public := textsOf(rendered)
	set = slices.Clone(set)
	for i, v := range set {
		value := render.PlainValue(v)
		parts := []string{value}
		if strings.HasPrefix(value, "{") {
			parts = strings.Split(strings.Trim(value, "{}"), ",")
		}
		isInSecret := slices.ContainsFunc(parts, func(part string) bool {
			return len(part) >= shortestSecret && occursIn(secret, part) && !occursIn(public, part)
		})
		if v.Secret || (isInSecret && !render.IsSwitch(v)) {
			set[i].Secret = true
			set[i].Value = ""
		}
	}
	return set
}

// occursIn reports whether one of the texts has value as a whole word, and not only inside a longer word.
func occursIn(texts []string, value string) bool {
	word, err := regexp.Compile(`(^|[^\pL\pN])` + regexp.QuoteMeta(value) + `($|[^\pL\pN])`)
	if err != nil { // the value is no UTF-8
		return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, value) })
	}
	return slices.ContainsFunc(texts, word.MatchString)
}

// textsOf returns the settings of the objects that are secret, and the names and images, which every result shows.
func textsOf(rendered []unstructured.Unstructured) (secret, public []string) {
	for _, o := range rendered {
		public = append(public, o.GetName())
		for key, value := range deployed.DataOf(objects.Of(o.Object)) {
			if o.GetKind() == deployed.SecretKind || scenarios.SecretName(key) {
				secret = append(secret, value)
			}
		}
		for _, c := range objects.ContainersAt(o.Object, "spec", "template", "spec") {
			public = append(public, objects.Of(c).Text("image"))
			for _, variable := range objects.MapsAt(c, "env") {
				if scenarios.SecretName(objects.Of(variable).Text("name")) {
					secret = append(secret, objects.Of(variable).Text("value"))
				}
			}
			secret = append(secret, secretArguments(c)...)
		}
	}
	return secret, public
}

// secretArguments returns the values of a container's flags that are named like a password.
func secretArguments(container map[string]any) (values []string) {
	command, _, _ := unstructured.NestedStringSlice(container, "command") // the API server refuses other types
	args, _, _ := unstructured.NestedStringSlice(container, "args")
	words := strings.Fields(strings.Join(append(command, args...), " "))
	for i, word := range words {
		name, value, hasValue := strings.Cut(word, "=")
		if !hasValue && i+1 < len(words) {
			value = words[i+1]
		}
		if scenarios.SecretName(name) {
			values = append(values, value)
		}
	}
	return values
}

// WithChart returns c with what the rendering has shown, so that Arguments prints no secret value.
func (c Config) WithChart(chart Chart) Config {
	c.printedSet = chart.Set
	return c
}

var notInVariableName = regexp.MustCompile(`[^A-Z0-9]+`)

// VariableName returns the words as the name of an environment variable.
func VariableName(words string) string {
	return strings.Trim(notInVariableName.ReplaceAllString(strings.ToUpper(words), "_"), "_")
}

// setOptions returns the flags --set and --set-string, with a variable in place of each secret value. A value that a
// scenario file has named by its variable is secret.
func (c Config) setOptions() shell.Options {
	set := c.printedSet
	if set == nil {
		set, _ = c.SetFlags.Parse() // Read reports a mistake
	}
	return lists.Map(set, func(v trial.HelmValue) shell.Option {
		name := strings.TrimPrefix(render.SetFlagOf(v), "--")
		if variable := "SET_" + VariableName(v.Key); v.Secret || v.Value == "env:"+variable {
			return shell.Option{Name: name, Value: v.Key + "=", Variable: variable}
		}
		return shell.Option{Name: name, Value: v.Key + "=" + v.Value}
	})
}
