package reports

import (
	"encoding/json"
	"io"
)

// findingsVersion is the version of FindingsJSON and of "compat" in report.json. Within a version, fields are only
// added.
const findingsVersion = 2

type compatField struct {
	SchemaVersion int `json:"schema_version"`
	Compat
}

func newCompatField(c *Compat) *compatField {
	if c == nil {
		return nil
	}
	return &compatField{findingsVersion, *c}
}

type findingsDocument struct {
	SchemaVersion int      `json:"schema_version"`
	Workloads     []Compat `json:"workloads"`
}

// FindingsJSON writes {"schema_version": 2, "workloads": […]}.
func FindingsJSON(w io.Writer, all []Compat) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(findingsDocument{findingsVersion, all})
}
