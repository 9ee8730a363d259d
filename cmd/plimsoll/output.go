package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/reports"
)

// outputs are the values of --output: FORMAT for standard output, FORMAT=FILE for a file.
type outputs struct {
	Given []string
	// HelmPath leads to the resources of a container in a chart's values.
	HelmPath string
	// Annotate is the file that annotations point to; empty if unknown.
	Annotate string
	// Allowed formats, ascending; set by register.
	Allowed []string
}

func (o *outputs) register(f *pflag.FlagSet, allowed []string) {
	o.Allowed = allowed
	f.StringArrayVarP(&o.Given, "output", "o", nil,
		"`FORMAT` to print, or FORMAT=FILE to save; can be repeated. Formats: "+strings.Join(allowed, ", "))
	if !slices.Contains(allowed, "helm-values") {
		return
	}
	f.StringVar(&o.HelmPath, "helm-path", "resources", "`path` of the resources in -o helm-values, such as web.resources; {container} is the container's name")
}

type format = func(io.Writer, reports.Run) error

// formats by the names that --output takes.
func (a *app) formats(helmPath string) map[string]format {
	text := reports.Text
	if a.settings.Verbose {
		text = reports.Verbose
	}
	all := map[string]format{
		"table": func(w io.Writer, r reports.Run) error { return printed(a, w, r, text) },
		"wide":  func(w io.Writer, r reports.Run) error { return printed(a, w, r, reports.Wide) },
		"yaml":  reports.AsYAML(reports.JSON), "name": reports.Name, "csv": reports.CSV,
		"json": reports.JSON, "markdown": reports.Markdown, "html": reports.HTML, "junit": reports.JUnit, "openmetrics": reports.OpenMetrics,
		"compose": reports.Compose, "patch": reports.Patch, "kubectl": writeCommand, "kustomize": reports.Kustomize,
		"helm-values":      func(w io.Writer, r reports.Run) error { return reports.HelmValues(w, r, helmPath) },
		"comment":          reports.Comment,
		"load-performance": reports.GitLabLoad,
		"annotations": func(w io.Writer, r reports.Run) error {
			return reports.GitLabAnnotations(w, r, a.jobLink(filepath.Join(a.runDir, reportdir.PageName)))
		},
	}
	for name, pick := range autoscalerFormats() {
		all[name] = writeAutoscaler(name, pick)
	}
	return all
}

// formatNames are ascending, and for a search.
func formatNames() []string {
	isForCapacity := func(name string) bool { return name != "hpa" && autoscalerFormats()[name] != nil }
	return slices.DeleteFunc(slices.Sorted(maps.Keys((&app{}).formats(""))), isForCapacity)
}

// checkFormats are ascending. A check finds nothing that a patch could apply.
func checkFormats() []string {
	return slices.DeleteFunc(formatNames(), func(name string) bool {
		return slices.Contains([]string{"compose", "patch", "kubectl", "kustomize", "helm-values", "hpa"}, name)
	})
}

// printed writes for people, in the colours and the width of the terminal.
func printed[T any](a *app, w io.Writer, value T, write func(io.Writer, T, reports.Style) error) error {
	t := newTerminal(w, a.settings, a.lookupEnv)
	var b strings.Builder
	if err := write(&b, value, t.style); err != nil {
		return err
	}
	_, err := io.WriteString(w, t.wrap(b.String()))
	return err
}

func writeDocument(w io.Writer, d document.Document, style reports.Style) error {
	_, err := io.WriteString(w, d.Text(style))
	return err
}

func writeJSON(w io.Writer, value any) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(value)
}

func writeCommand(w io.Writer, r reports.Run) error {
	command, err := reports.Kubectl(r)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(w, command)
	return err
}

// jobLink is the address of an artifact of this GitLab job; empty outside of one.
func (a *app) jobLink(path string) string {
	if job, ok := a.lookupEnv("CI_JOB_URL"); ok && job != "" && !filepath.IsAbs(path) {
		return job + "/artifacts/file/" + filepath.ToSlash(path)
	}
	return ""
}

