package reports

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/trial"
)

// ReadJSON reads a report.json of this or any earlier version. The reason of the last step is not in it.
func ReadJSON(data []byte) (Run, error) {
	var version struct {
		Schema   int    `json:"schema_version"`
		Plimsoll string `json:"plimsoll_version"`
		RunID    any    `json:"run_id"`
	}
	switch err := json.Unmarshal(data, &version); {
	case err != nil:
		return Run{}, fmt.Errorf("it is not a report.json: %w", err)
	case version.Schema > schemaVersion:
		return Run{}, fmt.Errorf("it has schema version %d, by plimsoll %q; this one reads up to %d, so upgrade it", version.Schema,
			version.Plimsoll, schemaVersion)
	case version.Schema < 1 || version.RunID == nil:
		return Run{}, errors.New("it is not a report.json: it has no schema_version or no run_id")
	}
	var d storedRun
	if err := decodeStored(data, version.Schema < schemaVersion, &d); err != nil {
		return Run{}, fmt.Errorf("it is not a report.json: %w", err)
	}
	r := Run{Retired: d.Retired}
	r.Version, r.RunID, r.Started, r.Simulated, r.Machine = d.Plimsoll, d.RunID, d.Started, d.Simulated, d.Machine
	r.File, r.Goal, r.Trials, r.Check, r.Capacity = d.File, d.Goal, d.Trials, d.Check, d.Capacity
	r.Origin, r.Extra, r.Next, r.TuneCommand = d.Origin, d.Extra, d.Next, d.TuneCommand
	r.Envelope, r.Members = d.Envelope, d.Members
	r.Before = d.Before
	if d.Result == nil {
		r.Production = d.Production
	} else {
		r.Result = &trial.Step{Reason: d.Result.Why, Result: d.Result}
	}
	if d.Compat != nil {
		r.Compat = &d.Compat.Compat
	}
	implied := warnings(r)
	r.Warnings = slices.DeleteFunc(d.Warnings, func(w string) bool { return slices.Contains(implied, w) })
	implied = notes(r)
	r.Notes = slices.DeleteFunc(d.Notes, func(note string) bool { return slices.Contains(implied, note) })
	return r, nil
}

// decodeStored decodes a stored JSON file into today's types. If the file may have old keys, it is converted first.
func decodeStored(text []byte, mayBeOld bool, into any) (err error) {
	if mayBeOld {
		if text, err = oldkeys.ConvertJSON(text); err != nil {
			return err
		}
	}
	return json.Unmarshal(text, into)
}
