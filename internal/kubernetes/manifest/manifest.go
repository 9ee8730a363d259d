// Package manifest reads Kubernetes objects from what kubectl accepts and from what kubectl and Helm print. Values mean what they
// mean to kubectl. Unlike kubectl, it names the line of a mistake, and leaves out no text without a warning.
package manifest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Object knows where it was written.
type Object struct {
	unstructured.Unstructured
	in *document
}

// Set is what one or more files hold.
type Set struct {
	Objects []Object
	// Warnings begin with their place.
	Warnings []string
}

// Read reads files, folders, and standard input for "-".
func Read(names []string, stdin io.Reader) (Set, error) {
	var s Set
	for _, name := range names {
		files, err := s.files(name)
		if err != nil {
			return Set{}, err
		}
		for _, file := range files {
			text, err := input.ReadText(file, stdin, input.MaxManifests)
			if err == nil {
				err = s.add(input.Name(file), text)
			}
			if err != nil {
				return Set{}, err
			}
		}
	}
	return s, nil
}

// Parse reads the text of one file.
func Parse(file string, text []byte) (Set, error) {
	var s Set
	text, err := input.Decode(text, input.MaxManifests)
	if err != nil {
		return Set{}, fmt.Errorf("%s: %w", file, err)
	}
	err = s.add(file, text)
	return s, err
}

// Single returns, as JSON, the one document of a file that holds a part of an object. A key that is given twice is an error here.
func Single(text []byte) ([]byte, error) {
	text, err := input.Decode(text, input.MaxSmallFile)
	if err != nil {
		return nil, err
	}
	var value any
	for _, d := range split("", text) {
		for ; d != nil; d = d.rest {
			var twice error
			next, err := d.decode(func(line int, text string) { twice = lineError{line, text} })
			if next != nil && value != nil {
				err = errors.New("a second document; only one is read")
			}
			if at := (lineError{line: 1}); cmp.Or(err, twice) != nil {
				errors.As(cmp.Or(err, twice), &at)
				return nil, fmt.Errorf("line %d: %w", d.line+at.line-1, cmp.Or(err, twice))
			}
			if next != nil {
				value = next
			}
		}
	}
	return json.Marshal(value)
}

// files leaves out the folders below a folder, as kubectl does: they often hold the same objects for other clusters. If the
// folder has only folders, as "helm template --output-dir" makes them, it takes those.
func (s *Set) files(name string) ([]string, error) {
	all, err := input.Files([]string{name}, ".yaml", ".yml", ".json")
	direct := slices.DeleteFunc(slices.Clone(all), func(file string) bool { return filepath.Dir(file) != filepath.Clean(name) })
	if len(direct) == 0 || len(direct) == len(all) {
		return all, err
	}
	s.Warnings = append(s.Warnings, fmt.Sprintf("%s: files in the folders below it are left out (%d); to have them read, name those folders too", name, len(all)-len(direct)))
	return direct, nil
}

func (s *Set) add(file string, text []byte) error {
	number := 0
	for _, d := range split(file, text) {
		if d.printed != "" {
			s.Warnings = append(s.Warnings, fmt.Sprintf("%s: line %d: left out %s", file, d.line, d.printed))
			continue
		}
		for ; d != nil; d = d.rest {
			number++
			d.number = number
			value, err := d.decode(func(line int, text string) {
				s.Warnings = append(s.Warnings, d.place(line)+": "+text+lastCounts)
			})
			if err == nil {
				err = s.addValue(d, value, "", "")
			}
			if err != nil {
				return d.explain(err)
			}
		}
	}
	return nil
}

// addValue opens lists. Items of a list such as a PodList may leave their kind and apiVersion to it.
func (s *Set) addValue(d *document, value any, apiVersion, kind string) error {
	items, isList := value.([]any)
	fields, isObject := value.(map[string]any)
	o := Object{unstructured.Unstructured{Object: fields}, d}
	switch {
	case value == nil:
		return nil
	case isList:
	case !isObject:
		return errors.New("not a Kubernetes object: a mapping with apiVersion, kind and metadata is needed")
	case o.GetKind() == "" && o.GetAPIVersion() == "" && kind != "":
		o.SetAPIVersion(apiVersion)
		o.SetKind(kind)
	case o.GetKind() == "":
		return errors.New("not a Kubernetes object: it has no kind")
	case o.GetAPIVersion() == "":
		return fmt.Errorf("not a Kubernetes object: a %s without apiVersion", o.GetKind())
	}
	if o.IsList() {
		items, apiVersion, kind = fields["items"].([]any), o.GetAPIVersion(), strings.TrimSuffix(o.GetKind(), "List")
	} else if isObject {
		s.Objects = append(s.Objects, o)
	}
	for _, item := range items {
		if err := s.addValue(d, item, apiVersion, kind); err != nil {
			return err
		}
	}
	return nil
}

// Add appends the objects and the warnings of another set.
func (s *Set) Add(other Set) {
	s.Objects = append(s.Objects, other.Objects...)
	s.Warnings = append(s.Warnings, other.Warnings...)
}

// File returns the name of the file in which the object is written.
func (o Object) File() string { return o.in.file }

// Place is the file, the number of the document and its first line.
func (o Object) Place() string { return o.in.place(1) }

// Explain adds the place to an error about the object.
func (o Object) Explain(err error) error { return o.in.explain(err) }

// lineError has a line of its document, from 1.
type lineError struct {
	line int
	text string
}

func (e lineError) Error() string { return e.text }

func (d *document) place(line int) string {
	return fmt.Sprintf("%s: document %d, line %d", d.file, d.number, d.line+line-1)
}

func (d *document) explain(err error) error {
	at := lineError{line: 1}
	if wrong, is := errors.AsType[kubernetes.TypeError](err); is {
		if line, word := d.unquoted(wrong); word != "" {
			return fmt.Errorf("%s: %w; write %q, in quotes", d.place(line), err, word)
		}
	}
	errors.As(err, &at)
	return fmt.Errorf("%s: %w", d.place(at.line), err)
}

// unquoted finds text that YAML has taken for something else, such as Off or 8080; word is empty if there is none.
func (d *document) unquoted(e kubernetes.TypeError) (line int, word string) {
	words := map[string]string{"bool": `(?i:true|false|yes|no|on|off|y|n)`, "number": `[-+.0-9][-+._0-9a-fA-Fx]*`}[e.Given]
	if words == "" || e.Wanted != "string" {
		return 0, ""
	}
	key := e.Field[strings.LastIndexByte(e.Field, '.')+1:]
	at := regexp.MustCompile(`(?m)\b` + regexp.QuoteMeta(key) + `"?:[ \t]*(` + words + `)[ \t]*(?:$|[,}#])`).FindSubmatchIndex(d.text)
	if at == nil {
		return 0, ""
	}
	return lineAt(d.text, at[2]), string(d.text[at[2]:at[3]])
}
