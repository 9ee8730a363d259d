package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/display/livepage"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/remote"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

type loadOptions struct {
	File, Scenario, Output, HDRLog string
	Quick                          quickHit
	Connections, Streams           int
	Closed                         bool
	SLOs                           []string
	// On are hosts that send the load together; none: this one does.
	On      []string
	servers livepage.Servers
}

func (a *app) loadCommand() *cobra.Command {
	var o loadOptions
	c := &cobra.Command{
		Use:   "load [FILE] [URL]",
		Short: "Send load to a URL and judge the response times",
		Long: `Sends requests (HTTP or gRPC calls) to a URL at a planned rate, however slow the
replies are, and prints response times, what happened to every request, and whether
the load itself went as planned. Response times count from the planned instant
of a request, so a server that stalls can't hide it. No limit is changed.

Exits 1 if an SLO is missed, and 3 if the load did not go as planned.`,
		Example: `  plimsoll load http://127.0.0.1:8080/
  plimsoll load --rate 500 --duration 30s --slo 'p99 < 50ms' http://127.0.0.1:8080/
  plimsoll load -H 'Authorization: Bearer TOKEN' -d '{"user": "u{{.hit}}"}' http://127.0.0.1:8080/users
  plimsoll load scenarios.yaml --scenario ramp http://127.0.0.1:8080
  plimsoll load --closed --connections 32 --duration 10s http://127.0.0.1:8080/`,
		Args: cobra.MaximumNArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			args, err := takeFile(args, &o.File)
			if err != nil {
				return err
			}
			if given := o.Quick.given(c.Flags()); o.File != "" && given != "" {
				return usage(fmt.Errorf("--%s is for a load without a file; write it into %s", given, o.File))
			}
			return a.load(c.Context(), o, args)
		},
	}
	f := c.Flags()
	f.StringVarP(&o.File, "file", "f", "", "scenario `file` with traffic, load shapes and SLOs")
	f.StringVar(&o.Scenario, "scenario", "", "`name` of a scenario in the file (default: the first)")
	o.Quick.register(f)
	f.BoolVar(&o.Closed, "closed", false, "closed loop: each connection sends its next request as soon as the last has ended")
	f.IntVar(&o.Connections, "connections", 0, "number of connections to spread the requests over (default: as many as needed)")
	f.IntVar(&o.Streams, "streams", 1, "with --closed over http/2 or grpc: requests in flight on each connection")
	f.StringArrayVar(&o.SLOs, "slo", nil, "an `SLO` such as \"p99 < 200ms\", in addition to the scenario file's SLOs; can be repeated")
	f.StringVarP(&o.Output, "output", "o", "", "write the result as JSON to this `file`; - is standard output, instead of the summary")
	f.StringSliceVar(&o.On, "on", nil, "`hosts` that send the load together, by ssh; this version of plimsoll has to be in their PATH")
	registerListen(f, &o.servers)
	f.StringVar(&o.HDRLog, "hdr-log", "", "write the response times to this `file` as an HdrHistogram log, for other tools")
	return c
}

func (a *app) load(ctx context.Context, o loadOptions, args []string) error {
	plan, slos, err := a.loadPlan(o, args)
	if err != nil {
		return usage(err)
	}
	view := a.newView(&o.servers)
	tell := event.All(o.servers.Listen, view.listen)
	defer view.end()
	defer o.servers.Close(nil)
	if err := tell(event.Began{Command: "load", Report: reports.Run{File: scenarios.File{Workload: scenarios.Workload{Name: plan.Traffic.URL}},
		Goal: trial.Goal{SLOs: map[string][]scenarios.SLO{plan.Scenario.Name: slos}}}}); err != nil {
		return err
	}
	plan.OnReply = view.replies()
	plan.OnSecond = func(s loadgen.Second) {
		tell.Progress(runner.Progress{Step: trial.Step{Scenario: plan.Scenario.Name}, Phase: runner.Loading, Planned: plan.Scenario.Duration(), Second: new(runner.SecondOf(s))})
	}
	result, err := o.send(ctx, plan)
	view.end()
	if err != nil {
		return err
	}
	load := *runner.LoadOf(result, slos)
	if advice := trial.LoadAdvice(load); advice != "" {
		result.Notes = append(result.Notes, advice)
	}
	margins, rest := trial.LoadMargins(slos, load)
	if err := errors.Join(a.writeLoad(o.Output, result, margins, rest), writeHDRLog(o.HDRLog, result)); err != nil {
		return err
	}
	return judged(judgeLoad(ctx, result, margins))
}

func (o loadOptions) send(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	if len(o.On) == 0 {
		return loadgen.Run(ctx, plan)
	}
	all := lists.Map(o.On, func(host string) loadgen.Generator { return remote.Host{Name: host, Version: version()}.Run })
	return loadgen.RunTogether(ctx, plan, all, remote.BeginAhead)
}

