package fleet

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/runs"
	"github.com/plimsoll/plimsoll/reports"
)

// The files in the folder of a fleet. Beside them, each workload has a report directory of its own.
const (
	ReportName = "fleet.json"
	PageName   = "fleet.html"
)

// within is the part of a report directory that has a folder for each run of a fleet. It is apart from single runs, so that "the
// latest search" is never one of many.
func within(d runs.Dir) runs.Dir { return runs.Dir(filepath.Join(string(d), "fleet")) }

// folders are those of all fleets of a report directory, the newest first.
func folders(d runs.Dir) (all []string) {
	entries, _ := os.ReadDir(string(within(d))) // no directory: no runs
	for _, e := range slices.Backward(entries) {
		if e.IsDir() {
			all = append(all, filepath.Join(string(within(d)), e.Name()))
		}
	}
	return all
}

// open makes the folder, or makes that of a resumed run the latest. A dry run saves nothing.
func (r *run) open() (err error) {
	switch {
	case r.each.Cluster.DryRun:
		r.Dir = ""
		return nil
	case r.Dir != "":
		return within(r.each.Reports).PointLatest(r.Dir)
	}
	r.Dir, err = within(r.each.Reports).New()
	return err
}

func (r *run) save() error {
	if r.Report.Spent = r.spent(); r.Dir == "" {
		return nil
	}
	var report, page bytes.Buffer
	if err := errors.Join(reports.FleetJSON(&report, r.Report), reports.FleetHTML(&page, r.Report)); err != nil {
		return err
	}
	return errors.Join(runs.WriteFile(filepath.Join(r.Dir, ReportName), report.Bytes()), runs.WriteFile(filepath.Join(r.Dir, PageName), page.Bytes()))
}

// resume finds the newest run over the same workloads, and takes over its row for each whose file is still the same.
func (r *run) resume() error {
	for _, folder := range folders(r.each.Reports) {
		was, err := read(filepath.Join(folder, ReportName))
		switch is := r.Report; {
		case errors.Is(err, os.ErrNotExist):
		case err != nil:
			r.tell.Notice("warning: --resume passes over a run: " + err.Error())
		case was.Command == is.Command && was.Folder == is.Folder && was.Selector == is.Selector && was.Namespace == is.Namespace:
			r.Dir, r.Report.Started = folder, was.Started
			for i, m := range r.members {
				if at := slices.IndexFunc(was.Rows, func(row reports.FleetRow) bool { return row.Digest == m.row.Digest }); at >= 0 && m.testable() {
					r.Report.Rows[i] = was.Rows[at]
				}
			}
			return nil
		}
	}
	return fault.BadInput(fmt.Errorf("--resume: %s has no %s of these workloads; name them as you did then, or leave out --resume to start one", within(r.each.Reports), r.command))
}

func read(path string) (reports.Fleet, error) {
	text, err := input.ReadText(path, nil, input.MaxReport)
	if err != nil {
		return reports.Fleet{}, err
	}
	f, err := reports.ReadFleet(text)
	if err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// Reports returns the report.json of each confirmed search of the fleet whose fleet.json, or folder, is path. ok is false if path is
// something else.
func Reports(path string) (paths []string, ok bool, err error) {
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
			paths = append(paths, filepath.Join(folder, row.Runs, runs.ReportName))
		}
	}
	return paths
}

// Later returns the fleet.json of the newest tune of a fleet in d, if that was worked on after the file at search; else "". search
// may be empty.
func Later(d runs.Dir, search string) string {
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
