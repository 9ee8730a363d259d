package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/pipeline"
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// stageOptions are the flags of init that only a pipeline has. Host is empty if init writes a scenario file.
type stageOptions struct {
	pipeline.Options
	InstallFrom string
}

// refuseClusterFlags returns an error if a flag is given that only the pipeline for a cluster takes.
func (o stageOptions) refuseClusterFlags(c session.Config) error {
	var flag string
	switch {
	case o.Kind:
		flag = "--kind"
	case len(c.Cluster.Allow) > 0:
		flag = "--allow"
	case len(o.Folders) > 0:
		flag = "--paths"
	default:
		return nil
	}
	return usage(errors.New(flag + " is for a pipeline that tests manifests; " +
		"give --ci and the manifests, without --weekly"))
}

// initAnyStage writes the pipeline for a cluster if the arguments or the scenario file name manifests or a workload,
// and else the one for a local service. build are the last arguments, which follow "--".
func (a *app) initAnyStage(ctx context.Context, o stageOptions, c session.Config, args, build []string) error {
	if c.File == "" { // init has left the values of -f among the Compose files
		_, c.File, _ = subject.ChooseDocker("", c.Docker.Files)
	}
	if !c.Release.Given() && c.Object == "" && !pipeline.HasSavedManifests(c) {
		if err := o.refuseClusterFlags(c); err != nil {
			return err
		}
		file := cmp.Or(c.File, subject.DefaultFile)
		if err := pipeline.CheckData(file); err != nil {
			return err
		}
		text, err := a.initStage(o, ci.Service{File: file, Build: shellLine(args)})
		if err != nil {
			return err
		}
		return a.writeNew(o.Output, text)
	}
	if _, err := os.Stat(o.Output); err == nil && o.Output != "-" { // before --paths changes the scenario file
		return usage(fmt.Errorf("%s already exists; to write the pipeline again, delete it", o.Output))
	}
	o.Build = shellLine(build)
	c.Version = version()
	job, err := pipeline.Plan(ctx, o.Options, c, a.notice)
	if err != nil {
		return err
	}
	write := func(i ci.Install) ([]byte, bool) { return ci.ClusterStage(o.Host, i, job.Release) }
	text, err := a.initPipeline(o.Host, o.InstallFrom, write)
	if err != nil {
		return err
	}
	if err := a.writeNew(o.Output, text); err != nil {
		return err
	}
	for _, note := range job.Notes {
		a.notice(note)
	}
	a.sayWhichJobsBlock(o.Host)
	a.notice("\nNext:\n" + job.NextSteps(o.Host))
	return nil
}
