package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Piece is a part of a template: text if Name is empty, or else an action.
type Piece struct {
	Text string
	// Name of a data column, of a value of traffic.login, or else of a Builtin.
	Name string
	// Function is applied to the value of a column or a log-in.
	Function Function
	// Low to High are the numbers of {{random 1 100}}, both included. High is above 0 for {{choice S|M|L}} too.
	Low, High int64
	// Choices of {{choice S|M|L}}.
	Choices []string
}

// Random tells {{random 1 100}} and {{choice S|M|L}} from columns that are called so.
func (p Piece) Random() bool { return p.High > 0 }

// Builtin values of templates. All but HitNumber give way to a column of the same name.
const (
	HitNumber    = "hit"    // from 0 in each run
	RunName      = "run"    // another one in each run
	UUID         = "uuid"   // another one in each hit
	Now          = "now"    // in UTC, to the millisecond
	randomNumber = "random" // only with its range
	randomChoice = "choice" // only with its choices
)

var builtins = []string{HitNumber, RunName, UUID, Now}

// action is {{.name}}, {{function .name}}, {{.name | function}}, {{random 1 100}}, {{choice S|M|L}}, or {{"{{"}} for two braces.
var action = regexp.MustCompile(strings.NewReplacer("SPACE", `[ \t]`, "NAME", `[\pL_][\pL\p{Nd}\pM_]*`, "FUNCTION", strings.Join(functionNames(), "|")).Replace(
	`\{\{SPACE*(?:"\{\{"|\.(NAME)(?:SPACE*\|SPACE*(FUNCTION))?|(FUNCTION)SPACE+\.(NAME)|randomSPACE+([0-9]{1,18})SPACE+([0-9]{1,18})|choiceSPACE+([^{}]+?))SPACE*\}\}`))

// Literal is the template that gives text as it is.
func Literal(text string) string { return strings.ReplaceAll(text, "{{", `{{"{{"}}`) }

// ErrTemplate is for two braces that begin no action.
var ErrTemplate = errors.New("a template has {{ that begins neither {{.name}}, {{FUNCTION .name}} (" + strings.Join(functionNames(), ", ") +
	`), {{random 1 100}} nor {{choice S|M|L}}; {{"{{"}} writes two braces`)

// ParsePath is ParseTemplate for a path, in which white space and control characters of values are always escaped.
func ParsePath(text string) ([]Piece, error) {
	pieces, err := ParseTemplate(text)
	for i, p := range pieces {
		if p.Name != "" && (p.Function == "" || p.Function == rawFunction) {
			pieces[i].Function = escapeSpace
		}
		if p.Function == jsonFunction || p.Function == Base64Decode {
			return nil, fmt.Errorf("{{%s .%s}} does not escape for a URL; write urlpath or urlquery", p.Function, p.Name)
		}
	}
	return pieces, err
}

// ParseTemplate splits text. Its errors do not quote the text, which may be secret.
func ParseTemplate(text string) ([]Piece, error) {
	// An action begins at the first two braces, so a third one is a mistake within it.
	if strings.Contains(text, "{{{") || strings.Contains(action.ReplaceAllLiteralString(text, " "), "{{") {
		return nil, ErrTemplate
	}
	var pieces []Piece
	end := 0
	for _, at := range action.FindAllStringSubmatchIndex(text, -1) {
		if at[0] > end {
			pieces = append(pieces, Piece{Text: text[end:at[0]]})
		}
		end = at[1]
		part := func(i int) string {
			if at[2*i] < 0 {
				return ""
			}
			return text[at[2*i]:at[2*i+1]]
		}
		p := Piece{Name: part(1) + part(4), Function: Function(part(2) + part(3))}
		switch {
		case part(5) != "":
			p.Name = randomNumber
			p.Low, _ = strconv.ParseInt(part(5), 10, 64) // at most 18 digits
			p.High, _ = strconv.ParseInt(part(6), 10, 64)
			if p.Low >= p.High {
				return nil, fmt.Errorf("{{random %d %d}} does not begin below its end", p.Low, p.High)
			}
		case part(7) != "":
			p.Name, p.Choices = randomChoice, strings.Split(part(7), "|")
			p.High = int64(len(p.Choices))
		case p.Name == "":
			p.Text = "{{"
		}
		pieces = append(pieces, p)
	}
	if end < len(text) {
		pieces = append(pieces, Piece{Text: text[end:]})
	}
	return pieces, nil
}

// templateNames are those that a column or a log-in may give.
func templateNames(text string) ([]string, error) {
	pieces, err := ParseTemplate(text)
	var names []string
	seen := map[string]bool{}
	for _, p := range pieces {
		if n := p.Name; n != "" && n != HitNumber && !p.Random() && !seen[n] {
			names, seen[n] = append(names, n), true
		}
	}
	return names, err
}

func literals(text string) []string { return action.Split(text, -1) }

// checkTemplate takes the names of the values that a log-in gives, and the values that earlier steps save.
func (r *reader) checkTemplate(text string, h *Hit, t *Traffic, login []string, earlier []Saved) error {
	data := h.Data
	names, err := templateNames(text)
	if err != nil {
		return err
	}
	columns, saved := data.columnIndex(), setOf(login)
	for _, n := range names {
		switch _, isColumn := columns[n]; {
		case isColumn || saved[n] || isSaved(earlier, n) || slices.Contains(builtins, n):
		case data == nil && (h.Visit != "" || len(earlier) > 0):
			known := slices.Concat(namesOf(earlier), login, builtins)
			return fmt.Errorf("{{.%s}} is not saved by an earlier step; %s", n, suggest(n, known))
		case data == nil && login == nil:
			return fmt.Errorf("{{.%s}} needs data; this request has none. The built-in names are %s", n, strings.Join(builtins, ", "))
		case data == nil && r.doubtfulHeaders[t.Login.Hit.Data]:
			return fmt.Errorf("{{.%s}} is neither saved by traffic.login nor a column of its data; is the header line missing there?", n)
		case data == nil:
			return fmt.Errorf("{{.%s}} is not saved by traffic.login, and this request has no data; %s", n, suggest(n, login))
		case r.doubtfulHeaders[data]:
			return fmt.Errorf("{{.%s}} is not a column of %s: none of its first %d lines has that name; is the header line missing?", n, data.File, headerWithin)
		default:
			return fmt.Errorf("{{.%s}} is not a column of %s; %s", n, data.File, suggest(n, data.Columns))
		}
	}
	return nil
}
