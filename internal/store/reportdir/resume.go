package reportdir

import (
	"fmt"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/executable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// ToResume returns the folder and the header of the run that --resume continues. That is the newest run of the command
// whose scenario file has this hash. An unfinished search of tune comes before newer ones that have their answer.
func (d Dir) ToResume(command runlog.Command, hash string) (folder string, header runlog.Header, err error) {
	if err := d.keepTop(); err != nil {
		return "", header, fault.BadInput(fmt.Errorf("--resume: %w", err))
	}
	for _, path := range d.pathsOf(LogName) {
		c, err := runlog.Open(path)
		if err != nil || c.Header.Command != command || c.Header.FileSHA256 != hash {
			continue
		}
		switch err := CheckSameBuild(filepath.Dir(path), c.Header.ProgramSHA256); {
		case err != nil && folder == "":
			return "", header, err
		case err != nil: // this build has started over since
		case command != runlog.Tune || unfinished(c):
			return filepath.Dir(path), c.Header, nil
		case folder == "": // a search that has ended may go further with a larger budget
			folder, header = filepath.Dir(path), c.Header
		}
	}
	if folder == "" {
		return "", header, fault.BadInput(fmt.Errorf("--resume: %s has no run of \"plimsoll %s\" with this scenario "+
			"file, or the file has changed since; leave out --resume to start one", d, command))
	}
	return folder, header, nil
}

// CheckSameBuild returns an error unless the running program has the hash of the program that began the run in folder.
// Another build may choose and judge trials by other rules, so its trials can't be continued.
func CheckSameBuild(folder, programSHA256 string) error {
	own, err := executable.SHA256()
	if err != nil {
		return fmt.Errorf("--resume: %w", err)
	}
	if own != programSHA256 {
		return fault.BadInput(fmt.Errorf("--resume: another build of plimsoll began %s; "+
			"resume it with that build, or leave out --resume to start over", folder))
	}
	return nil
}

// unfinished reports whether a search was killed or interrupted, or has ended without an answer.
func unfinished(c runlog.Contents) bool {
	if c.Result == nil || c.Result.Result == nil {
		return true
	}
	switch c.Result.Result.Outcome {
	case trial.Derived, trial.Infeasible, trial.Unexplained:
		return false
	}
	return true
}
