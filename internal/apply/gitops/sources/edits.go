package sources

import (
	"fmt"
	"maps"

	"github.com/plimsoll/plimsoll/internal/apply/gitops/yamledit"
	"github.com/plimsoll/plimsoll/internal/input"
)

// edits are the new contents of files, by their paths.
type edits map[string][]byte

func (e edits) read(path string) ([]byte, error) {
	if text, ok := e[path]; ok {
		return text, nil
	}
	return input.ReadBytes(path, nil, input.MaxManifests)
}

// documents are those of a file, with the edits.
func (e edits) documents(path string) ([]any, error) {
	text, err := e.read(path)
	if err != nil {
		return nil, err
	}
	return yamledit.Read(text)
}

// spot is a document in a file, or a value in it.
type spot struct {
	file     string
	document int
	path     yamledit.Path
}

// set returns e with one more edit.
func (s *search) set(e edits, at spot, p yamledit.Path, value any) (edits, error) {
	if at.file = s.real(at.file); !within(s.folder, at.file) {
		return nil, fmt.Errorf("%s would have to change, which lies outside of %s", at.file, s.folder)
	}
	text, err := e.read(at.file)
	if err != nil {
		return nil, err
	}
	if encrypted(text) {
		return nil, errEncrypted(s.name(at.file))
	}
	edited, err := yamledit.Set(text, at.document, at.path.To(p...), value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.name(at.file), err)
	}
	next := edits{}
	maps.Copy(next, e)
	if string(edited) != string(text) {
		next[at.file] = edited
	}
	return next, nil
}
