package reportdir

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
)

// The files of the newest run are also at the top of the directory, where scripts read them. They are real files, because a symbolic
// link would lead nowhere in an artifact of a pipeline. Earlier versions kept their only run there.

// ShowLog puts the log of the run in folder at the top. That of a search gives way only to another search: scripts pass it to
// "compat --run" and "report -o patch".
func (d Dir) ShowLog(folder string, command runlog.Command) error {
	top := filepath.Join(string(d), LogName)
	if command != runlog.Tune {
		if shown, err := runlog.Open(top); err == nil && shown.Header.Command == runlog.Tune {
			return nil
		}
	}
	return link(filepath.Join(folder, LogName), top)
}

// link makes to another name of from, so that it grows with it. On a file system without hard links it is a copy.
func link(from, to string) error {
	next := from + ".link"
	if os.Link(from, next) != nil {
		return copyFile(from, to)
	}
	defer os.Remove(next) // rename leaves it if both are the same file already
	return os.Rename(next, to)
}

func copyFile(from, to string) error {
	data, err := input.ReadBytes(from, nil, input.MaxRunLog)
	if err != nil {
		return err
	}
	return savefile.Replace(to, data)
}

// original is the file in the folder of a run that the one at the top stands for; empty if there is none.
func (d Dir) original(file string) string {
	top, err := input.ReadBytes(filepath.Join(string(d), file), nil, input.MaxRunLog)
	if err != nil || len(top) == 0 {
		return ""
	}
	for _, path := range d.pathsOf(file) {
		if data, err := input.ReadBytes(path, nil, input.MaxRunLog); err == nil && bytes.HasPrefix(data, top) { // a log may have grown
			return path
		}
	}
	return ""
}

// originalLog is the log in the folder of its run, if path is the one at the top of a directory; else path.
func originalLog(path string) string {
	if filepath.Base(path) == LogName {
		return cmp.Or(Dir(filepath.Dir(path)).original(LogName), path)
	}
	return path
}

// keepTop copies each file at the top that no run has into a folder for its run, so that a new run may take its place.
func (d Dir) keepTop() error {
	for _, file := range []string{LogName, ReportName, PageName} {
		top := filepath.Join(string(d), file)
		info, err := os.Stat(top)
		if err != nil || info.Size() == 0 || d.original(file) != "" {
			continue
		}
		started, source := info.ModTime(), top
		if file == PageName {
			source = filepath.Join(string(d), ReportName)
		}
		if s, err := Read(source); err == nil {
			started = s.Started
		}
		began := d.folderAt(started)
		folder := began
		for n := 2; input.Exists(filepath.Join(folder, file)); n++ {
			folder = fmt.Sprintf("%s-%d", began, n)
		}
		if err := errors.Join(os.MkdirAll(folder, 0o755), copyFile(top, filepath.Join(folder, file))); err != nil {
			return fmt.Errorf("keep %s of an earlier run: %w", top, err)
		}
	}
	return nil
}
