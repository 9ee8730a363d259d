package lint

import (
	"fmt"
	"go/ast"
	"os/exec"
	"path"
	"slices"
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

// Callers can't import our internal packages, so they need a public name for each type that they pass or get.
func TestReportsTakePublicTypes(t *testing.T) {
	for _, f := range sources(t) {
		if f.dir != "reports" || f.test {
			continue
		}
		var internal []string
		for _, spec := range f.syntax.Imports {
			if name := strings.Trim(spec.Path.Value, `"`); strings.Contains(name, "/internal/") {
				internal = append(internal, path.Base(name))
			}
		}
		for _, declared := range f.syntax.Decls {
			function, ok := declared.(*ast.FuncDecl)
			if !ok || !function.Name.IsExported() {
				continue
			}
			ast.Inspect(function.Type, func(n ast.Node) bool {
				if id, ok := n.(*ast.SelectorExpr); ok && slices.Contains(internal, fmt.Sprint(id.X)) {
					t.Errorf("%s: %s has the type %s.%s; give it a name in reports/types.go", f.at(id.Pos()), function.Name, id.X, id.Sel)
				}
				return true
			})
		}
	}
}
