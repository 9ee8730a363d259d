package scenarios

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/input"
)

type Data struct {
	File    string
	Columns []string
	// Rows have one value per column.
	Rows [][]string
}

// columnIndex is empty without data.
func (d *Data) columnIndex() map[string]int {
	index := map[string]int{}
	for i := 0; d != nil && i < len(d.Columns); i++ {
		index[d.Columns[i]] = i
	}
	return index
}

// Schemas of editors know no (?i).
var (
	dataFileShape  = regexp.MustCompile(`\.([cCtT][sS][vV]|[tT][xX][tT]|jsonl|JSONL|ndjson|NDJSON)(\.gz)?$`)
	jsonLinesShape = regexp.MustCompile(`(?i)\.(jsonl|ndjson)(\.gz)?$`)
)

// dataValue only checks the name. readData reads the file, when the templates that need its columns are known.
func dataValue(to **Data) value {
	words := "the name of a .csv, .tsv, .txt, .jsonl or .ndjson file"
	return value{
		to:     to,
		words:  words,
		schema: func() schema { return schema{"type": "string", "pattern": dataFileShape.String()} },
		read: func(r *reader, n node) bool {
			switch {
			case n.Kind != yaml.ScalarNode:
				return r.problem(n, "%s; %s is needed", describe(n), words)
			case !dataFileShape.MatchString(n.Value):
				return r.problem(n, "%q is not %s", n.Value, words)
			}
			return true
		},
	}
}

// readAllData begins with the log-in, whose columns every hit may use.
func (r *reader) readAllData(t *Traffic) {
	login := t.Login.Names()
	if t.Login != nil {
		wanted := namesInSteps(login, t.Login.Steps())
		for _, steps := range slices.Concat(Visits(t.Hits), Visits(t.Setup), Visits(t.Teardown)) {
			if !r.given(&steps[0].Data) {
				wanted = append(wanted, namesInSteps(login, steps)...)
			}
		}
		r.readData(&t.Login.Hit, wanted)
		login = t.Login.Names()
	}
	for _, steps := range slices.Concat(Visits(t.Hits), Visits(t.Setup), Visits(t.Teardown)) {
		r.readData(&steps[0], namesInSteps(login, steps))
		for i := range steps {
			steps[i].Data = steps[0].Data
		}
	}
}

// namesInSteps returns the names in the templates of the steps that are neither built in, nor known, nor saved.
func namesInSteps(known []string, steps []Hit) []string {
	var all []string
	for i := range steps {
		all = append(all, namesIn(known, &steps[i])...)
		known = slices.Concat(known, namesOf(steps[i].Save))
	}
	return all
}

// namesIn the templates of h that are neither built in nor known.
func namesIn(known []string, h *Hit) []string {
	var all []string
	for _, text := range h.templates() {
		names, _ := templateNames(text) // finishHit reports the error
		all = append(all, names...)
	}
	given := setOf(known)
	return slices.DeleteFunc(all, func(name string) bool { return given[name] || slices.Contains(builtins, name) })
}

func (r *reader) readData(h *Hit, wanted []string) {
	if !r.given(&h.Data) || !r.sound(&h.Data) {
		return
	}
	n := r.at(&h.Data)
	text, err := r.env.readText(n.Value, input.MaxDataFile)
	if errors.Is(err, fs.ErrNotExist) && IsRecorded(n.Value) {
		err = fmt.Errorf(missingRecorded, r.env.path(n.Value))
	}
	if err != nil {
		r.failed[&h.Data] = !r.problem(n, "%s", err)
		return
	}
	d := parseData(r.env.path(n.Value), text, wanted)
	if len(d.problems) > 0 {
		r.problems = append(r.problems, d.problems...)
		r.failed[&h.Data] = !r.problem(n, "%s can't be used; its first problem is in line %d", n.Value, d.problems[0].Line)
		return
	}
	for _, note := range d.notes {
		r.tell(note)
	}
	h.Data, r.doubtfulHeaders[d.data] = d.data, d.doubtful
}

// dataReader reads one data file.
type dataReader struct {
	data *Data
	// wanted are the names that templates ask for.
	wanted          []string
	problems, notes Errors
	// doubtful is true if the header may be a row of values, which no message may quote.
	doubtful bool
}

func parseData(file string, text []byte, wanted []string) *dataReader {
	d := &dataReader{data: &Data{File: file}, wanted: wanted}
	if jsonLinesShape.MatchString(file) {
		d.parseJSONLines(text)
	} else {
		d.parseCSV(text)
	}
	return d
}

// maxDataProblems is per file: one mistake may make every line a problem.
const maxDataProblems = 20

func (d *dataReader) full() bool { return len(d.problems) >= maxDataProblems }

func (d *dataReader) problem(line int, format string, args ...any) {
	if !d.full() {
		d.problems = append(d.problems, Problem{File: d.data.File, Line: line, Text: fmt.Sprintf(format, args...)})
	}
}

func (d *dataReader) note(line int, format string, args ...any) {
	d.notes = append(d.notes, Problem{File: d.data.File, Line: line, Text: fmt.Sprintf(format, args...)})
}

// setColumns names the columns so that templates can use them, and returns the positions of those that have a name.
// It quotes no cell: without a header line they are data, perhaps secret.
func (d *dataReader) setColumns(line int, cells []string) (kept []int) {
	exact := map[string]bool{}
	for _, cell := range cells {
		exact[columnName(cell)] = true
	}
	spelt := map[string]string{} // by key, the wanted names that no column has to the letter
	for _, name := range d.wanted {
		if !exact[name] {
			spelt[columnKey(name)] = name
		}
	}
	first, wanted := map[string]int{}, setOf(d.wanted)
	renamed, found := false, false
	for i, cell := range cells {
		name := columnName(cell)
		if other, has := spelt[columnKey(cell)]; has && !wanted[name] {
			name = other
		}
		switch before, double := first[name]; {
		case name == "":
			continue
		case name == HitNumber:
			d.problem(line, "column %d is called %q, which is reserved for the number of the request", i+1, name)
		case double && (wanted[name] || slices.Contains(builtins, name)):
			d.problem(line, "columns %d and %d have the same name", before+1, i+1)
		case double:
			continue
		}
		first[name] = i
		kept, d.data.Columns = append(kept, i), append(d.data.Columns, name)
		renamed, found = renamed || name != cell, found || wanted[name]
	}
	d.doubtful = renamed && !found
	return kept
}

func inName(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) || unicode.IsMark(c) }

// columnName turns "First Name" into First_Name, and "2nd try" into _2nd_try.
func columnName(cell string) string {
	name := strings.Join(strings.FieldsFunc(cell, func(c rune) bool { return !inName(c) && c != '_' }), "_")
	if first, _ := utf8.DecodeRuneInString(name); name != "" && first != '_' && !unicode.IsLetter(first) {
		return "_" + name
	}
	return name
}

// columnKey is equal for "First Name", first_name and firstName.
func columnKey(name string) string {
	return strings.Map(func(c rune) rune {
		if !inName(c) {
			return -1
		}
		return unicode.ToLower(c)
	}, name)
}

func setOf(names []string) map[string]bool {
	set := make(map[string]bool, len(names))
	for _, name := range names {
		set[name] = true
	}
	return set
}
