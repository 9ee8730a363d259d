package sources

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/plimsoll/plimsoll/internal/render"
)

// File is one that an Edit changes. Path begins at the root of the checkout, and has slashes.
type File struct {
	Path          string
	Before, After []byte
}

// Diff is what "git apply" takes.
func (e Edit) Diff() string {
	lines := func(text []byte) []string {
		all := slices.Collect(strings.Lines(string(text)))
		if n := len(all) - 1; n >= 0 && !strings.HasSuffix(all[n], "\n") {
			all[n] += "\n\\ No newline at end of file\n"
		}
		return all
	}
	var b strings.Builder
	for _, f := range e.Files {
		_ = difflib.WriteUnifiedDiff(&b, difflib.UnifiedDiff{A: lines(f.Before), B: lines(f.After), // a Builder takes everything
			FromFile: "a/" + f.Path, ToFile: "b/" + f.Path, Context: 3})
	}
	return b.String()
}

// Write replaces the files below root. It writes all new ones aside first, so that a full disk changes none.
func (e Edit) Write(root string) (err error) {
	aside := map[string]string{}
	defer func() {
		for name := range aside {
			err = errors.Join(err, os.Remove(name))
		}
	}()
	for _, f := range e.Files {
		path := filepath.Join(root, filepath.FromSlash(f.Path))
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if now, err := render.Edits(nil).Read(path); err != nil || !bytes.Equal(now, f.Before) {
			return errors.Join(err, fmt.Errorf("%s was changed meanwhile; run the command again", path))
		}
		next, err := os.CreateTemp(filepath.Dir(path), ".plimsoll-*")
		if err != nil {
			return err
		}
		aside[next.Name()] = path
		_, err = next.Write(f.After)
		if err := errors.Join(err, next.Chmod(info.Mode().Perm()), next.Sync(), next.Close()); err != nil {
			return err
		}
	}
	for name, path := range aside {
		if err := os.Rename(name, path); err != nil {
			return err
		}
		delete(aside, name)
	}
	return nil
}
