package scenarios

import (
	"path/filepath"
	"slices"
)

// RecordedFolder lies beside a scenario file, and has its data files with values from real traffic. Git ignores the
// folder, because the values may be personal.
const RecordedFolder = "plimsoll-recorded"

// DataForJob says how a CI job, which has only what was committed, gets data in place of recorded values.
const DataForJob = "for a CI job, put made-up values with the same columns into a file outside " + RecordedFolder +
	`, name that file under "data", and commit it`

// missingRecorded is the problem of a recorded data file that does not exist.
const missingRecorded = "%s is missing, as in a fresh clone, because Git ignores recorded values. " +
	`Copy the folder from where it was recorded, or delete the scenario file and run "plimsoll init --from" or ` +
	`"plimsoll tune" again; ` + DataForJob

// IsRecorded reports whether the data file at path lies in a RecordedFolder.
func IsRecorded(path string) bool { return filepath.Base(filepath.Dir(path)) == RecordedFolder }

// HasRecordedValues reports whether the data of the hits comes from real traffic, and so has to stay out of reports.
// Earlier releases kept the data of learned traffic beside the scenario file.
func (t Traffic) HasRecordedValues() bool {
	isRecorded := func(h Hit) bool { return h.Data != nil && IsRecorded(h.Data.File) }
	return t.Learned || slices.ContainsFunc(t.Hits, isRecorded)
}