// loadPlan also returns the SLOs that the load is judged on.
func (a *app) loadPlan(o loadOptions, args []string) (loadgen.Plan, []scenarios.SLO, error) {
	file, err := a.loadFile(o, args)
	if err != nil {
		return loadgen.Plan{}, nil, err
	}
	scenario, err := pick(trial.NewGoal(file).Fitted(nil).Scenarios, o.Scenario)
	if err != nil {
		return loadgen.Plan{}, nil, err
	}
	slos := append(append([]scenarios.SLO{}, file.SLOs...), scenario.SLOs...)
	for _, line := range o.SLOs {
		slo, err := scenarios.ParseSLO(line)
		if err == nil {
			slo, err = file.Traffic.Resolve(slo)
		}
		if err != nil {
			return loadgen.Plan{}, nil, fmt.Errorf("--slo: %w", err)
		}
		slos = append(slos, slo)
	}
	plan := loadgen.Plan{
		Traffic: file.Traffic, Scenario: scenario, TightestSLO: scenarios.TightestSLO(slos),
		Closed: o.Closed, Connections: o.Connections, Streams: o.Streams, Grace: file.Traffic.Timeout + time.Second,
	}
	switch {
	case o.Closed && o.Connections < 1:
		return plan, nil, errors.New("--closed needs --connections, 1 or more")
	case o.Streams < 1 || o.Streams > 1000:
		return plan, nil, fmt.Errorf("--streams: %d given; allowed: 1 to 1000", o.Streams)
	case o.Streams > 1 && (!o.Closed || plan.Traffic.Protocol == scenarios.HTTP1):
		return plan, nil, errors.New("--streams needs --closed, and the protocol http/2 or grpc")
	case !o.Closed && o.Connections > 0:
		plan.Traffic.Connections = o.Connections
	}
	return plan, slos, nil
}

// loadFile is the scenario file, or one made from the flags. A URL as an argument replaces the file's.
func (a *app) loadFile(o loadOptions, args []string) (scenarios.File, error) {
	file := scenarios.File{}
	switch {
	case o.File != "":
		var err error
		if file, _, err = a.readFile(o.File); err != nil {
			return file, err
		}
	case len(args) == 0:
		return file, errors.New("load: give a URL or a scenario file")
	default:
		o.Quick.stdin = a.In
		o.Quick.warn = a.notice
		return o.Quick.file(args[0])
	}
	if len(args) == 1 {
		u, err := parseTarget(args[0])
		if err != nil {
			return file, err
		}
		if u.RawQuery != "" {
			return file, fmt.Errorf("load: %s has a query string; write it into the paths in %s instead", args[0], o.File)
		}
		file.Traffic.URL = u.Scheme + "://" + u.Host + strings.TrimRight(u.EscapedPath(), "/")
	}
	if file.Traffic.Queue != nil {
		return file, fmt.Errorf("load: %s is for a worker; \"plimsoll check\" starts it with its test queue", o.File)
	}
	if file.Traffic.URL == "" {
		return file, fmt.Errorf("load: %s names no URL to send to; give one as an argument", o.File)
	}
	return file, nil
}

func pick(all []scenarios.Scenario, name string) (scenarios.Scenario, error) {
	var names []string
	for _, s := range all {
		if s.Name == name || name == "" {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return scenarios.Scenario{}, fmt.Errorf("--scenario: %q given; allowed: %s", name, strings.Join(names, ", "))
}

// loadReport is the JSON of a load run.
type loadReport struct {
	loadgen.Result
	// Margins are of the SLOs that hits can answer; Unjudged are the others, as written.
	Margins  []trial.Margin `json:"margins"`
	Unjudged []string       `json:"unjudged_slos,omitempty"`
}

// writeLoad prints the summary even if the JSON can't be written.
func (a *app) writeLoad(output string, r loadgen.Result, margins []trial.Margin, rest []scenarios.SLO) error {
	report := loadReport{Result: r, Margins: margins}
	for _, slo := range rest {
		report.Unjudged = append(report.Unjudged, slo.Text)
	}
	var written error
	if output != "" {
		text, err := json.MarshalIndent(report, "", "  ")
		if err != nil {
			return fmt.Errorf("encode the result: %w", err)
		}
		text = append(text, '\n')
		if output == "-" {
			_, err = a.Out.Write(text)
			return err
		}
		if err := savefile.Replace(output, text); err != nil {
			written = fmt.Errorf("write the result: %w", err)
		}
	}
	return errors.Join(written, loadgen.WriteText(a.Out, r), reports.Margins(a.Out, margins, report.Unjudged))
}

// writeHDRLog writes nothing if file is empty.
func writeHDRLog(file string, r loadgen.Result) error {
	if file == "" {
		return nil
	}
	var log bytes.Buffer
	err := loadgen.WriteHDRLog(&log, r)
	if err == nil {
		err = savefile.Replace(file, log.Bytes())
	}
	if err != nil {
		return fmt.Errorf("--hdr-log: %w", err)
	}
	return nil
}

// judgeLoad: an invalid or interrupted load says nothing about SLOs.
func judgeLoad(ctx context.Context, r loadgen.Result, margins []trial.Margin) trial.Judgement {
	switch {
	case ctx.Err() != nil || len(r.Invalid) > 0:
		return trial.Inconclusive
	case slices.ContainsFunc(margins, func(m trial.Margin) bool { return m.Met != nil && !*m.Met }):
		return trial.Fail
	case r.TooLittle != "" || slices.ContainsFunc(margins, func(m trial.Margin) bool { return m.Met == nil }):
		return trial.Inconclusive
	}
	return trial.Pass
}
