package input

import (
	"fmt"
	"maps"
	"slices"
)

// Limits of size, in bytes after unpacking. docs/reference.md lists them for users.
const (
	MaxScenarioFile = 1 << 20
	MaxDataFile     = 256 << 20 // also a body that a scenario file names
	MaxManifests    = 64 << 20
	MaxReport       = 256 << 20
	MaxRunLog       = 256 << 20
	MaxSmallFile    = 4 << 20 // a Pod template, a token, a certificate
	MaxRow          = 1 << 20 // one row that another load test writes for a hit
	// MaxPipe is for whatever is read whole from a pipe: its size shows only when that much is in memory.
	MaxPipe = 48 << 20
	// NoLimit is for a stream that is never held in memory. Its lines or entries need a limit instead.
	NoLimit = 1<<63 - 2
)

// MaxDepth is the limit on the nesting of a manifest. Large definitions of custom resources have about 50 levels.
const MaxDepth = 200

// TooLargeError says that a file, or a part of it, is larger than its limit.
type TooLargeError struct{ Limit int64 }

func (e TooLargeError) Error() string {
	size := fmt.Sprintf("%d bytes", e.Limit)
	switch {
	case e.Limit%(1<<30) == 0:
		size = fmt.Sprintf("%d GiB", e.Limit>>30)
	case e.Limit%(1<<20) == 0:
		size = fmt.Sprintf("%d MiB", e.Limit>>20)
	case e.Limit%(1<<10) == 0:
		size = fmt.Sprintf("%d KiB", e.Limit>>10)
	}
	return "it is larger than the limit of " + size
}

// IsTooDeep reports whether a decoded JSON or YAML value has an entry below more than so many lists and mappings.
func IsTooDeep(value any, levels int) bool {
	entries, _ := value.([]any)
	if mapping, isMapping := value.(map[string]any); isMapping {
		entries = slices.Collect(maps.Values(mapping))
	}
	return slices.ContainsFunc(entries, func(entry any) bool { return levels == 0 || IsTooDeep(entry, levels-1) })
}
