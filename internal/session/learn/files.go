package learn

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// writeFiles writes the scenario file and its data files, and tells the user about them. It runs before the plan is
// shown, so that the user can read all that will be sent. The files stay, however the run ends.
func (t *Traffic) writeFiles(tell event.Listener, confirmsPlan bool) error {
	data := t.generateFiles()
	for _, name := range slices.Sorted(maps.Keys(data)) {
		if err := savefile.CreatePrivate(t.dataPath(name), data[name]); err != nil {
			return err
		}
	}
	if err := savefile.Create(t.path, t.Text); err != nil {
		return err
	}
	text := "wrote " + t.path + ": the next run reads it, also if you stop now. To start over, delete it"
	if confirmsPlan {
		text += "\nto change what is sent, answer no, edit the files, and run the same command again"
	}
	text += "\nits paths are real, and may name people: read it before you commit it"
	if len(data) > 0 {
		text += fmt.Sprintf("\nso are the ids and queries in %s-*.csv, which only you can read", t.dataPath(t.prefix))
	}
	tell.Notice(text)
	return nil
}

// generateFiles sets t.Text, and returns the contents of the data files by name. It sets t.prefix so that none of
// these names is taken, because the data files of a deleted scenario file may still be there.
func (t *Traffic) generateFiles() (data map[string][]byte) {
	exists := func(name string) bool {
		_, err := os.Lstat(t.dataPath(name))
		return err == nil
	}
	stem := strings.TrimSuffix(filepath.Base(t.path), filepath.Ext(t.path))
	t.prefix = stem
	for n := 2; ; n++ {
		t.Text, data = t.Seen.File(t.workload, t.guess, t.prefix)
		if !slices.ContainsFunc(slices.Collect(maps.Keys(data)), exists) {
			return data
		}
		t.prefix = fmt.Sprint(stem, "-", n)
	}
}

// dataPath returns the path of the data file with this name, in the folder of the scenario file.
func (t *Traffic) dataPath(name string) string { return filepath.Join(filepath.Dir(t.path), name) }

// rewriteFile updates t.Text and the scenario file with the routes that are left. The data files stay as they are. If
// somebody has changed the scenario file meanwhile, rewriteFile leaves the file alone and returns an error.
func (t *Traffic) rewriteFile() error {
	before := t.Text
	t.Text, _ = t.Seen.File(t.workload, t.guess, t.prefix)
	saved, err := input.ReadBytes(t.path, nil, input.MaxScenarioFile)
	if err != nil || !bytes.Equal(saved, before) {
		return fmt.Errorf("%s was changed meanwhile, so it does not get these changes", t.path)
	}
	return savefile.Replace(t.path, t.Text)
}
