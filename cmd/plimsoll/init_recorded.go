package main

import (
	"errors"
	"fmt"
	"net/url"
	"os"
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
	flags.BoolVar(&o.Writes, "writes", false,
		"with --from: include POST, PUT, PATCH and DELETE requests from HAR, OpenAPI and curl")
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

// initRecorded writes a scenario file with the traffic that o names, and its data files. write returns the file for
// the target without that traffic.
func (a *app) initRecorded(o recordedOptions, out string, target []string, write func() ([]byte, error)) error {
	if out == "-" {
		return usage(errors.New("--from writes data files beside the scenario file; name it, as in -o scenarios.yaml"))
	}
	if err := notThere(out); err != nil { // before a long log is read
		return err
	}
	if len(target) == 1 && strings.Contains(target[0], "://") {
		o.URL = target[0]
	}
	plain, err := write()
	if err != nil {
		return err
	}
	if file, err := scenarios.Read(out, plain, scenarios.Environment{}); err == nil && file.Job != nil {
		return usage(errors.New("a Job takes no traffic; leave out --from"))
	}
	traffic, err := recorded.Read(o.files, a.In, o.Options)
	if err != nil {
		return usage(err)
	}
	var w recorded.Written
	saved, err := recorded.Save(out, func(prefix string) (_ []byte, _ map[string][]byte, err error) {
		if w, err = traffic.Write(prefix); err != nil {
			return nil, nil, usage(err)
		}
		text := w.In(plain)
		if len(text) > input.MaxScenarioFile {
			tooLarge := input.TooLargeError{Limit: input.MaxScenarioFile}
			return nil, nil, usage(fmt.Errorf("%s is not written: %w; give fewer calls", out, tooLarge))
		}
		return text, w.Files, nil
	})
	if err != nil {
		return err
	}
	for _, note := range w.Notes {
		a.notice(note)
	}
	if u, err := url.Parse(o.URL); err == nil && strings.Trim(u.Path, "/") != "" {
		a.notice("the path of the URL is not used; if all requests lie below it, add it to traffic.url")
	}
	if len(w.Variables) > 0 {
		a.notice("the secrets were replaced with environment variables; set these variables before a run: " + strings.Join(w.Variables, ", "))
	}
	if saved.Note != "" {
		a.notice(saved.Note)
	}
	return nil
}

func notThere(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return usage(fmt.Errorf("%s exists, and is never overwritten; delete it, or name another file with -o", path))
	}
	return nil
}
