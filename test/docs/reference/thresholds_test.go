package reference

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const policyFolder = "internal/sizing/policy"

const thresholdsHead = `
## Thresholds

These fixed numbers are part of the rules that [choose requests and limits](values.md). The names are those of the
source code. [The scenario file](scenario-file.md) has the numbers that you can set, such as the headroom.
`

// thresholdFiles are the files of the policy whose numbers the page lists, each under its own heading.
var thresholdFiles = []struct{ heading, name string }{
	{"Measurements and history", "thresholds.go"},
	{"CPU requests and limits", "cpu.go"},
	{"Throttling", "gaps.go"},
	{"Generous first limits", "generous.go"},
	{"Memory requests", "memory_request.go"},
	{"Memory limits without a test", "memory_limit.go"},
	{"Memory in production", "memory_production.go"},
	{"Memory for a stalled dependency", "stall.go"},
	{"The heap of a JVM", "heap.go"},
	{"After a failed trial", "failures.go"},
	{"A test that is lighter than production", "lighter.go"},
	{"Jobs", "job.go"},
}

var word = regexp.MustCompile(`\w+`)

// thresholdsSection returns the comments on the constants of the policy, with each value behind the constant's name.
func thresholdsSection(s *source) string {
	var b strings.Builder
	b.WriteString(thresholdsHead)
	for _, file := range thresholdFiles {
		fmt.Fprintf(&b, "\n### %s\n", file.heading)
		comments, names := constantsIn(s.parse(filepath.Join(root, policyFolder, file.name)))
		labels := map[string]string{}
		for _, name := range names {
			if s.value(policyFolder, name).Kind() != constant.String {
				labels[name] = fmt.Sprintf("`%s` (%s)", name, thresholdText(s, name))
			}
		}
		for _, comment := range comments {
			b.WriteString(commentText(comment, labels))
		}
		for name, label := range labels {
			if !strings.Contains(b.String(), label) {
				s.t.Errorf("%s: no comment names %s, so docs/reference.md can't explain it", file.name, name)
			}
		}
	}
	return b.String()
}

// constantsIn returns the doc comments and the names of the top-level constants of a file. A comment may be empty.
func constantsIn(file *ast.File) (comments, names []string) {
	for _, decl := range file.Decls {
		group, isGroup := decl.(*ast.GenDecl)
		if !isGroup || group.Tok != token.CONST {
			continue
		}
		comments = append(comments, group.Doc.Text())
		for _, spec := range group.Specs {
			constants := spec.(*ast.ValueSpec)
			comments = append(comments, constants.Doc.Text())
			for _, name := range constants.Names {
				names = append(names, name.Name)
			}
		}
	}
	return comments, names
}

// commentText returns a comment as a list item, with each constant's name replaced by its label. A comment that names
// no constant becomes a paragraph, because it introduces a group.
func commentText(comment string, labels map[string]string) string {
	plain := strings.Join(strings.Fields(comment), " ")
	labelled := word.ReplaceAllStringFunc(plain, func(name string) string {
		if label, isConstant := labels[name]; isConstant {
			return label
		}
		return name
	})
	switch plain {
	case "":
		return ""
	case labelled:
		return "\n" + plain + "\n\n"
	}
	return "- " + labelled + "\n"
}

// thresholdText returns the value of a constant of the policy, as a time or a size if its expression has such a unit.
func thresholdText(s *source, name string) string {
	value := s.value(policyFolder, name)
	written := types.ExprString(s.definitions(policyFolder)[name].expr)
	whole, isWhole := constant.Int64Val(constant.ToInt(value))
	switch {
	case !isWhole:
		fraction, _ := constant.Float64Val(value) // the nearest float64 is exact enough
		return strconv.FormatFloat(fraction, 'f', -1, 64)
	case strings.Contains(written, "time.Hour"):
		return fmt.Sprintf("%g h", time.Duration(whole).Hours())
	case strings.Contains(written, "time."):
		return fmt.Sprintf("%g s", time.Duration(whole).Seconds())
	case strings.Contains(written, "iB"):
		return sizeText(whole)
	}
	return countText(whole)
}
