package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/release"
)

var errAllowNeedsClusterStage = errors.New("--allow is for a pipeline that tests in a cluster; " +
	"give --ci and the manifests, or leave it out")

// initAnyStage returns the pipeline for a cluster if the arguments name manifests or a workload, and else the one for a
// local service. build are the last arguments, which follow "--".
func (a *app) initAnyStage(ctx context.Context, host, from string, c session.Config, args, build []string,
) ([]byte, error) {
	if !c.Release.Given() && c.Object == "" {
		if len(c.Cluster.Allow) > 0 {
			return nil, usage(errAllowNeedsClusterStage)
		}
		return a.initStage(host, from, args)
	}
	r, err := a.releaseOfStage(ctx, c)
	if err != nil {
		return nil, err
	}
	r.Build = shellLine(build)
	text, err := a.initPipeline(host, from, func(i ci.Install) ([]byte, bool) { return ci.ClusterStage(host, i, r) })
	if err == nil {
		a.sayWhatStageLacks(r)
	}
	return text, err
}

// releaseOfStage returns what the pipeline tests. Without manifests, the pipeline finds them in the whole repository.
func (a *app) releaseOfStage(ctx context.Context, c session.Config) (ci.Release, error) {
	r := ci.Release{Manifests: ".", Arguments: c.Release.Manifests, Object: c.Object}
	if slices.ContainsFunc(c.Release.Manifests, input.IsPipe) {
		return r, usage(errors.New("a pipeline can't read manifests from standard input or from a pipe; " +
			"name their file or folder"))
	}
	if len(c.Release.Images) > 1 {
		return r, usage(errors.New("--ci takes one --set-image; add the others to the file yourself"))
	}
	if own := image.Choose(c.Cluster.Image, version()); own.Missing == nil {
		r.OwnImage = own.Name
	}
	for _, flag := range c.Release.Images {
		r.Container, r.Image, _ = strings.Cut(flag, "=")
	}
	r.Flags = flagsOfStage(c)
	if err := errors.Join(r.Check(), c.Cluster.ValidateAllow()); err != nil {
		return r, usage(err)
	}
	if len(c.Release.Manifests) == 0 && c.Object == "" {
		return r, usage(errors.New("--set-image needs the manifests, or a workload such as deploy/web"))
	}
	if len(c.Release.Manifests) == 0 {
		c.Release.Manifests = []string{r.Manifests}
	}
	c.Release.Purpose = release.ForPipeline
	c, err := c.ReadRelease(ctx, a.notice) // a mistake shows now, and not in the first pull request
	if err != nil && len(r.Arguments) > 0 {
		return r, err
	}
	if err != nil {
		return r, fmt.Errorf("the pipeline needs the workload's manifests, so name their file or folder: %w", err)
	}
	r.Manifests = c.Next.Source
	r.File = c.ScenarioFile()
	r.Flags = flagsOfStage(c) // only the rendered chart shows all secret values of --set
	return r, nil
}

// flagsOfStage returns the flags of the chart and of the cluster, which the pipeline repeats.
func flagsOfStage(c session.Config) string {
	helm := c.Release
	helm.Manifests = nil
	helm.Images = nil
	return helm.Arguments() + shell.Flag("-n", *c.Cluster.Kubectl.Namespace) +
		shell.Flag("--context", *c.Cluster.Kubectl.Context) + shell.Flag("--allow", strings.Join(c.Cluster.Allow, ","))
}

// sayWhatStageLacks tells the user what to do before the pipeline can pass.
func (a *app) sayWhatStageLacks(r ci.Release) {
	if _, err := os.Stat(r.File); err != nil {
		a.notice(fmt.Sprintf("The pipeline needs the traffic in %s. This writes that file, which you then commit:\n"+
			"  plimsoll check %s%s --path / --rate 20/s", r.File, r.Words(), r.Flags))
	}
	if r.Image == "" {
		a.notice("The pipeline tests the image that the manifests name. If each pull request builds one, " +
			"add --set-image CONTAINER=REGISTRY/NAME, and after -- the command that pushes $IMAGE.")
	}
	if r.OwnImage == "" {
		a.notice("Set PLIMSOLL_IMAGE in the pipeline to Plimsoll's own image, which \"plimsoll image --push\" makes.")
	}
}
