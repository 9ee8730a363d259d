package scenarios

import (
	"fmt"
	"os"
	"path/filepath"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/input"
)

// File is a checked scenario file with all defaults filled in.
type File struct {
	Version  int      `json:"version"`
	Workload Workload `json:"workload"`
	Traffic  Traffic  `json:"traffic"`
	// Scenarios in the order of the file, at least one. Names are unique in every list of a file.
	Scenarios []Scenario `json:"scenarios"`
	// SLOs of every scenario; Scenario.SLOs adds to them. OOM kills and restarts fail a trial unless an SLO allows
	// some.
	SLOs []SLO `json:"slos"`
	// AutoSLOs: the file gives none. A search derives them, and other commands use defaults. AutoTimeout: the same
	// holds for the timeout.
	AutoSLOs    bool   `json:"auto_slos,omitempty"`
	AutoTimeout bool   `json:"auto_timeout,omitempty"`
	Tuning      Tuning `json:"tuning"`
	// Job is nil for a service. With it there are no traffic, scenarios and SLOs.
	Job *Job `json:"job,omitempty"`
	// CI is for the pipeline that "plimsoll init --ci" writes. No trial reads it.
	CI CI `json:"-" msgpack:"-"`
}

// draft is a File with the values that finish turns into parts of it.
type draft struct {
	File
	messages []Hit
	headers  []Variable
	tuning   tuningDraft
	shapes   []shapeDraft
}

// newDraft has every default that does not depend on other values.
func newDraft() *draft {
	return &draft{
		File: File{
			Version:  1,
			Workload: defaultWorkload(),
			Traffic:  defaultTraffic(),
			Tuning:   DefaultTuning(),
		},
		tuning: tuningDraft{
			limits: []string{"cpu", "memory"},
			bounds: Bounds{CPUMin: 50, CPUMax: 4000, MemoryMin: 16 * MiB, MemoryMax: 4 * GiB},
		},
	}
}

func fileFields(d *draft) []field {
	return []field{
		{key: "version", value: scalar(&d.Version, version()), doc: "Version of this format."},
		must(field{key: "workload", value: variants(&d.Workload, "workload", func() []variant { return workloadVariants(&d.Workload) }),
			doc: "What is under test."}),
		must(field{key: "traffic", value: object(&d.Traffic, "traffic", func() []field { return trafficFields(d) }),
			doc: "The requests or messages that the workload gets."}),
		must(field{key: "scenarios", value: list(&d.shapes, 1, scenarioValue),
			doc: "The load patterns to test."}),
		must(field{key: "slos", value: slosOrAuto(&d.File),
			doc: "The conditions that every scenario must meet, or [auto](kubernetes.md#the-rate-and-the-slos). " +
				"OOM kills and restarts also fail a trial, unless an SLO allows them."}),
		jobField(d),
		checkField(&d.Tuning.Check),
		ciField(&d.CI),
		{key: "tuning", value: object(&d.tuning, "tuning", func() []field { return tuningFields(&d.Tuning, &d.tuning) }),
			doc: "The range, safety margin and time budget of the search for limits."},
	}
}

func version() form[int] {
	f := whole(1, 1)
	plain := f.parse
	f.words = "1"
	f.parse = func(n *yaml.Node) (int, error) {
		v, err := plain(n)
		if err != nil {
			err = fmt.Errorf("%q is not a version this plimsoll reads; write 1", n.Value)
		}
		return v, err
	}
	return f
}

// Read reads the text of a scenario file; name appears in messages. The error is of type Errors.
func Read(name string, src []byte, env Environment) (File, error) {
	root, problems := parseDocument(name, src)
	if len(problems) > 0 {
		return File{}, problems
	}
	r, d := newReader(name, env), newDraft()
	top := node{root, ""}
	if r.plain(top) {
		r.mapping(top, topFields(d, top))
		r.finish(d)
	}
	if len(r.problems) > 0 {
		return File{}, r.problems.sorted(name)
	}
	return d.File, nil
}

// Environment is what a scenario file may refer to outside itself.
type Environment struct {
	// Dir is where relative paths start; empty: the current folder.
	Dir string
	// RecordedDir replaces Dir for the files of a RecordedFolder, which another checkout lacks. It may be empty.
	RecordedDir string
	// LookupEnv is like os.LookupEnv; nil: no variable is set.
	LookupEnv func(name string) (string, bool)
	// Unset is called for each unset environment variable that a header, body or variable names; its value is then
	// empty. nil: an unset variable is an error.
	Unset func(Problem)
	// Warn is called for what is accepted but may not be meant, and for what was left out or guessed; nil: nobody is told.
	Warn func(Problem)
	// ReadFile is like os.ReadFile; nil: files up to 256 MiB are read.
	ReadFile func(path string) ([]byte, error)
}

func (e Environment) lookup(name string) (string, bool) {
	if e.LookupEnv == nil {
		return "", false
	}
	return e.LookupEnv(name)
}

func (e Environment) path(path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	if e.RecordedDir != "" && IsRecorded(path) {
		return filepath.Join(e.RecordedDir, path)
	}
	return filepath.Join(e.Dir, path)
}

func (e Environment) read(path string, limit int64) ([]byte, error) {
	if e.ReadFile != nil {
		return e.ReadFile(e.path(path))
	}
	// A pipe or a device may never end.
	if info, err := os.Stat(e.path(path)); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a file", e.path(path))
	}
	return input.ReadBytes(e.path(path), nil, limit)
}

func (e Environment) readText(path string, limit int64) ([]byte, error) {
	saved, err := e.read(path, limit)
	if err != nil {
		return nil, err
	}
	text, err := input.Decode(saved, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", e.path(path), err)
	}
	return text, nil
}
