package main

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/reports"
)

// sessionOptions are the flags of every command that runs trials.
type sessionOptions struct {
	cluster clusterOptions
	servers livepage.Servers
	outputs outputs
	// headers are parsed late, because the error of a flag would print its value.
	headers []string
	// folder is the argument that names a folder of scenario files. It may be empty.
	folder string
}

// register binds the flags that say what to test to c.
func (o *sessionOptions) register(command *cobra.Command, c *session.Config, formats []string) {
	f := command.Flags()
	registerFiles(f, c, "the scenario `file` (default scenarios.yaml, or NAME.plimsoll.yaml for deploy/NAME), or a Compose file; can be repeated for Compose files")
	f.StringArrayVar(&c.Paths, "path", nil, "URL `path` to request; can be repeated "+
		"(default: from the scenario file, the live Pods or the readiness probe, or /)")
	f.StringVar(&c.Rate, "rate", "", "peak request `rate` over all replicas, such as 200/s; overrides the scenario file. "+
		"--rate production reads the peak from Prometheus, and --rate 5x is five times production's peak")
	f.StringArrayVar(&c.SLOs, "slo", nil, "an `SLO` such as \"p99 < 200ms\"; replaces the file's top-level SLOs; can be repeated")
	f.BoolVar(&o.servers.Serve, "serve", false, "serve a live HTML report on localhost, and print its address")
	registerListen(f, &o.servers)
	o.outputs.register(f, formats)
	o.cluster.register(f, c)
}

func (o *sessionOptions) registerHeaders(f *pflag.FlagSet) {
	f.StringArrayVar(&o.headers, "header-from", nil, "send a secret `header`: Authorization=env:VARIABLE, or "+
		`"Authorization=Bearer secret:NAME/KEY". Among several workloads, begin with one's name and /. Can be repeated`)
}

func registerMaxDuration(f *pflag.FlagSet, c *session.Config) {
	f.DurationVar(&c.MaxDuration, "max-duration", 0, "how long one run of a Job may take (default: 1.5 times its duration at the highest allowed limits)")
}

func registerListen(f *pflag.FlagSet, s *livepage.Servers) {
	f.StringVar(&s.Metrics, "listen", "", "serve the load test's Prometheus metrics at /metrics on this `address`, such as :9464")
}

// complete adds to c what the flags without a field in it say, and checks the URL.
func (o *sessionOptions) complete(c *session.Config) error {
	chooseSearchForPrometheus(c)
	c.Paths = slices.DeleteFunc(c.Paths, func(path string) bool { return path == "" }) // an unset variable
	for _, flag := range o.headers {
		h, err := subject.ParseHeaderSource(flag)
		if err != nil {
			return usage(err)
		}
		c.Headers = append(c.Headers, h)
	}
	if err := cmp.Or(o.outputs.validate(), o.cluster.complete(&c.Cluster)); err != nil || c.URL == "" {
		return err
	}
	if _, err := parseTarget(c.URL); err != nil {
		return usage(err)
	}
	return nil
}

// runSession completes c, calls run with the terminal and the browser as listeners, and delivers the result, even after an error.
func (a *app) runSession(o *sessionOptions, c *session.Config, run func(event.Listener) (*session.Result, error)) error {
	c.Reports, c.Version, c.LookupEnv, c.Stdin = a.reports(), version(), a.lookupEnv, a.In
	c.Prompt = a.prompt
	c.Typed = a.typed
	view := a.newView(&o.servers)
	c.OnReply = view.replies()
	result, err := run(event.All(o.servers.Listen, view.listen))
	view.end()
	if result == nil {
		o.servers.Close(nil)
		if next := (reports.Saved{Typed: a.typed.Again()}).NextText(subject.LackOf(err)); next != "" {
			err = fault.WithRemedy(err, fault.Remedy{Text: "\n" + next})
		}
		if unwritten := o.outputs.commentOnError(err); unwritten != nil {
			return errors.Join(err, unwritten)
		}
		return err
	}
	a.runDir, result.Report.Saved.Cluster = result.Folder, c.Cluster.ContextFlags("")+a.typed.Only("as", "as-group").String()
	result.Report.Saved.Typed = a.typed.Again()
	result.Report.Saved.Resume = a.resumeLine
	o.outputs.Annotate = result.File
	err = errors.Join(judged(result.Judgement), err, a.deliver(result.Report, o.outputs, c.Reports.Save))
	page, _ := os.ReadFile(filepath.Join(result.Folder, reportdir.PageName)) // deliver has said why there is none
	o.servers.Close(page)
	return err
}

func (a *app) reports() reportdir.Dir { return reportdir.Dir(a.settings.ReportDir) }
