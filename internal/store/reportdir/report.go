package reportdir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// Saved is a run as one of its files has it. The file beside that one is never read: it may be of another run.
type Saved struct {
	reports.Run
	Path  string
	IsLog bool
	// Repair is the damaged end of a log, which Run lacks; nil if there is none.
	Repair *runlog.Repair
}

// Command is the one that made the run.
func (s Saved) Command() runlog.Command {
	switch {
	case s.Check != nil:
		return runlog.Check
	case s.Envelope != nil:
		return runlog.Envelope
	case s.Capacity != nil:
		return runlog.Capacity
	}
	return runlog.Tune
}

// IsSearch is true for the commands that end with values to apply.
func IsSearch(c runlog.Command) bool { return c == runlog.Tune || c == runlog.Envelope }

// fileIn is the file of that name if path is a folder that has it; else path.
func fileIn(path, name string) string {
	if file := filepath.Join(path, name); input.Exists(file) {
		return file
	}
	return path
}

// NamesRun tells a saved run from a workload such as deploy/web, which may be a folder of manifests too.
func NamesRun(path string) bool {
	info, err := os.Stat(fileIn(fileIn(path, LogName), ReportName))
	return err == nil && !info.IsDir() || filepath.Ext(path) == ".json" || filepath.Ext(path) == ".plimsoll"
}

// Read takes a report or a run log under any name, or their folder. There it prefers the log, which is ahead after a kill.
// Every error is the user's.
func Read(path string) (Saved, error) {
	path = originalLog(fileIn(fileIn(path, LogName), ReportName))
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return Saved{}, fault.BadInput(fmt.Errorf("%s has no %s and no %s; name one of these files, or the folder of a run", path, ReportName, LogName))
	}
	data, err := input.ReadBytes(path, nil, max(input.MaxReport, input.MaxRunLog))
	if err != nil {
		return Saved{}, fault.BadInput(err)
	}
	log, err := runlog.Parse(data)
	s := Saved{Path: path, IsLog: err == nil, Repair: log.Repair}
	if s.IsLog {
		s.Run, err = wholeReport(log)
	} else if errors.Is(err, runlog.ErrEmpty) && filepath.Ext(strings.TrimSuffix(path, ".gz")) != ".plimsoll" {
		if data, err = input.Decode(data, input.MaxReport); err == nil {
			s.Run, err = reports.ReadJSON(data)
		}
	}
	if err != nil {
		return Saved{}, fault.BadInput(fmt.Errorf("%s: %w", path, err))
	}
	return s, nil
}

// ReadReport is Read for commands that act on a result. In a folder it prefers the report, and it refuses a log that has lost its end.
func ReadReport(path string) (reports.Run, error) {
	s, err := Read(fileIn(path, ReportName))
	if err == nil && !IsSearch(s.Command()) { // a directory of runs may have a search from before this one
		if log, none := Dir(path).LatestLog(func(string) {}, IsSearch); none == nil {
			s, err = Read(log)
		}
	}
	if s.Repair != nil {
		err = fault.BadInput(fmt.Errorf("%s is damaged: %s; name the run's %s, which \"plimsoll report\" can write from the rest", s.Path, s.Repair.Reason, ReportName))
	}
	return s.Run, err
}

// ReadBaseline is ReadReport for the newest run of any command. It fails if the report holds nothing to compare with.
func ReadBaseline(path string) (reports.Run, error) {
	report, err := ReadReport(fileIn(path, ReportName))
	if err == nil && len(Comparable(report)) == 0 {
		err = fault.BadInput(fmt.Errorf("%s has no trial at the settings it ended with, so there is nothing to compare with", path))
	}
	return report, err
}

// Comparable are the trials of a report at the settings that it ended with.
func Comparable(report reports.Run) []trial.Trial {
	if report.Result == nil {
		return baseline.Of(nil, report.Trials)
	}
	return baseline.Of(report.Result.Result, report.Trials)
}
