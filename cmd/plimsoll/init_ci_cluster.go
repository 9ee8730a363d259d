package main

import (
	"cmp"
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
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

var errAllowNeedsClusterStage = errors.New("--allow is for a pipeline that tests in a cluster; " +
	"give --ci and the manifests, or leave it out")

var errKindNeedsClusterStage = errors.New("--kind is for a pipeline that tests manifests; " +
	"give --ci and the manifests, without --weekly")

// stageOptions are the flags of init that only a pipeline has.
type stageOptions struct {
	// Host is the value of --ci, and is empty if init writes a scenario file.
	Host        string
	InstallFrom string
	// Kind starts a kind cluster on the runner.
	Kind bool
}

// initAnyStage returns the pipeline for a cluster if the arguments name manifests or a workload, and else the one for a
// local service. build are the last arguments, which follow "--".
func (a *app) initAnyStage(ctx context.Context, o stageOptions, c session.Config, args, build []string,
) ([]byte, error) {
	if c.File == "" { // init has left the values of -f among the Compose files
		_, c.File, _ = subject.ChooseDocker("", c.Docker.Files)
	}
	if !c.Release.Given() && c.Object == "" {
		if len(c.Cluster.Allow) > 0 {
			return nil, usage(errAllowNeedsClusterStage)
		}
		if o.Kind {
			return nil, usage(errKindNeedsClusterStage)
		}
		return a.initStage(o, ci.Service{File: cmp.Or(c.File, subject.DefaultFile), Build: shellLine(args)})
	}
	if o.Kind && *c.Cluster.Kubectl.Context != "" {
		return nil, usage(errors.New("with --kind the pipeline starts a cluster of its own; leave out --context"))
	}
	r, err := a.releaseOfStage(ctx, c, o.Kind)
	if err != nil {
		return nil, err
	}
	r.Build = shellLine(build)
	write := func(i ci.Install) ([]byte, bool) { return ci.ClusterStage(o.Host, i, r) }
	text, err := a.initPipeline(o.Host, o.InstallFrom, write)
	if err == nil {
		a.sayWhatStageLacks(r)
		a.sayWhichJobsBlock(o.Host)
	}
	return text, err
}

// releaseOfStage returns what the pipeline tests. Without manifests, the pipeline finds them in the whole repository.
func (a *app) releaseOfStage(ctx context.Context, c session.Config, inKind bool) (ci.Release, error) {
	r := ci.Release{Manifests: ".", Arguments: c.Release.Manifests, Object: c.Object}
	if slices.ContainsFunc(c.Release.Manifests, input.IsPipe) {
		return r, usage(errors.New("a pipeline can't read manifests from standard input or from a pipe; " +
			"name their file or folder"))
	}
	if len(c.Release.Images) > 1 {
		return r, usage(errors.New("--ci takes one --set-image; add the others to the file yourself"))
	}
	r.OwnImage = c.Cluster.Image
	if own := image.Choose(c.Cluster.Image, version()); own.Missing == nil && !inKind {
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
	namespace, err := c.NamespaceOfTest()
	if err != nil {
		return r, err
	}
	r.SharesNothing = c.Next.SharesNothing(namespace)
	if !inKind {
		return r, nil
	}
	r.KindNamespace = namespace
	if *c.Cluster.Kubectl.Namespace == "" { // the pipeline creates only this namespace
		r.Flags += shell.Flag("-n", r.KindNamespace)
	}
	return r, usage(r.Check())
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
	if r.KindNamespace != "" {
		a.sayWhatKindLacks(r)
		return
	}
	if r.Image == "" {
		a.notice("The pipeline tests the image that the manifests name. If each pull request builds one, " +
			"add --set-image CONTAINER=REGISTRY/NAME, and after -- the command that pushes $IMAGE.")
	}
	if r.OwnImage == "" {
		a.notice("Set PLIMSOLL_IMAGE in the pipeline to Plimsoll's own image, which \"plimsoll image --push\" makes.")
	}
}

// sayWhatKindLacks tells the user how a kind cluster on the runner differs from the user's own cluster.
func (a *app) sayWhatKindLacks(r ci.Release) {
	if r.Image == "" {
		a.notice("The pipeline tests the image that the manifests name, which has to be public. " +
			"To build the image of each pull request, add --set-image CONTAINER=NAME.")
	}
	if !r.SharesNothing {
		a.notice("The cluster on the runner is empty. If the service needs a database, bring one with --with.")
	}
	a.notice("The CPU figures of a runner do not transfer to your nodes, so find CPU values in your own cluster.")
}
