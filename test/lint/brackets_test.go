package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"strconv"
	"strings"
	"testing"
)

// olderConditions lists the files that are older than this rule, each with its number of conditions without brackets.
// Lower a number when you add brackets, and never raise one.
const olderConditions = "testdata/older_conditions.txt"

// TestAndBesideOrHasBrackets fails for new code that leaves the reader to recall that && binds more tightly than ||.
func TestAndBesideOrHasBrackets(t *testing.T) {
	allowed := readOlderConditions(t)
	for _, f := range sources(t) {
		found := withoutBrackets(f.syntax)
		if len(found) <= allowed[f.path] {
			continue
		}
		var places []string
		for _, pos := range found {
			places = append(places, f.at(pos))
		}
		t.Errorf("%s has %d conditions with && beside || and without brackets, and may have %d; "+
			"write a || (b && c) at %s",
			f.path, len(found), allowed[f.path], strings.Join(places, ", "))
	}
}

func TestWhichConditionsLackBrackets(t *testing.T) {
	for condition, want := range map[string]int{
		"a && b || c":       1,
		"a && b || c && d":  2,
		"a || f(b && c)":    0,
		"a || (b && c)":     0,
		"(a || b) && c":     0,
		"!(a || b && c)":    1,
		"a || b || c && !d": 1,
	} {
		parsed, err := parser.ParseExpr(condition)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(withoutBrackets(parsed)); got != want {
			t.Errorf("%s: found %d, want %d", condition, got, want)
		}
	}
}

// withoutBrackets returns the position of each && that is an operand of || and has no brackets around it.
func withoutBrackets(code ast.Node) []token.Pos {
	var found []token.Pos
	ast.Inspect(code, func(n ast.Node) bool {
		or, isBinary := n.(*ast.BinaryExpr)
		if !isBinary || or.Op != token.LOR {
			return true
		}
		for _, operand := range []ast.Expr{or.X, or.Y} {
			if and, isBinary := operand.(*ast.BinaryExpr); isBinary && and.Op == token.LAND {
				found = append(found, and.OpPos)
			}
		}
		return true
	})
	return found
}

// readOlderConditions returns the number of conditions without brackets that each older file may have.
func readOlderConditions(t *testing.T) map[string]int {
	t.Helper()
	text, err := os.ReadFile(olderConditions)
	if err != nil {
		t.Fatal(err)
	}
	allowed := map[string]int{}
	for line := range strings.Lines(string(text)) {
		path, number, _ := strings.Cut(strings.TrimSpace(line), " ")
		if allowed[path], err = strconv.Atoi(number); err != nil {
			t.Fatalf("%s: %q is not a path and a number", olderConditions, line)
		}
	}
	return allowed
}
