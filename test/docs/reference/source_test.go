package reference

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const module = "github.com/plimsoll/plimsoll/"

// source computes constants from the Go files of the repository, because a test can't import the unexported ones.
type source struct {
	t *testing.T
	// packages has the definitions of each package that was read, by the package's folder and then by name.
	packages map[string]map[string]definition
}

// definition is the expression that a name stands for, and the file that holds the expression.
type definition struct {
	expr ast.Expr
	file *ast.File
}

// parse returns the syntax of a Go file, with its comments.
func (s *source) parse(name string) *ast.File {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		s.t.Fatal(err)
	}
	return file
}

// definitions returns what the package in the folder defines. It reads each package once.
func (s *source) definitions(folder string) map[string]definition {
	if all, isRead := s.packages[folder]; isRead {
		return all
	}
	names, err := filepath.Glob(filepath.Join(root, folder, "*.go"))
	if err != nil {
		s.t.Fatal(err)
	}
	all := map[string]definition{}
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			addDefinitions(all, s.parse(name))
		}
	}
	s.packages[folder] = all
	return all
}

// addDefinitions adds the top-level constants and variables of a file to all. It also adds each field that a function
// sets in a literal, under the name FUNCTION.FIELD, because two formats have their version in such a field.
func addDefinitions(all map[string]definition, file *ast.File) {
	function := ""
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			function = n.Name.Name
		case *ast.DeclStmt:
			return false // a local name must not hide a top-level one
		case *ast.ValueSpec:
			for i, expr := range n.Values {
				all[n.Names[i].Name] = definition{expr, file}
			}
			return false
		case *ast.KeyValueExpr:
			if field, isName := n.Key.(*ast.Ident); isName {
				all[function+"."+field.Name] = definition{n.Value, file}
			}
		}
		return true
	})
}

// value returns the value of a name in the package of the folder. It ends the test if the package lacks the name.
func (s *source) value(folder, name string) constant.Value {
	d, isDefined := s.definitions(folder)[name]
	if !isDefined {
		s.t.Fatalf("%s does not define %s; correct its row in test/docs/reference", folder, name)
	}
	return s.evaluate(folder, d.file, d.expr)
}

// evaluate returns the value of a constant expression in a file. It ends the test at any form that it does not know.
func (s *source) evaluate(folder string, file *ast.File, expr ast.Expr) constant.Value {
	switch e := ast.Unparen(expr).(type) {
	case *ast.BasicLit:
		return constant.MakeFromLiteral(e.Value, e.Kind, 0)
	case *ast.Ident:
		return s.value(folder, e.Name)
	case *ast.SelectorExpr:
		return s.importedValue(file, e)
	case *ast.CallExpr:
		if conversion := types.ExprString(e.Fun); conversion == "int64" || conversion == "float64" {
			return s.evaluate(folder, file, e.Args[0])
		}
	case *ast.BinaryExpr:
		x := s.evaluate(folder, file, e.X)
		y := s.evaluate(folder, file, e.Y)
		switch e.Op {
		case token.ADD, token.SUB, token.MUL:
			return constant.BinaryOp(x, e.Op, y)
		case token.SHL:
			bits, _ := constant.Uint64Val(y) // the compiler has checked the shift
			return constant.Shift(x, e.Op, uint(bits))
		}
	}
	s.t.Fatalf("%s: test/docs/reference can't compute %s", folder, types.ExprString(expr))
	return nil
}

// importedValue returns the value of a unit of time, or of a constant that the file imports from one of our packages.
func (s *source) importedValue(file *ast.File, e *ast.SelectorExpr) constant.Value {
	units := map[string]time.Duration{"time.Second": time.Second, "time.Minute": time.Minute, "time.Hour": time.Hour}
	if unit, isUnit := units[types.ExprString(e)]; isUnit {
		return constant.MakeInt64(int64(unit))
	}
	for _, spec := range file.Imports {
		folder, isOurs := strings.CutPrefix(strings.Trim(spec.Path.Value, `"`), module)
		if isOurs && path.Base(folder) == types.ExprString(e.X) {
			return s.value(folder, e.Sel.Name)
		}
	}
	s.t.Fatalf("test/docs/reference can't compute %s", types.ExprString(e))
	return nil
}
