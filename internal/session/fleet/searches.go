package fleet

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// Results are what apply takes.
type Results struct {
	// Reports are the paths of single runs, and of the confirmed searches of fleets.
	Reports []string
	// Untested are the values of scans and fleets that rest on production alone, and differ from today's.
	Untested []trial.Proposal
	// InBulk: they come from a scan or from learned traffic, and so may be too many for a pull request each.
	InBulk bool
	// Judged are the workloads of scans that had enough evidence, or are left on purpose.
	Judged []trial.Proposal

	// seen are all workloads of the scans and fleets, also those without new values.
	seen []trial.Proposal
	// testedIn has the namespace of each report of a fleet.
	testedIn map[string]string
	// oldScans are the paths of the scans whose values come from the rules of an earlier release.
	oldScans []string
}

// Searches reads what named stands for. Without names it takes the latest tune or envelope in d, of one workload or
// of a fleet.
func Searches(d reportdir.Dir, named []string, say func(string)) (all Results, err error) {
	if len(named) == 0 {
		search, _ := d.LatestLog(func(string) {}, reportdir.IsSearch) // a fleet may be all there is
		path := later(d, search)
		if path == "" {
			if search, err = d.LatestLog(say, reportdir.IsSearch); err != nil {
				return all, err
			}
			return Results{Reports: []string{filepath.Join(filepath.Dir(search), reportdir.ReportName)}}, nil
		}
		say("the latest tune is that of " + path)
		named = []string{path}
	}
	all.testedIn = map[string]string{}
	for _, path := range named {
		if err := all.add(path); err != nil {
			return all, err
		}
	}
	return all, nil
}

// add takes a fleet or a scan by its file or its folder. Any other path is a report.
func (all *Results) add(path string) error {
	if err := reportdir.CheckLatestScan(path); err != nil {
		return err
	}
	file := path
	for _, name := range []string{ReportName, reportdir.ScanName} {
		if _, err := os.Stat(filepath.Join(path, name)); err == nil {
			file = filepath.Join(path, name)
		}
	}
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		all.Reports = append(all.Reports, path)
		return nil
	}
	text, unread := input.ReadText(file, nil, input.MaxReport)
	f, noFleet := reports.ReadFleet(text)
	proposals, noScan := reports.ReadScan(text)
	switch name := filepath.Base(file); {
	case noFleet == nil:
		return all.addFleet(f, file)
	case noScan == nil:
		return all.addScan(proposals, text, file)
	case name == ReportName || !errors.Is(noFleet, reports.ErrNoFleet):
		return fault.BadInput(cmp.Or(unread, fmt.Errorf("%s: %w", file, noFleet)))
	case name == reportdir.ScanName || !errors.Is(noScan, reports.ErrNoScan):
		return fault.BadInput(cmp.Or(unread, fmt.Errorf("%s: %w", file, noScan)))
	}
	all.Reports = append(all.Reports, path)
	return nil
}

func (all *Results) addFleet(f reports.Fleet, path string) error {
	confirmed, untested := Confirmed(f, filepath.Dir(path)), Untested(f)
	if len(confirmed)+len(untested) == 0 {
		const none = "%s has no workload in a cluster whose limits \"plimsoll tune\" confirmed, so nothing is applied"
		return fmt.Errorf(none, path)
	}
	all.Reports, all.Untested = append(all.Reports, confirmed...), append(all.Untested, untested...)
	all.InBulk = all.InBulk || IsLearned(f)
	for _, row := range f.Rows {
		named := trial.Proposal{Namespace: row.Namespace, Kind: row.Kind, Name: row.Name}
		all.seen = append(all.seen, *cmp.Or(row.Values, &named))
		all.testedIn[filepath.Join(filepath.Dir(path), row.Runs, reportdir.ReportName)] = row.Namespace
	}
	return nil
}

func (all *Results) addScan(proposals []trial.Proposal, text []byte, path string) error {
	var scan struct {
		NoHistory  string `json:"no_history"`
		Incomplete int    `json:"incomplete_histories"`
		Rules      int    `json:"rules_version"`
	}
	if err := json.Unmarshal(text, &scan); err != nil || scan.NoHistory != "" {
		return cmp.Or(err, fmt.Errorf("nothing is applied, because the scan of %s failed: %s", path, scan.NoHistory))
	}
	if !trial.IsAnswer(proposals) {
		return fmt.Errorf("%s has values for no workload, so nothing is applied; \"plimsoll scan\" says why", path)
	}
	if scan.Rules < ranking.CurrentRules {
		all.oldScans = append(all.oldScans, path)
	}
	all.seen = append(all.seen, proposals...)
	for _, p := range proposals {
		if p.Left != "" || p.Missing == "" && scan.Incomplete == 0 {
			all.Judged = append(all.Judged, p)
		}
	}
	changed := slices.DeleteFunc(proposals, func(p trial.Proposal) bool { return len(p.Changed()) == 0 })
	all.Untested, all.InBulk = append(all.Untested, changed...), true
	return nil
}

// Allowed leaves out the untested values unless allow has their word, and says so. It fails if nothing else is left.
// It also warns of old scans.
func (all Results) Allowed(allow []string, say func(string)) (Results, error) {
	for _, path := range all.oldScans {
		say("warning: an earlier release of plimsoll wrote " + path + ", and its values may be too low; scan again")
	}
	if len(all.Untested) == 0 || slices.Contains(allow, apply.AllowUntested) {
		return all, nil
	}
	what := "the values of " + units.Count(len(all.Untested), "workload")
	if len(all.Reports) == 0 {
		return all, apply.NotTested(what)
	}
	say(what + " are left out, because they are not tested; --allow untested takes them too")
	all.Untested = nil
	return all, nil
}

// IsLearned is true if the run has tried to learn the traffic of a workload.
func IsLearned(f reports.Fleet) bool {
	return slices.ContainsFunc(f.Rows, func(row reports.FleetRow) bool { return row.Learned })
}

// Untested are production's values for the workloads without confirmed ones, where they differ from today's.
func Untested(f reports.Fleet) (all []trial.Proposal) {
	for _, row := range f.Rows {
		if p := row.Untested(); p != nil && len(p.Changed()) > 0 {
			all = append(all, *p)
		}
	}
	return all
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

// AreOfMany is true of the results of a scan or a fleet.
func (all Results) AreOfMany() bool { return len(all.seen) > 0 }

// LatestOfMany names the latest fleet or scan in d. It is empty if d has a tune of one workload.
func LatestOfMany(d reportdir.Dir, say func(string)) []string {
	_, noTune := d.LatestLogOf(runlog.Tune)
	path := cmp.Or(later(d, d.LatestScan()), d.LatestScan())
	if noTune == nil || path == "" {
		return nil
	}
	say("this uses the workloads of " + path)
	return []string{path}
}

// HowToApply returns the command that applies the values of a fleet, and what it does. Both are empty without values.
func HowToApply(result Result) (command, does string) {
	if result.Dir == "" {
		return "", ""
	}
	apply := "plimsoll apply " + shell.Word(filepath.Join(result.Dir, ReportName)) + " --to ."
	switch confirmed := Confirmed(result.Report, result.Dir); {
	case len(Untested(result.Report)) > 0:
		return apply + " --branch new-sizes --allow untested",
			"in your Git checkout, commits each workload; without --allow, only the confirmed ones"
	case len(confirmed) == 0:
		return "", ""
	case IsLearned(result.Report):
		return apply + " --branch new-sizes", "in your Git checkout, commits each workload"
	}
	return apply + " --pull-request", "in your Git checkout, opens a pull request for each workload"
}
