package scenarios

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hbollon/go-edlib"

	"github.com/plimsoll/plimsoll/internal/lists"
)

type Problem struct {
	File string
	// Line and Column count from 1, Column in characters. Both 0: the whole file.
	Line, Column int
	// Path of the value, such as traffic.hits[0].timeout; empty: the whole file.
	Path string
	// Text says what was given and what is allowed.
	Text string
}

func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(p.File)
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d", p.Line)
		if p.Column > 0 {
			fmt.Fprintf(&b, ":%d", p.Column)
		}
	}
	b.WriteString(": ")
	if p.Path != "" {
		b.WriteString(p.Path + ": ")
	}
	b.WriteString(p.Text)
	return b.String()
}

// Errors are all problems, at least one: those of the scenario file by position, then those of data files.
type Errors []Problem

func (e Errors) Error() string {
	return strings.Join(lists.Map(e, Problem.String), "\n")
}

func (e Errors) sorted(file string) Errors {
	slices.SortStableFunc(e, func(a, b Problem) int {
		return cmp.Or(
			cmp.Compare(foreign(a, file), foreign(b, file)), cmp.Compare(a.File, b.File),
			cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Path, b.Path),
		)
	})
	return e
}

func foreign(p Problem, file string) int {
	if p.File == file {
		return 0
	}
	return 1
}

func suggest(given string, allowed []string) string {
	if word, ok := Nearest(given, allowed); ok {
		return fmt.Sprintf("did you mean %q?", word)
	}
	return "allowed: " + listed(allowed)
}

// listed keeps a message short if a data file has thousands of columns.
func listed(names []string) string {
	const most = 40
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// Nearest finds the allowed word that takes the fewest edits: at most one per three letters of given, and one for
// shorter words. It never returns a word that means the opposite.
func Nearest(given string, allowed []string) (string, bool) {
	if len(given) > 40 {
		return "", false
	}
	best, word := max(1, len(given)/3)+1, ""
	for _, a := range allowed {
		if len(given) <= 3 && !strings.HasPrefix(a, strings.ToLower(given[:min(1, len(given))])) {
			continue // a short word with another first letter is another word: gpu is not cpu
		}
		if len(a) > 2*len(given)+1 {
			continue // too many edits, and they take long to count
		}
		d := edlib.OSADamerauLevenshteinDistance(strings.ToLower(given), a) // a swap of two neighbours is one edit
		if d < best && d < len(a) && (d == 1 || !opposites(given, a)) {
			best, word = d, a
		}
	}
	return word, word != ""
}

// negation finds a part of a name that turns its meaning around.
var negation = regexp.MustCompile(
	`not|(do|does|is)n_?t|(^|_)(no|un|dis|never|without|skip|ignore|exclu|lack|forbid|deny)`)

// opposites reports whether two names that look alike mean the opposite, as body_not_contains and body_contains do.
func opposites(a, b string) bool {
	wordsOfA := nameWords(a)
	wordsOfB := nameWords(b)
	for _, pair := range [][2]string{{"min", "max"}, {"max", "min"}} {
		if slices.Contains(wordsOfA, pair[0]) && slices.Contains(wordsOfB, pair[1]) {
			return true
		}
	}
	return negation.MatchString(strings.Join(wordsOfA, "_")) != negation.MatchString(strings.Join(wordsOfB, "_"))
}
