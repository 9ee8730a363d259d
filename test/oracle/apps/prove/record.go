package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

// record is APP.json. A stage is nil until it has ended.
type record struct {
	app    catalog.App
	folder string
	// Deployment is the UID of what was tuned: the later stages mean nothing in another cluster.
	Deployment string   `json:"deployment_uid"`
	Before     *stage   `json:"before"`
	Tune       *tuned   `json:"tune"`
	Apply      *applied `json:"apply"`
	Hold       *stage   `json:"hold"`
	// Forecast is nil unless tune has made one, and it was checked.
	Forecast *forecast `json:"forecast"`
}

// stage has what happened to the live application in one stretch of time.
type stage struct {
	// Commit is that of the checkout when the run began. Version is what the program says of itself.
	Commit  string    `json:"commit"`
	Version string    `json:"version"`
	Began   time.Time `json:"began"`
	Seconds float64   `json:"seconds"`
	kills
	// Visits is nil without visitors.
	Visits *visits `json:"visits"`
}

type tuned struct {
	stage
	ending
	values
	// Remedy is the command that a first tune has named, and that gave these values.
	Remedy string `json:"remedy,omitempty"`
	Lines  int    `json:"result_lines"`
	Widest int    `json:"result_widest_line"`
	// Load is nil if the machine does not tell it.
	Load *load `json:"load_average"`
}

type applied struct {
	stage
	ending
	AllowUntested bool `json:"allow_untested"`
	// Changed is false if the requests and limits are the same as before.
	Changed bool `json:"changed"`
}

func readRecords(results string, apps []catalog.App) ([]*record, error) {
	var records []*record
	for _, app := range apps {
		r := &record{app: app, folder: filepath.Join(results, app.Name)}
		if err := readJSON(r.folder+".json", r); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		records = append(records, r)
	}
	return records, nil
}

// save replaces the file at once, so that a kill leaves no half of it.
func (r *record) save() error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(r.folder+".new", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(r.folder+".new", r.folder+".json")
}

func readJSON(file string, to any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, to); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}
