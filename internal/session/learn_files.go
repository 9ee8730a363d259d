package session

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/session/event"
)

// write saves the scenario file and its data files before the plan, so that the user can read all that will be sent.
// They stay, however the run ends.
func (l *learned) write(tell event.Listener, asks bool) error {
	data := l.chooseNames()
	for _, name := range slices.Sorted(maps.Keys(data)) {
		if err := writeNew(l.beside(name), data[name], 0o600); err != nil {
			return err
		}
	}
	if err := WriteNew(l.path, l.text); err != nil {
		return err
	}
	text := "wrote " + l.path + ": the next run reads it, also if you stop now. To start over, delete it"
	if asks {
		text += "\nto change what is sent, answer no, edit the files, and run the same command again"
	}
	text += "\nits paths are real, and may name people: read it before you commit it"
	if len(data) > 0 {
		text += fmt.Sprintf("\nso are the ids and queries in %s-*.csv, which only you can read", l.beside(l.prefix))
	}
	tell.Notice(text)
	return nil
}

// chooseNames sets prefix and text, and returns the data files. Those of a deleted scenario file may still be there.
func (l *learned) chooseNames() (data map[string][]byte) {
	exists := func(name string) bool {
		_, err := os.Lstat(l.beside(name))
		return err == nil
	}
	stem := strings.TrimSuffix(filepath.Base(l.path), filepath.Ext(l.path))
	l.prefix = stem
	for n := 2; ; n++ {
		l.text, data = l.File(l.workload, l.guess, l.prefix)
		if !slices.ContainsFunc(slices.Collect(maps.Keys(data)), exists) {
			return data
		}
		l.prefix = fmt.Sprint(stem, "-", n)
	}
}

func (l *learned) beside(name string) string { return filepath.Join(filepath.Dir(l.path), name) }

// rewrite gives the scenario file the routes that are left. The data files stay as they are.
func (l *learned) rewrite() error {
	before := l.text
	l.text, _ = l.File(l.workload, l.guess, l.prefix)
	saved, err := input.ReadBytes(l.path, nil, input.MaxScenarioFile)
	if err != nil || !bytes.Equal(saved, before) {
		return fmt.Errorf("%s was changed meanwhile, so it does not get these changes", l.path)
	}
	return os.WriteFile(l.path, l.text, 0o644)
}

// fileSnapshot has a digest of each file, by its path.
type fileSnapshot map[string][sha256.Size]byte

func snapshotOf(s subject) fileSnapshot {
	files := fileSnapshot{}
	if s.path != "-" {
		files[s.path] = digestOf(s.path)
	}
	for _, h := range s.file.Traffic.Hits {
		if h.Data != nil {
			files[h.Data.File] = digestOf(h.Data.File)
		}
	}
	return files
}

func digestOf(path string) [sha256.Size]byte {
	content, _ := input.ReadBytes(path, nil, input.MaxDataFile) // a file that is gone differs from what it was
	return sha256.Sum256(content)
}

// unchanged fails if the user has edited a file while the question was open. The run has read it before, and would
// send the rows that the user has deleted.
func (files fileSnapshot) unchanged() error {
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if digestOf(path) != files[path] {
			return fault.BadInput(fmt.Errorf("nothing was sent, because %s has changed since the plan was made: "+
				"run the same command again, to test what it has now", path))
		}
	}
	return nil
}
