package compose

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/input"
)

// tooLarge checks files that compose-go is about to read. It leaves all other faults to that library.
func tooLarge(paths ...string) (err error) {
	for _, path := range paths {
		if info, missing := os.Stat(path); missing == nil && info.Mode().IsRegular() && info.Size() > input.MaxScenarioFile {
			_, refusal := input.ReadBytes(path, nil, input.MaxScenarioFile)
			err = errors.Join(err, refusal)
		}
	}
	return err
}

// sizeGuard is a loader for include and extends that takes only the files that are too large, and refuses them.
type sizeGuard struct {
	// folders hold the files seen so far: compose-go does not say which of them a path is relative to.
	folders []string
	refusal error
}

func (g *sizeGuard) Accept(path string) bool {
	for _, folder := range g.folders {
		whole := path
		if !filepath.IsAbs(path) {
			whole = filepath.Join(folder, path)
		}
		if g.refusal = tooLarge(whole); g.refusal != nil {
			return true
		}
		if _, err := os.Stat(whole); err == nil && !slices.Contains(g.folders, filepath.Dir(whole)) {
			g.folders = append(g.folders, filepath.Dir(whole))
		}
	}
	return false
}

func (g *sizeGuard) Load(context.Context, string) (string, error) { return "", g.refusal }

func (g *sizeGuard) Dir(path string) string { return filepath.Dir(path) }
