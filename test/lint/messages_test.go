package lint

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"
)

// foreignWords are the files that may look into the text of an error, because its library or server tells the cause in no other way.
func foreignWords() []string {
	return []string{
		"internal/kubernetes/errors.go",           // the API server
		"internal/kubernetes/objects/merge.go",    // strategicpatch
		"internal/production/prometheus/retry.go", // Prometheus and its kin
		"loadgen/library_client.go",               // net/http
	}
}

// A message may be reworded at any time. Give the error a kind, a type or a sentinel instead.
func TestNoDecisionByAMessage(t *testing.T) {
	for _, f := range sources(t) {
		if f.test || slices.Contains([]string{"test", "bench"}, topFolder(f.dir)) || slices.Contains(foreignWords(), f.path) {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || !slices.Contains([]string{"strings.Contains", "strings.HasPrefix", "strings.HasSuffix"}, types.ExprString(call.Fun)) {
				return true
			}
			if strings.HasSuffix(types.ExprString(call.Args[0]), ".Error()") {
				t.Errorf("%s decides by the text of an error", f.at(call.Pos()))
			}
			return true
		})
	}
}
