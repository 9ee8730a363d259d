package learn

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Digests maps the paths of learned files to the SHA-256 of their contents, so that an edit can be noticed.
type Digests map[string][sha256.Size]byte

// DigestFiles returns the digests of the scenario file at path and of the data files of its hits. A scenario file
// from a pipe is left out.
func DigestFiles(path string, hits []scenarios.Hit) Digests {
	digests := Digests{}
	if !input.IsPipe(path) {
		digests[path] = digestFile(path)
	}
	for _, h := range hits {
		if h.Data != nil {
			digests[h.Data.File] = digestFile(h.Data.File)
		}
	}
	return digests
}

// digestFile returns the SHA-256 of the file at path. A file that can't be read counts as empty, so a file that was
// deleted differs from what it was.
func digestFile(path string) [sha256.Size]byte {
	content, _ := input.ReadBytes(path, nil, input.MaxDataFile)
	return sha256.Sum256(content)
}

// CheckUnchanged returns an error if one of the files has changed since DigestFiles. The user may edit a file while
// the question about the plan is open. The run has read the file before, and would send rows that the user has deleted.
func (d Digests) CheckUnchanged() error {
	for _, path := range slices.Sorted(maps.Keys(d)) {
		if digestFile(path) != d[path] {
			return fault.BadInput(fmt.Errorf("nothing was sent, because %s has changed since the plan was made: "+
				"run the same command again, to test what it has now", path))
		}
	}
	return nil
}
