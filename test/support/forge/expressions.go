package forge

import (
	"fmt"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// facts has the value of each name and of each call that an expression of GitHub Actions may use. Every value is a
// string, and the empty string and "false" are false.
type facts map[string]string

var (
	expression = regexp.MustCompile(`(?s)\$\{\{(.*?)\}\}`)
	// operand matches a string, a call of one of the functions, or a name.
	operand = regexp.MustCompile(`'[^']*'|\w+\([^)]*\)|[A-Za-z_][\w.-]*`)
)

// expand returns text with the values of its expressions.
func (f facts) expand(t *testing.T, text string) string {
	return expression.ReplaceAllStringFunc(text, func(found string) string { return f.evaluate(t, found) })
}

// holds reports whether a condition is true. An empty one is.
func (f facts) holds(t *testing.T, condition string) bool {
	return condition == "" || isTrue(f.evaluate(t, condition))
}

func isTrue(value string) bool { return value != "" && value != "false" }

// evaluate returns the value of an expression, whose operators are those of Go. An unknown name fails the test.
func (f facts) evaluate(t *testing.T, text string) string {
	text = strings.Join(strings.Fields(expression.ReplaceAllString(text, "$1")), " ")
	tree, err := parser.ParseExpr(operand.ReplaceAllStringFunc(text, func(name string) string {
		value, isKnown := f[name]
		if name[0] == '\'' {
			value = strings.Trim(name, "'")
		} else if !isKnown && !strings.HasPrefix(name, "secrets.") && !strings.HasPrefix(name, "vars.") {
			t.Fatalf("the stand-in does not know %s", name)
		}
		return strconv.Quote(value)
	}))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return valueOf(tree)
}

func valueOf(tree ast.Expr) string {
	switch e := tree.(type) {
	case *ast.ParenExpr:
		return valueOf(e.X)
	case *ast.UnaryExpr:
		return fmt.Sprint(!isTrue(valueOf(e.X)))
	case *ast.BinaryExpr:
		left, right := valueOf(e.X), valueOf(e.Y)
		switch {
		case e.Op == gotoken.EQL, e.Op == gotoken.NEQ:
			return fmt.Sprint((left == right) == (e.Op == gotoken.EQL))
		case isTrue(left) == (e.Op == gotoken.LAND):
			return right
		}
		return left
	}
	value, _ := strconv.Unquote(tree.(*ast.BasicLit).Value) // evaluate has quoted it
	return value
}
