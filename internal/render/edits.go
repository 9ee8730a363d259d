package render

import (
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/yamledit"
)

// Edits are the new contents of files, by their paths.
type Edits map[string][]byte

// Read returns the content of a file, with the edits.
func (e Edits) Read(path string) ([]byte, error) {
	if text, ok := e[path]; ok {
		return text, nil
	}
	return input.ReadBytes(path, nil, input.MaxManifests)
}

// Documents are those of a file, with the edits.
func (e Edits) Documents(path string) ([]any, error) {
	text, err := e.Read(path)
	if err != nil {
		return nil, err
	}
	return yamledit.Read(text)
}

// Spot is a document in a file, or a value in it.
type Spot struct {
	File     string
	Document int
	Path     yamledit.Path
}
