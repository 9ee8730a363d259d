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

// dir has a folder for each run of a fleet. It is apart from single runs, so that "the latest search" is never one of many.
func (r *run) dir() runs.Dir { return runs.Dir(filepath.Join(string(r.each.Reports), "fleet")) }

// open makes the folder, or makes that of a resumed run the latest. A dry run saves nothing.
func (r *run) open() (err error) {
	switch {
	case r.each.Cluster.DryRun:
		r.Dir = ""
		return nil
	case r.Dir != "":
		return r.dir().PointLatest(r.Dir)
	}
	r.Dir, err = r.dir().New()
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
	entries, _ := os.ReadDir(string(r.dir())) // no directory: no runs
	for _, e := range slices.Backward(entries) {
		folder := filepath.Join(string(r.dir()), e.Name())
		was, err := read(filepath.Join(folder, ReportName))
		switch is := r.Report; {
		case !e.IsDir() || errors.Is(err, os.ErrNotExist):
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
	return fault.BadInput(fmt.Errorf("--resume: %s has no %s of these workloads; name them as you did then, or leave out --resume to start one", r.dir(), r.command))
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
