package main

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/runlog"
	"github.com/plimsoll/plimsoll/internal/units"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

func (a *app) validateCommand() *cobra.Command {
	var path string
	c := &cobra.Command{
		Use:   "validate [FILE]",
		Short: "Find the mistakes in a scenario file",
		Long: `Reads a scenario file and prints every mistake in it, with its line and what is
allowed. It starts nothing.`,
		Example: `  plimsoll validate                 scenarios.yaml in this folder
  plimsoll validate web.yaml`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 1 {
				path = args[0]
			}
			file, _, err := a.read(path, a.warn)
			if err != nil {
				return err
			}
			fmt.Fprintf(a.Out, "%s is valid: %s workload %q, %s, %s\n",
				path, file.Workload.Kind, file.Workload.Name, units.Count(len(file.Scenarios), "scenario"), units.Count(len(file.SLOs), "SLO"))
			return nil
		},
	}
	c.Flags().StringVarP(&path, "file", "f", "scenarios.yaml", "the scenario `file`")
	return c
}

// isFile tells a file from a workload (deploy/web) or a URL.
func isFile(arg string) bool {
	info, err := os.Stat(arg)
	return err == nil && !info.IsDir() || slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(arg)) && !strings.Contains(arg, "://")
}

// takeFile moves a file among the arguments to -f, and returns the others.
func takeFile(args []string, file *string) ([]string, error) {
	if i := slices.IndexFunc(args, isFile); i >= 0 {
		if *file != "" {
			return nil, usage(fmt.Errorf("two files are given, %s and %s; give one", *file, args[i]))
		}
		*file, args = args[i], slices.Delete(slices.Clone(args), i, i+1)
	}
	if len(args) > 1 {
		return nil, usage(fmt.Errorf("there is no file %q, and one argument is enough", args[1]))
	}
	return args, nil
}

// readFile also returns the text. Every error is the user's.
func (a *app) readFile(path string) (scenarios.File, []byte, error) { return a.read(path, nil) }

// read is readFile; unset, unless nil, gets each environment variable that is not set.
func (a *app) read(path string, unset func(scenarios.Problem)) (scenarios.File, []byte, error) {
	text, err := input.ReadBytes(path, a.In, input.MaxScenarioFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; \"plimsoll init\" writes one", err)
	}
	if err != nil {
		return scenarios.File{}, nil, usage(fmt.Errorf("scenario file: %w", err))
	}
	file, err := scenarios.Read(input.Name(path), text, scenarios.Environment{Dir: filepath.Dir(path), LookupEnv: a.lookupEnv, Unset: unset, Warn: a.warn})
	if err != nil {
		return scenarios.File{}, nil, usage(err)
	}
	if t := file.Traffic; len(t.Hits) > 0 {
		t.URL = cmp.Or(t.URL, "http://replica") // the workload will tell its addresses
		if err := loadgen.Check(t); err != nil {
			return scenarios.File{}, nil, usage(fmt.Errorf("%s: %w", input.Name(path), err))
		}
	}
	return file, text, nil
}

func (a *app) warn(p scenarios.Problem) {
	p.Text = "warning: " + p.Text
	a.notice(p.String())
}

func newHeader(text []byte, b *testbed) runlog.Header {
	return runlog.Header{
		Plimsoll:   version(),
		RunID:      rand.Text()[:12],
		Started:    time.Now().UTC(),
		Simulated:  b.simulated,
		Machine:    machineOf(b),
		File:       b.file,
		FileSHA256: hashOf(text),
		Goal:       b.goal,
		Around:     b.around,
		Build:      b.build,
	}
}

func hashOf(text []byte) string {
	hash := sha256.Sum256(text)
	return hex.EncodeToString(hash[:])
}
