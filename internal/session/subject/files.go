package subject

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Files reads scenario files. Every error is the user's.
type Files struct {
	// LookupEnv reads the variables that a file names. Stdin is for the file "-".
	LookupEnv func(string) (string, bool)
	Stdin     io.Reader
	// Piped has the content of the pipes that were read already.
	Piped input.Piped
	// Warn gets what is accepted, but may not be meant. With Lenient, that includes a variable that is not set.
	Warn    func(text string)
	Lenient bool
	// recordedDir is as in scenarios.Environment.
	recordedDir string
}

// Files returns a reader of scenario files that tells its warnings to the listeners.
func (r *Reader) Files() Files {
	return Files{LookupEnv: r.LookupEnv, Stdin: r.Stdin, Piped: r.Piped, Warn: r.Tell.Notice}
}

// Read also returns the text.
func (f Files) Read(path string) (scenarios.File, []byte, error) {
	text, err := f.Piped.ReadBytes(path, f.Stdin, input.MaxScenarioFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; \"plimsoll init\" writes one", err)
	}
	if err != nil {
		return scenarios.File{}, nil, fault.BadInput(fmt.Errorf("scenario file: %w", err))
	}
	file, err := f.Parse(path, text)
	if err != nil && compose.IsFile(path) {
		err = fault.BadInput(fmt.Errorf("%s is a Compose file, and not a scenario file\n  \"plimsoll check %s --service NAME\" tests it, "+
			"and \"plimsoll init %[2]s --service NAME\" writes a scenario file for it", path, shell.Word(path)))
	}
	return file, text, err
}

// Parse returns the scenario file that text holds. Its own paths are relative to the folder of path.
func (f Files) Parse(path string, text []byte) (scenarios.File, error) {
	warn := func(p scenarios.Problem) {
		p.Text = "warning: " + p.Text
		f.Warn(p.String())
	}
	env := scenarios.Environment{Dir: filepath.Dir(path), RecordedDir: f.recordedDir, LookupEnv: f.LookupEnv, Warn: warn}
	if f.Lenient {
		env.Unset = warn
	}
	file, err := scenarios.Read(input.Name(path), text, env)
	if t := file.Traffic; err == nil && len(t.Hits) > 0 {
		t.URL = cmp.Or(t.URL, "http://replica") // the workload will tell its addresses
		if err = loadgen.Check(t); err != nil {
			err = fmt.Errorf("%s: %w", input.Name(path), err)
		}
	}
	return file, fault.BadInput(err)
}
