package release

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/test/chart"
)

// objectsOf are by "KIND NAMESPACE/NAME".
func objectsOf(t *testing.T, text string) map[string]any {
	all := map[string]any{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			t.Fatalf("%v\n%s", err, document)
		}
		if meta, ok := object["metadata"].(map[string]any); ok {
			namespace, _ := meta["namespace"].(string)
			all[object["kind"].(string)+" "+namespace+"/"+meta["name"].(string)] = object
		}
	}
	return all
}

func renderOperator(t *testing.T, text string) string {
	values := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(values, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return chart.RenderAt(t, filepath.Join(repository, "deploy/chart"), "plimsoll", values)
}

func TestOperatorManifestIsThatOfTheChart(t *testing.T) {
	rendered := objectsOf(t, renderOperator(t, "operator: {enabled: true, allNamespaces: true}"))
	text, err := os.ReadFile(filepath.Join(repository, "deploy/operator.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for name, object := range objectsOf(t, strings.ReplaceAll(string(text), "namespace: plimsoll", "namespace: default")) {
		if name != "Namespace /plimsoll" && !reflect.DeepEqual(object, rendered[name]) {
			t.Errorf("%s differs; run: deploy/operator.sh > deploy/operator.yaml", name)
		}
	}
}

func TestOperatorForSomeNamespaces(t *testing.T) {
	text := renderOperator(t, "{namespaces: [shop], operator: {enabled: true}}")
	all := objectsOf(t, text)
	for name, want := range map[string]bool{"ClusterRoleBinding /plimsoll-operator": false, "RoleBinding shop/plimsoll-operator": true,
		"ServiceAccount shop/plimsoll-run": true, "RoleBinding shop/plimsoll-run": true} {
		if (all[name] != nil) != want {
			t.Errorf("%s: there is %v, want %v", name, !want, want)
		}
	}
	if !strings.Contains(text, "- --namespaces=shop\n") {
		t.Error("the operator is not told its namespaces")
	}
}
