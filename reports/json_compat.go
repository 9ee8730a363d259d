package reports

import (
	"io"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
)

// FindingsVersion is the version of FindingsJSON and of "compat" in report.json. Within a version, fields are only
// added.
const FindingsVersion = 1

type compatField struct {
	SchemaVersion int `json:"schema_version"`
	Compat
}

func newCompatField(c *Compat) *compatField {
	if c == nil {
		return nil
	}
	return &compatField{FindingsVersion, *c}
}

type findingsDocument struct {
	SchemaVersion int      `json:"schema_version"`
	Workloads     []Compat `json:"workloads"`
}

// FindingsJSON writes {"schema_version": 1, "workloads": […]}.
func FindingsJSON(w io.Writer, all []Compat) error {
	old := lists.Map(all, func(c Compat) *oldkeys.Compat { return new(oldkeys.Compat).For(c.Findings) })
	return withRetired(w, findingsDocument{FindingsVersion, all}, map[string]any{"workloads": old}, false)
}
