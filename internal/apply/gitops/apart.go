package gitops

import (
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/sources"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

const apartMessage = `Make room for new requests and limits

This changes no value. It lets each of the following commits be reverted alone.`

// setApart lets each step be reverted alone. Git can't revert lines that touch those of a later commit, as appended
// patches do. So a first step puts a comment where each of them will be.
func setApart(steps []step) []step {
	byPath := map[string][]version{}
	steps = slices.Clone(steps)
	for i := range steps {
		s := &steps[i]
		s.files = slices.Clone(s.files)
		for n, f := range s.files {
			byPath[f.Path] = append(byPath[f.Path], version{&s.files[n], s.workload})
		}
	}
	first := step{message: apartMessage}
	for _, path := range slices.Sorted(maps.Keys(byPath)) {
		versions := byPath[path]
		lines, needed := weaveOf(versions).withKeyOfPatches().withComments(versions)
		if !needed || strings.EqualFold(filepath.Ext(path), ".json") || !lines.means(versions) {
			continue
		}
		first.files = append(first.files, sources.File{Path: path, Before: versions[0].Before, After: lines.text(0)})
		for i, v := range versions {
			v.Before, v.After = lines.text(i), lines.text(i+1)
		}
	}
	if len(first.files) == 0 {
		return steps
	}
	return append([]step{first}, steps...)
}

// version is a file as the commit of a workload changes it.
type version struct {
	*sources.File
	workload string
}

// weave has the lines of all versions of a file, in their order. Version 0 is the one before the first commit.
type weave []line

// line comes with one version, and goes with another; 0: it stays.
type line struct {
	text        string
	comes, goes int
}

func (l line) margin() string { return l.text[:len(l.text)-len(strings.TrimLeft(l.text, " "))] }

// linesOf ends the last line too, so that it stays the same when others follow.
func linesOf(text []byte) []string {
	whole, lineBreak := string(text), "\n"
	if strings.Contains(whole, "\r\n") {
		lineBreak = "\r\n"
	}
	if !strings.HasSuffix(whole, "\n") {
		whole += lineBreak
	}
	return slices.Collect(strings.Lines(whole))
}

// weaveOf takes all between the first and the last line that a version changes for replaced.
func weaveOf(versions []version) weave {
	w := lists.Map(linesOf(versions[0].Before), func(text string) line { return line{text: text} })
	for i, v := range versions {
		var old []int
		for at, l := range w {
			if l.goes == 0 {
				old = append(old, at)
			}
		}
		next, at := linesOf(v.After), 0
		for len(old) > 0 && len(next) > 0 && w[old[0]].text == next[0] {
			at, old, next = old[0]+1, old[1:], next[1:]
		}
		for len(old) > 0 && len(next) > 0 && w[old[len(old)-1]].text == next[len(next)-1] {
			old, next = old[:len(old)-1], next[:len(next)-1]
		}
		for _, gone := range old {
			w[gone].goes = i + 1
		}
		for n, text := range next {
			w = slices.Insert(w, at+n, line{text: text, comes: i + 1})
		}
	}
	return w
}

// withComments heads the new entries of one list or mapping that follow each other. An entry below a key that an
// earlier commit adds is left alone: that commit must not be reverted without it.
func (w weave) withComments(versions []version) (commented weave, needed bool) {
	heads, start := map[int]bool{}, 0
	for i, l := range w {
		if above := w[start]; l.comes != above.comes {
			if l.comes > 0 && above.comes > 0 && l.margin() == above.margin() {
				heads[start], heads[i] = true, true
			}
			start = i
		}
	}
	for i, l := range w {
		if heads[i] {
			lineBreak := l.text[len(strings.TrimRight(l.text, "\r\n")):]
			comment := "# " + printable.Line(versions[l.comes-1].workload)
			commented = append(commented, line{text: l.margin() + comment + lineBreak})
		}
		commented = append(commented, l)
	}
	return commented, len(heads) > 0
}

// withKeyOfPatches has a kustomization's new key for its patches in version 0. Kustomize and Flux let it be empty.
func (w weave) withKeyOfPatches() weave {
	for i, l := range w {
		if l.comes > 0 && strings.TrimSpace(l.text) == "patches:" {
			w[i].comes = 0
			return slices.DeleteFunc(w, func(old line) bool {
				return old.goes == l.comes && strings.HasPrefix(old.text, l.margin()+"patches:")
			})
		}
	}
	return w
}

func (w weave) text(version int) (text []byte) {
	for _, l := range w {
		if l.comes <= version && (l.goes == 0 || l.goes > version) {
			text = append(text, l.text...)
		}
	}
	return text
}

// means is true if each version is the same YAML as the one that was proven.
func (w weave) means(versions []version) bool {
	same := sameYAML(w.text(0), versions[0].Before)
	for i, v := range versions {
		same = same && sameYAML(w.text(i+1), []byte(strings.Join(linesOf(v.After), "")))
	}
	return same
}

func sameYAML(a, b []byte) bool {
	read := func(text []byte) []any {
		documents, _ := yamledit.Read(text) // then there are none
		for _, document := range documents {
			fields, _ := document.(map[string]any)
			if spec, isOfFlux := fields["spec"].(map[string]any); isOfFlux && fields["kind"] == "Kustomization" {
				fields = spec
			}
			if patches, _ := fields["patches"].([]any); len(patches) == 0 {
				delete(fields, "patches")
			}
		}
		return documents
	}
	documents := read(a)
	return len(documents) > 0 && reflect.DeepEqual(documents, read(b))
}
