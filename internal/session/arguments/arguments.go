// Package arguments decides what the arguments of a command hold: manifests, a scenario file, a folder of scenario
// files, a workload or a URL. Interpret is the one function that does so. It reads a pipe once, and keeps the content
// for the run. If two meanings fit, the one that Plimsoll has known for longer wins, and a notice says how to get the
// other.
package arguments

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Command is a group of commands that take the same kinds of argument.
type Command int

const (
	// TestMany is check and tune, which also take a folder of scenario files.
	TestMany Command = iota
	// TestOne is capacity and envelope.
	TestOne
	// Init writes a scenario file, and InitPipeline is init with --ci.
	Init
	InitPipeline
)

// Line is what the user has typed.
type Line struct {
	Command Command
	// Arguments are the words without flags. The last AfterDash of them follow "--".
	Arguments []string
	AfterDash int
	// Files are the values of -f.
	Files []string
	// Selects is true with -l or -A.
	Selects bool
	// IsForOne is true with a flag that only one workload can take, such as --set-image or --path.
	IsForOne bool
	Stdin    io.Reader
}

// Meaning is what the arguments hold. A field is empty if the user has named no such thing.
type Meaning struct {
	Manifests []string
	// File is the scenario file, and Folder is a folder of scenario files.
	File, Folder string
	// Workload is like deploy/web.
	Workload string
	URL      string
	// OtherArguments and OtherFiles are Line.Arguments and Line.Files without the manifests.
	OtherArguments, OtherFiles []string
	// Piped has the content of the pipes, which can't be read again.
	Piped input.Piped
	// Notices tell the user about a meaning that fits too, and was not taken.
	Notices []string
}

// Interpret returns what the arguments and the values of -f hold. Each error is a mistake of the user.
func Interpret(line Line) (Meaning, error) {
	in := interpreter{Line: line, meaning: Meaning{Piped: input.Piped{}}}
	err := in.interpret()
	return in.meaning, fault.BadInput(err)
}

// interpreter collects the meaning of one line.
type interpreter struct {
	Line
	meaning Meaning
}

// interpret fills in the meaning.
func (in *interpreter) interpret() error {
	named := in.Arguments
	var command []string
	if in.writesFile() {
		at := in.startOfCommand()
		named = in.Arguments[:at]
		command = in.Arguments[at:]
	}
	if err := in.readPipes(slices.Concat(named, in.Files)); err != nil {
		return err
	}
	files, err := in.classifyAll(in.Files, true)
	if err != nil {
		return err
	}
	words, err := in.classifyAll(named, false)
	if err != nil {
		return err
	}
	if err := in.settle(slices.Concat(files, words)); err != nil {
		return err
	}
	in.warnOfRepeats(files)
	in.meaning.OtherFiles = in.takeManifests(files)
	in.meaning.OtherArguments = append(in.takeManifests(words), command...)
	if in.writesFile() {
		return in.takeForInit(words)
	}
	return in.takeForTest(files, words)
}

// writesFile reports whether the command is init, with or without --ci.
func (in *interpreter) writesFile() bool { return in.Command == Init || in.Command == InitPipeline }

// readPipes reads each pipe among the names, because only its content tells what the pipe holds.
func (in *interpreter) readPipes(names []string) error {
	if lists.Count(names, input.IsStdin) > 1 {
		return errors.New("standard input can hold the manifests or the scenario file, but not both; " +
			"give the other as a file, or as <(COMMAND)")
	}
	for _, name := range names {
		if _, isRead := in.meaning.Piped[name]; isRead || !input.IsPipe(name) {
			continue
		}
		saved, err := input.ReadBytes(name, in.Stdin, input.MaxManifests)
		if err != nil {
			return explainLimits(err)
		}
		in.meaning.Piped[name] = saved
	}
	return nil
}

// warnOfRepeats adds a notice if -f names several scenario files. Manifests and Compose files add up instead.
func (in *interpreter) warnOfRepeats(files []*argument) {
	var names []string
	for _, a := range files {
		if a.kind != manifests && a.kind != container {
			names = lists.AppendNew(names, a.text)
		}
	}
	if len(names) > 1 {
		in.notice("warning: --file takes one value, so only the last counts")
	}
}

// takeManifests adds the manifests among the arguments to the meaning, and returns the other arguments.
func (in *interpreter) takeManifests(arguments []*argument) (others []string) {
	for _, a := range arguments {
		path := a.text
		if isWorkloadName(path) { // printed commands must not depend on which meaning wins
			path = "./" + path
		}
		switch {
		case a.kind != manifests:
			others = append(others, a.text)
		case !slices.Contains(in.meaning.Manifests, path):
			in.meaning.Manifests = append(in.meaning.Manifests, path)
		}
	}
	return others
}

// takeForTest finds the scenario file, the folder, the workload and the URL of a command that runs trials.
func (in *interpreter) takeForTest(files, words []*argument) error {
	m := &in.meaning
	for _, a := range files { // the last value of -f counts
		if a.kind == manifests {
			continue
		}
		m.File = a.text
		m.Folder = ""
		if a.kind == scenarioFolder {
			m.Folder = a.text
		}
	}
	for _, a := range words {
		if err := in.takeWord(a); err != nil {
			return err
		}
	}
	if m.URL != "" && m.File != "" {
		return fmt.Errorf("a URL and --file %q given; write the URL into the file, as traffic.url", m.File)
	}
	alone, found := lists.Find(words, func(a *argument) bool { return a.kind == url || a.kind == container })
	switch {
	case found && len(words) > 1 && alone.kind == url:
		return errors.New("a URL goes with no other argument; leave out the URL, or the others")
	case found && len(words) > 1:
		return fmt.Errorf("%s is tested in Docker, and goes with no other argument; leave it out to test manifests, "+
			"and give a scenario file with --file", alone.text)
	}
	return nil
}

// takeWord adds an argument of a command that runs trials to the meaning.
func (in *interpreter) takeWord(a *argument) error {
	m := &in.meaning
	switch a.kind {
	case manifests, container:
		return nil
	case url:
		m.URL = a.text
		return nil
	case workload:
		return setOnce(&m.Workload, a.text, "name one workload, or test several with -l")
	case scenarioFolder:
		return setOnce(&m.Folder, a.text, "several workloads are named by one folder of scenario files")
	case missing:
		if len(m.Manifests) > 0 || !strings.ContainsAny(a.text, "/.") {
			return errMissing(a.text)
		}
	case otherFile:
		if len(m.Manifests) > 0 {
			return errNeither(a.text)
		}
	}
	return setOnce(&m.File, a.text, "one file is needed")
}

// setOnce sets a field that only one argument may set.
func setOnce(field *string, text, remedy string) error {
	if *field != "" {
		return fmt.Errorf("%q and %q given; %s", *field, text, remedy)
	}
	*field = text
	return nil
}

// errMissing is the error for an argument that is neither a file nor a workload.
func errMissing(text string) error {
	if strings.ContainsAny(text, "/.") {
		return fmt.Errorf("there is no file or folder %q; correct its name, or leave it out", text)
	}
	return fmt.Errorf("there is no file %q; if it is a workload in the cluster, "+
		"write deploy/%s (or sts/, ds/, rollout/)", text, text)
}

// errNeither is the error for a file that is named beside manifests, and is of no use.
func errNeither(name string) error {
	return fmt.Errorf("%s holds no Kubernetes objects and no scenarios; leave it out, "+
		"or give it with --values if it has the values of a chart", input.Name(name))
}
