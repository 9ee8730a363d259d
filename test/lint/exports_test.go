package lint

import (
	"go/ast"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var mainParts = []string{"loadgen", "observer", "reports", "scenarios", "trial", "tuner"}

// No Go name is promised to other programs, so an exported name that no other package uses only misleads the reader.
// Types and methods are not checked, because a package can use them without naming them.
func TestTheMainPartsExportOnlyWhatIsUsed(t *testing.T) {
	exported := map[string]string{} // the place of each name, such as "trial.Judge"
	used := map[string]bool{}
	for _, f := range sources(t) {
		for _, name := range namesOfOtherPackages(f) {
			used[name] = true
		}
		if f.test || !slices.Contains(mainParts, topFolder(f.path)) {
			continue
		}
		for _, id := range functionsAndValues(f) {
			if id.IsExported() {
				exported[f.dir+"."+id.Name] = f.at(id.Pos())
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(exported)) {
		if !used[name] {
			t.Errorf("%s: no other package uses %s", exported[name], name)
		}
	}
}

// functionsAndValues returns the names of the functions, constants and variables that f declares at its top level.
func functionsAndValues(f file) (names []*ast.Ident) {
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil {
				names = append(names, n.Name)
			}
			return false
		case *ast.ValueSpec:
			names = append(names, n.Names...)
			return false
		}
		return true
	})
	return names
}

// namesOfOtherPackages returns each name that f takes from an imported package, such as "trial/metric.All".
func namesOfOtherPackages(f file) (names []string) {
	folders := map[string]string{}
	for _, spec := range f.syntax.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // the parser has checked the string
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		folders[name] = strings.TrimPrefix(imported, module+"/")
	}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if id, ok := selector.X.(*ast.Ident); ok && folders[id.Name] != "" {
				names = append(names, folders[id.Name]+"."+selector.Sel.Name)
			}
		}
		return true
	})
	return names
}
