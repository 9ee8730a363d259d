package main

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/input/recorded"
	"github.com/plimsoll/plimsoll/scenarios"
)

// recordedOptions are --from and the flags that go with it.
type recordedOptions struct {
	files []string
	recorded.Options
}

func (o *recordedOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&o.files, "from", nil, "`file` or folder to take the requests from, such as an access log or OpenAPI; - is standard input; can be repeated")
	flags.StringVar(&o.Host, "host", "", "with --from: use only the requests to this host `name`, or \""+recorded.AllHosts+"\"")
	flags.StringArrayVar(&o.Fields, "field", nil, "with --from: which log field holds a part of the request, as `part=name`, such as path=req.target; can be repeated")
	flags.StringVar(&o.Pattern, "pattern", "", "with --from: a `regexp` for the lines of a log, with groups such as (?P<path>\\S+)")
	flags.BoolVar(&o.Writes, "writes", false, "with --from: include POST, PUT, PATCH and DELETE requests from OpenAPI files and curl commands")
	flags.StringSliceVar(&o.NotSecret, "not-secret", nil, "`names` of parameters, fields and headers that were mistaken for secrets; their values are kept")
}

func (o *recordedOptions) check(flags *pflag.FlagSet) error {
	for _, name := range []string{"host", "field", "pattern", "writes"} {
		if flags.Changed(name) && len(o.files) == 0 {
			return usage(fmt.Errorf("--%s needs --from", name))
		}
	}
	return nil
}

// initRecorded writes a scenario file with the traffic that o names, and its data files beside it. write returns the
// file for a subject without it.
func (a *app) initRecorded(o recordedOptions, out string, subject []string, write func(subject []string) ([]byte, error)) error {
	if out == "-" {
		return usage(errors.New("--from writes data files beside the scenario file; name it, as in -o scenarios.yaml"))
	}
	if err := notThere(out); err != nil { // before a long log is read
		return err
	}
	if len(subject) == 1 && strings.Contains(subject[0], "://") {
		o.URL = subject[0]
	}
	traffic, err := recorded.Read(o.files, a.In, o.Options)
	if err != nil {
		return usage(err)
	}
	w, err := traffic.Write(strings.TrimSuffix(filepath.Base(out), filepath.Ext(out)))
	if err != nil {
		return usage(err)
	}
	switch u, wrong := url.Parse(o.URL); {
	case wrong == nil && strings.Trim(u.Path, "/") != "":
		w.Notes = append(w.Notes, "the path of the URL is not used; if all requests lie below it, add it to traffic.url")
	case len(subject) > 0:
	case w.URL == "":
		return usage(errors.New("the recording does not say where to send the traffic; add a URL, deploy/NAME, or -- and a command"))
	default:
		subject = []string{w.URL}
		w.Notes = append(w.Notes, "the load will go to "+w.URL+"; if that is production, change traffic.url")
	}
	text, err := write(subject)
	if err != nil {
		return err
	}
	if file, err := scenarios.Read(out, text, scenarios.Environment{}); err == nil && file.Job != nil {
		return usage(errors.New("a Job takes no traffic; leave out --from"))
	}
	if text = w.In(text); len(text) > input.MaxScenarioFile {
		return usage(fmt.Errorf("%s is not written: %w; give fewer calls", out, input.TooLargeError{Limit: input.MaxScenarioFile}))
	}
	files := map[string][]byte{out: text}
	for name, content := range w.Files {
		files[filepath.Join(filepath.Dir(out), name)] = content
	}
	if err := a.writeAllNew(files); err != nil {
		return err
	}
	for _, note := range w.Notes {
		a.notice(note)
	}
	if len(w.Variables) > 0 {
		a.notice("the secrets were replaced with environment variables; set these variables before a run: " + strings.Join(w.Variables, ", "))
	}
	a.notice("paths, queries and bodies may still hold personal data, or a secret under an unusual name; read the files before you commit them")
	return nil
}

// writeAllNew writes nothing if one of the files is there already.
func (a *app) writeAllNew(files map[string][]byte) error {
	paths := slices.Sorted(maps.Keys(files))
	for _, path := range paths {
		if err := notThere(path); err != nil {
			return err
		}
	}
	for _, path := range paths {
		if err := a.writeNew(path, files[path]); err != nil {
			return err
		}
	}
	return nil
}

func notThere(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return usage(fmt.Errorf("%s exists, and is never overwritten; delete it, or name another file with -o", path))
	}
	return nil
}
