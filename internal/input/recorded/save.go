package recorded

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Generate returns the text of a scenario file, and its data files by their paths from the folder of the scenario
// file. The names of the data files begin with prefix.
type Generate func(prefix string) (text []byte, data map[string][]byte, err error)

// Saved says where Save has put the recorded values.
type Saved struct {
	// Prefix begins the names of the data files.
	Prefix string
	// Note tells the user of the data files. It is empty if there are none.
	Note string
}

// Save writes a new scenario file at path, and its data files into a folder that Git ignores. It chooses a prefix
// whose names are free, because the data files of a deleted scenario file may still be there.
func Save(path string, generate Generate) (Saved, error) {
	beside := func(name string) string { return filepath.Join(filepath.Dir(path), name) }
	exists := func(name string) bool {
		_, err := os.Lstat(beside(name))
		return err == nil
	}
	stem := strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	saved := Saved{Prefix: stem}
	text, data, err := generate(stem)
	for n := 2; err == nil && slices.ContainsFunc(slices.Collect(maps.Keys(data)), exists); n++ {
		saved.Prefix = fmt.Sprint(stem, "-", n)
		text, data, err = generate(saved.Prefix)
	}
	if err != nil {
		return Saved{}, err
	}
	if len(data) > 0 {
		folder := beside(scenarios.RecordedFolder)
		if err := savefile.KeepOutOfGit(folder); err != nil {
			return Saved{}, err
		}
		saved.Note = "the recorded values are in " + folder + ", which Git ignores because they may be personal"
	}
	for name, content := range data {
		if err := savefile.CreatePrivate(beside(name), content); err != nil {
			return Saved{}, err
		}
	}
	return saved, savefile.Create(path, text)
}
