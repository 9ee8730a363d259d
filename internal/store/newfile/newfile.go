// Package newfile writes files that must not replace a file of the user.
package newfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
)

// Write creates the file at path, and its folder. It fails if the file already exists.
func Write(path string, content []byte) error { return write(path, content, 0o644) }

// WritePrivate creates a file as Write does, but only the owner of the file can read it.
func WritePrivate(path string, content []byte) error { return write(path, content, 0o600) }

func write(path string, content []byte, mode fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fault.BadInput(fmt.Errorf("write the file: %w", err))
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return fault.BadInput(fmt.Errorf("write the file: %w", err))
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Close())
}
