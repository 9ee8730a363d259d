package lint

import (
	"os/exec"
	"strings"
	"testing"
)

// A program that only draws reports must not link a Kubernetes client, however many imports lie between the two.
func TestReportsImportNoKubernetesClient(t *testing.T) {
	const quantities = "k8s.io/apimachinery/pkg/api/resource" // 500m and 1Gi
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "../../reports").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(out)) {
		names := strings.Fields(line)
		for _, imported := range names[1:] {
			if strings.HasPrefix(imported, "k8s.io/") && imported != quantities && !strings.HasPrefix(names[0], "k8s.io/") {
				t.Errorf("reports depends on %s, which imports %s", names[0], imported)
			}
		}
	}
}
