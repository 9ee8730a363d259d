package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/subject"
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
			files := a.files()
			files.Lenient = true
			file, _, err := files.Read(path)
			if err != nil {
				return err
			}
			if file.Job != nil {
				fmt.Fprintf(a.Out, "%s is valid: %s Job %q\n", path, file.Workload.Kind, file.Workload.Name)
				return nil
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

func (a *app) files() subject.Files {
	return subject.Files{LookupEnv: a.lookupEnv, Stdin: a.In, Warn: a.notice}
}

// readFile is for the commands that need a service.
func (a *app) readFile(path string) (scenarios.File, []byte, error) {
	file, text, err := a.files().Read(path)
	if err == nil && file.Job != nil {
		err = kubernetes.NotForJobs(file.Workload.Name)
	}
	return file, text, err
}
