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
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/reports"
)

// The files in the folder of a fleet. Beside them, each workload has a report directory of its own.
const (
	ReportName = "fleet.json"
	PageName   = "fleet.html"
)

// within is the part of a report directory that has a folder for each run of a fleet. It is apart from single runs, so that "the
// latest search" is never one of many.
func within(d reportdir.Dir) reportdir.Dir { return reportdir.Dir(filepath.Join(string(d), "fleet")) }

// folders are those of all fleets of a report directory, the newest first.
func folders(d reportdir.Dir) (all []string) {
	entries, _ := os.ReadDir(string(within(d))) // no directory: no runs
	for _, e := range slices.Backward(entries) {
		if e.IsDir() {
			all = append(all, filepath.Join(string(within(d)), e.Name()))
		}
	}
	return all
}

// open makes the folder, or makes that of a resumed run the latest. A dry run saves nothing.
func (r *batch) open() (err error) {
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

func (r *batch) save() error {
	if r.Report.Spent = r.spent(); r.Dir == "" {
		return nil
	}
	var report, page bytes.Buffer
	if err := errors.Join(reports.FleetJSON(&report, r.Report), reports.FleetHTML(&page, r.Report)); err != nil {
		return err
	}
	return errors.Join(savefile.Replace(filepath.Join(r.Dir, ReportName), report.Bytes()),
		savefile.Replace(filepath.Join(r.Dir, PageName), page.Bytes()))
}

// resume finds the newest run over the same workloads, and takes over its row for each whose file is still the same.
func (r *batch) resume() error {
	for _, folder := range folders(r.each.Reports) {
		was, err := read(filepath.Join(folder, ReportName))
		switch is := r.Report; {
		case errors.Is(err, os.ErrNotExist):
		case err != nil:
			r.tell.Notice("--resume passes over a run: " + err.Error())
		case was.Command == is.Command && was.Folder == is.Folder && was.Selector == is.Selector && was.Namespace == is.Namespace:
			if err := reportdir.CheckSameBuild(folder, was.ProgramSHA256); err != nil {
				return err
			}
			r.Dir, r.Report.Started = folder, was.Started
			for i, m := range r.members {
				if row, found := lists.Find(was.Rows, m.continues); found {
					r.Report.Rows[i] = row
				}
			}
			return nil
		}
	}
	return fault.BadInput(fmt.Errorf("--resume: %s has no %s of these workloads; name them as you did then, or leave out --resume to start one", within(r.each.Reports), r.command))
}

// continues is true if a row of the earlier run counts for m. A result with learned traffic also counts while m can't
// be tested, as when its Pods are not Ready or this call learns nothing.
func (m member) continues(row reports.FleetRow) bool {
	if m.testable() {
		return row.Digest == m.row.Digest
	}
	return row.Learned && row.Runs != "" && m.row.File == "" && objectID(row.Namespace, row.Kind, row.Name) == m.id()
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
