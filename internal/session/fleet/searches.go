package fleet

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
)

// Searches are the reports to apply. A fleet among named stands for its confirmed searches. Without names it takes the latest tune or
// envelope in d, of one workload or of a fleet.
func Searches(d reportdir.Dir, named []string, say func(string)) (all []string, err error) {
	if len(named) == 0 {
		search, _ := d.LatestLog(func(string) {}, reportdir.IsSearch) // a fleet may be all there is
		path := later(d, search)
		if path == "" {
			if search, err = d.LatestLog(say, reportdir.IsSearch); err != nil {
				return nil, err
			}
			return []string{filepath.Join(filepath.Dir(search), reportdir.ReportName)}, nil
		}
		say("the latest tune is that of " + path)
		named = []string{path}
	}
	for _, path := range named {
		paths, isFleet, err := reportsOf(path)
		if err != nil {
			return nil, err
		}
		if !isFleet {
			paths = []string{path}
		}
		all = append(all, paths...)
	}
	return all, nil
}

// reportsOf returns the report.json of each confirmed search of the fleet whose fleet.json, or folder, is path. ok is false if path is
// something else.
func reportsOf(path string) (paths []string, ok bool, err error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, ReportName)
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return nil, false, nil
	}
	f, err := read(path)
	switch {
	case errors.Is(err, reports.ErrNoFleet) && filepath.Base(path) != ReportName:
		return nil, false, nil
	case err != nil:
		return nil, true, fault.BadInput(err)
	}
	if paths = Confirmed(f, filepath.Dir(path)); len(paths) == 0 {
		return nil, true, fmt.Errorf("%s has no workload in a cluster whose limits \"plimsoll tune\" confirmed, so nothing is applied", path)
	}
	return paths, true, nil
}

// Confirmed are the reports of the searches that confirmed limits for a workload in a cluster. folder is that of f.
func Confirmed(f reports.Fleet, folder string) (paths []string) {
	for _, row := range f.Rows {
		if f.Command == string(runlog.Tune) && row.State == reports.FleetPassed && row.Namespace != "" && filepath.IsLocal(row.Runs) {
			paths = append(paths, filepath.Join(folder, row.Runs, reportdir.ReportName))
		}
	}
	return paths
}

// later returns the fleet.json of the newest tune of a fleet in d, if that was worked on after the file at search; else "". search
// may be empty.
func later(d reportdir.Dir, search string) string {
	for _, folder := range folders(d) {
		path := filepath.Join(folder, ReportName)
		if f, err := read(path); err == nil && f.Command != string(runlog.Tune) {
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			continue
		}
		if single, err := os.Stat(search); err == nil && !info.ModTime().After(single.ModTime()) {
			return ""
		}
		return path
	}
	return ""
}
