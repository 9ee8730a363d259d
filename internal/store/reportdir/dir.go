// Package reportdir keeps the runs in a report directory, and reads them back.
package reportdir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
)

// Dir has a folder for each run, named for its start in UTC, so that names sort by time. "latest" links to the run that was worked on
// last, and top.go keeps its files at the top too.
type Dir string

// The files of a run. BeforeLogName has the trials of the version before, which a check may measure too.
const (
	LogName       = "run.plimsoll"
	BeforeLogName = "before.plimsoll"
	ReportName    = "report.json"
	PageName      = "report.html"

	latestName = "latest"
)

// Create makes the directory, so that a run learns early if it can't. Git ignores the reports in the directory.
func (d Dir) Create() error {
	err := os.MkdirAll(string(d), 0o755)
	if err == nil {
		err = d.keepOutOfGit()
	}
	if err != nil {
		return fault.BadInput(fmt.Errorf("--report-dir: %w", err))
	}
	return nil
}

// New makes the folder of a run, which is the latest then.
func (d Dir) New() (folder string, err error) {
	if err := d.Create(); err != nil {
		return "", err
	}
	if err := d.keepTop(); err != nil {
		return "", fault.BadInput(fmt.Errorf("--report-dir: %w", err))
	}
	began := d.folderAt(time.Now())
	folder = began
	err = os.Mkdir(folder, 0o755)
	for n := 2; errors.Is(err, os.ErrExist); n++ { // another run began in the same second
		folder = fmt.Sprintf("%s-%d", began, n)
		err = os.Mkdir(folder, 0o755)
	}
	if err == nil {
		err = d.keepRunOutOfGit(folder)
	}
	if err != nil {
		return "", fault.BadInput(fmt.Errorf("--report-dir: %w", err))
	}
	return folder, d.PointLatest(folder)
}

func (d Dir) folderAt(began time.Time) string {
	return filepath.Join(string(d), began.UTC().Format("2006-01-02-150405"))
}

// PointLatest links "latest" to folder. Few users of Windows may make links: there it is a file with the name.
func (d Dir) PointLatest(folder string) error {
	latest, next, name := filepath.Join(string(d), latestName), folder+"-"+latestName, filepath.Base(folder)
	err := os.Symlink(name, next)
	if err != nil {
		err = os.WriteFile(next, []byte(name+"\n"), 0o644)
	}
	if err == nil {
		err = os.Rename(next, latest) // refuses a folder of somebody else's
	}
	if err != nil {
		return fmt.Errorf("point %s to this run: %w", latest, err)
	}
	return nil
}

// pathsOf are those of file in all runs that have it, the newest first.
func (d Dir) pathsOf(file string) []string {
	entries, _ := os.ReadDir(string(d)) // no directory: no runs
	var found []string
	for _, e := range slices.Backward(entries) {
		path := filepath.Join(string(d), e.Name(), file)
		if e.IsDir() && e.Name() != latestName && input.Exists(path) {
			found = append(found, path)
		}
	}
	return found
}

// LatestReport is the path of report.json in the latest run, or in the newest that has one. Then it says so.
func (d Dir) LatestReport(say func(string)) (string, error) {
	return d.latest(ReportName, func(string) bool { return true }, say)
}

// LatestLog is the path of the latest run's log, or of the newest whose command fits. Then it says so.
func (d Dir) LatestLog(say func(string), fits func(runlog.Command) bool) (string, error) {
	return d.latest(LogName, func(path string) bool {
		contents, err := runlog.Open(path)
		return err != nil || fits(contents.Header.Command) // the user has to learn of a damaged log
	}, say)
}

// LatestLogOf is the path of the log of the latest run of command, whatever ran after it.
func (d Dir) LatestLogOf(command runlog.Command) (string, error) {
	path, err := d.LatestLog(func(string) {}, func(c runlog.Command) bool { return c == command })
	if err != nil {
		return "", fault.BadInput(fmt.Errorf("%s has no run of \"plimsoll %s\"; --report-dir names another directory", d, command))
	}
	return path, nil
}

// latestFolder is the directory itself if it has no folders for runs, as earlier versions left it.
func (d Dir) latestFolder() string {
	latest := filepath.Join(string(d), latestName)
	if name, err := os.ReadFile(latest); err == nil { // no link, but a file with the name
		return filepath.Join(string(d), strings.TrimSpace(string(name)))
	}
	if !input.Exists(latest) {
		return string(d)
	}
	return latest
}

func (d Dir) isLatest(folder string) bool {
	latest, err := os.Stat(d.latestFolder())
	other, otherErr := os.Stat(folder)
	return err == nil && otherErr == nil && os.SameFile(latest, other) && d.latestFolder() != string(d)
}

func (d Dir) latest(file string, fits func(path string) bool, say func(string)) (string, error) {
	if path := filepath.Join(d.latestFolder(), file); input.Exists(path) && fits(path) {
		return path, nil
	}
	all := d.pathsOf(file)
	if top := filepath.Join(string(d), file); input.Exists(top) {
		all = append(all, top)
	}
	if i := slices.IndexFunc(all, fits); i >= 0 {
		say("the latest run has no such result, so this uses the earlier run " + filepath.Dir(all[i]))
		return all[i], nil
	}
	if len(all) > 0 {
		return "", fault.BadInput(fmt.Errorf("%s has no run of \"plimsoll tune\"; run that first, or name another directory with --report-dir", d))
	}
	return "", fault.BadInput(fmt.Errorf("there is nothing to report in %s yet; --report-dir names another directory", d))
}
