// Package savefile writes a file whole or not at all, so that a full disk leaves no half of a file.
package savefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// Create makes the file at path, and its folder. It fails if the file already exists.
func Create(path string, content []byte) error { return create(path, content, 0o644) }

// CreatePrivate makes a file as Create does, but only the owner of the file can read it.
func CreatePrivate(path string, content []byte) error { return create(path, content, 0o600) }

func create(path string, content []byte, mode fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fault.BadInput(fmt.Errorf("write the file: %w", err))
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return fault.BadInput(fmt.Errorf("write the file: %w", err))
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
