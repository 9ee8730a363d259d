package scenarios

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/input"
)

// locate looks for each .proto file beside the scenario file, and then below each import path. A name that is in none of these
// folders stays relative to the working directory.
func (g *GRPC) locate(env Environment) {
	for i, name := range g.ProtoFiles {
		if filepath.IsAbs(name) {
			continue
		}
		for _, folder := range append([]string{"."}, g.ImportPaths...) {
			path := filepath.Join(folder, name)
			if _, err := env.read(path, input.MaxSmallFile); !errors.Is(err, fs.ErrNotExist) { // the load names any other error
				g.ProtoFiles[i] = env.path(path)
				break
			}
		}
	}
	for i, folder := range g.ImportPaths {
		g.ImportPaths[i] = env.path(folder)
	}
}
