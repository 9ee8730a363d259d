package reportdir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/store/oldkeys"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/reports"
)

// rendered are the contents of report.json and report.html, by name.
type rendered map[string][]byte

func render(run reports.Run) (rendered, error) {
	var report, page bytes.Buffer
	if err := errors.Join(reports.JSON(&report, run), reports.HTML(&page, run)); err != nil {
		return nil, fmt.Errorf("render the report: %w", err)
	}
	return rendered{ReportName: report.Bytes(), PageName: page.Bytes()}, nil
}

func (r rendered) write(folders ...string) (err error) {
	for _, folder := range folders {
		for name, data := range r {
			err = errors.Join(err, savefile.Replace(filepath.Join(folder, name), data))
		}
	}
	return err
}

// Save writes the reports of a run that has just ended into its folder, and to the top. If the folder has a report that holds more, from
// before the search was resumed, that one stays as report.1.json.
func (d Dir) Save(folder string, run reports.Run) error {
	files, err := render(run)
	if err != nil {
		return err
	}
	if stored := filepath.Join(folder, ReportName); holdsMore(stored, run.RunID, files[ReportName]) != "" {
		n := 1
		for input.Exists(numbered(stored, n)) {
			n++
		}
		if err := copyFile(stored, numbered(stored, n)); err != nil {
			return err
		}
	}
	return files.write(folder, string(d))
}

func numbered(report string, n int) string {
	return fmt.Sprintf("%s.%d.json", strings.TrimSuffix(report, ".json"), n)
}

// SaveAgain writes the reports of a saved run into folder, and to the top if it is the latest. It leaves a report that holds more, and
// says so.
func SaveAgain(folder string, run reports.Run, say func(string)) error {
	files, err := render(run)
	if err != nil {
		return err
	}
	stored := filepath.Join(folder, ReportName)
	if more := holdsMore(stored, run.RunID, files[ReportName]); more != "" {
		say(fmt.Sprintf("%s stays as it is: %s. -o json=FILE and -o html=FILE write new reports", stored, more))
		if delete(files, ReportName); input.Exists(filepath.Join(folder, PageName)) {
			return nil
		}
		return files.write(folder)
	}
	d := Dir(filepath.Dir(folder))
	if !d.isLatest(folder) {
		return files.write(folder)
	}
	if err := d.keepTop(); err != nil {
		return err
	}
	return files.write(folder, string(d))
}

// holdsMore says what would be lost if report replaced the file at path; empty: nothing, or that is no JSON.
func holdsMore(path, runID string, report []byte) string {
	stored, err := input.ReadText(path, nil, input.MaxReport)
	var of struct {
		RunID string `json:"run_id"`
	}
	if err != nil || json.Unmarshal(stored, &of) != nil {
		return ""
	}
	if of.RunID != runID {
		return "it is of another run"
	}
	if lost, _ := oldkeys.Lost(stored, report); len(lost) > 0 { // both are JSON
		return fmt.Sprintf("it holds %s that the run log does not give, such as %s", units.Count(len(lost), "value"), printable.Line(lost[0]))
	}
	return ""
}