// validate refuses unknown formats and two results on standard output.
func (o outputs) validate() error {
	onOut := 0
	for _, given := range o.Given {
		name, file, toFile := strings.Cut(given, "=")
		if !slices.Contains(o.Allowed, name) || toFile && file == "" {
			return usage(fmt.Errorf("--output: %q given; allowed: one of %s, or one of them with =FILE", given, strings.Join(o.Allowed, ", ")))
		}
		if !toFile {
			onOut++
		}
	}
	if onOut > 1 {
		return usage(errors.New("--output: only one format can go to standard output; give the others a file, as in junit=junit.xml"))
	}
	return nil
}

// deliver writes the result to standard output, saves it in the folder of the run, and writes the files asked for and the summary for
// GitHub Actions. If one fails, the others are still written. save may be nil.
func (a *app) deliver(run reports.Run, o outputs, save func(folder string, run reports.Run) error) error {
	if a.settings.ReportDir != reportdir.Default {
		run.Saved.Directory = a.settings.ReportDir
	}
	formats := a.formats(o.HelmPath)
	stdout, all := o.stdout(), []error{}
	if err := formats[stdout](a.Out, run); err != nil {
		all = append(all, fmt.Errorf("print the result: %w", err))
	}
	if save != nil {
		all = append(all, save(a.runDir, run))
	}
	all = append(all, writeFiles(o.Given, run, formats))
	oneObject := func(given string) bool {
		return strings.HasPrefix(given, "patch") || strings.HasPrefix(given, "helm-values")
	}
	if text := reports.BesidePatch(run); text != "" && slices.ContainsFunc(o.Given, oneObject) {
		fmt.Fprintln(a.Err, text)
	}
	if save != nil && !a.settings.Quiet && errors.Join(all...) == nil {
		to := a.Err
		if stdout == "table" || stdout == "wide" {
			to = a.Out
		}
		fmt.Fprintf(to, "Report: %s\n", filepath.Join(a.runDir, reportdir.PageName))
	}
	return errors.Join(append(all, a.tellGitHub(run, o.Annotate))...)
}

// commentOnError writes the file of the format comment, if one is asked for, for a run that err has ended before its
// first trial. The author of a pull request would otherwise have to find the cause in the log of the job.
func (o outputs) commentOnError(err error) error {
	isOther := func(given string) bool { return err == nil || !strings.HasPrefix(given, "comment=") }
	return writeFiles(slices.DeleteFunc(slices.Clone(o.Given), isOther), textOf(err),
		map[string]func(io.Writer, string) error{"comment": reports.CommentOnError})
}

// stdout is the format for standard output.
func (o outputs) stdout() string {
	if i := slices.IndexFunc(o.Given, func(given string) bool { return !strings.Contains(given, "=") }); i >= 0 {
		return o.Given[i]
	}
	return "table"
}

// writeFiles writes each FORMAT=FILE, also if one fails. It renders a file before it touches its path.
func writeFiles[T any](given []string, value T, formats map[string]func(io.Writer, T) error) (all error) {
	for _, output := range given {
		if name, path, toFile := strings.Cut(output, "="); toFile {
			var b bytes.Buffer
			if err := formats[name](&b, value); err != nil {
				all = errors.Join(all, fmt.Errorf("render %s: %w", path, err))
			} else {
				all = errors.Join(all, savefile.Replace(path, b.Bytes()))
			}
		}
	}
	return all
}

func (a *app) tellGitHub(run reports.Run, file string) error {
	var all []error
	if path, ok := a.lookupEnv("GITHUB_STEP_SUMMARY"); ok && path != "" {
		all = append(all, appendSummary(path, run))
	}
	if in, _ := a.lookupEnv("GITHUB_ACTIONS"); in == "true" {
		all = append(all, reports.GitHubAnnotations(unmuted(a.Err), run, file))
	}
	return errors.Join(all...)
}

func appendSummary(path string, run reports.Run) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("step summary: %w", err)
	}
	info, err := f.Stat()
	if err == nil {
		err = reports.GitHubSummary(f, run, info.Size())
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("step summary: %w", err)
	}
	return nil
}
