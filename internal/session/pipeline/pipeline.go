// Package pipeline has the rules of the job that tests each pull request. Write plans the job for "init --ci", and
// refuses one that could never pass. Job then takes every decision within that pipeline.
package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/kubernetes/image"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/session/subject"
)

// planner has what is known of the job so far.
type planner struct {
	Options
	subject.Config
	job ci.Pipeline
	// scenario is zero if there is no scenario file yet.
	scenario scenario
	// otherFlags are the saved flags that init itself does not have.
	otherFlags shell.Options
}

// planRelease plans the job that repeats the user's test of a release, whose arguments the scenario file has. Without
// manifests, the job finds them in the whole repository. say gets the warnings about the manifests.
func (p *planner) planRelease(ctx context.Context, say func(string)) error {
	if err := p.takeSavedArguments(); err != nil {
		return fault.BadInput(err)
	}
	if err := p.readRelease(ctx, say); err != nil {
		return err
	}
	if err := p.describe(); err != nil {
		return fault.BadInput(err)
	}
	return fault.BadInput(p.refusal())
}

// readRelease reads the manifests, so that a mistake shows now, and not in the first pull request.
func (p *planner) readRelease(ctx context.Context, say func(string)) (err error) {
	named := p.Release.Manifests
	object := p.Object
	switch {
	case slices.ContainsFunc(p.Release.Manifests, input.IsPipe):
		err = errors.New("a pipeline can't read manifests from standard input or from a pipe; " +
			"name their file or folder")
	case len(p.Release.Images) > 1:
		err = errors.New("--ci takes one --set-image, for the image that the job builds")
	case len(p.Release.Manifests) == 0 && p.Object == "":
		err = errors.New("--set-image needs the manifests, or a workload such as deploy/web")
	case p.Kind && *p.Cluster.Kubectl.Context != "":
		err = errors.New("with --kind the pipeline starts a cluster of its own; leave out --context")
	}
	if err := errors.Join(err, allow.InCluster.Validate(p.Cluster.Allow)); err != nil {
		return fault.BadInput(err)
	}
	if len(p.Release.Manifests) == 0 {
		p.Release.Manifests = []string{"."}
	}
	p.Release.Purpose = release.ForPipeline
	switch p.Config, err = p.ReadRelease(ctx, say); {
	case err != nil && len(named) == 0:
		return fmt.Errorf("the pipeline needs the workload's manifests, so name their file or folder: %w", err)
	case err != nil:
		return err
	case len(named) == 0:
		named = []string{p.Next.Source}
	}
	p.job.Arguments = release.Config{Manifests: named}.Arguments()
	if object != "" {
		p.job.Arguments += " " + shell.Word(object)
	}
	return nil
}

// describe fills in the job from the release and the scenario file.
func (p *planner) describe() (err error) {
	job := &p.job
	job.Mode = ci.Cluster
	job.File = p.ScenarioFile()
	job.Build = shellLine(p.Build)
	job.Inputs = p.inputs()
	if p.scenario, err = readScenario(job.File); err != nil {
		return err
	}
	for _, flag := range p.Release.Images {
		job.Container, job.Image, _ = strings.Cut(flag, "=")
	}
	namespace := *p.Cluster.Kubectl.Namespace
	ownImage := p.Cluster.Image
	if p.Kind {
		if namespace, err = p.NamespaceOfTest(); err != nil {
			return err
		}
		job.Mode = ci.Kind
		job.Namespace = namespace
	} else if own := image.Choose(ownImage, p.Version); own.Missing == nil {
		ownImage = own.Name
	}
	flags := append(p.Release.Options().Without("set-image"), p.otherFlags...).With("namespace", namespace)
	flags = flags.With("context", *p.Cluster.Kubectl.Context).With("image", ownImage)
	job.Arguments += flags.With("allow", strings.Join(p.Cluster.Allow, ",")).String()
	job.Secrets, err = p.secrets(flags)
	return err
}

// sharingNote returns the note that says which hosts the job may share.
func (p *planner) sharingNote() string {
	accepted := allow.NewList(p.scenario.Workload.Hosts, p.Cluster.Allow)
	switch {
	case accepted.All:
		return "WARNING: with --allow shared, each pull request may reach any host, and migrate any database there."
	case !accepted.IsEmpty():
		return "Each pull request may use these hosts, and migrate a database there: " +
			strings.Join(accepted.Hosts, ", ") + ". The job reads workload.hosts from the target branch."
	case slices.Contains(p.Cluster.Allow, allow.Unfenced):
		return "The job accepts no host. With --allow unfenced, it also runs if the fence is not proven."
	}
	return "The job accepts no host, so each pull request runs behind the fence. If the service needs a " +
		"database, bring one with --with, or accept its host in workload.hosts of " + p.job.File + "."
}

// sayNotes says what the job for a release may do, and what it lacks.
func (p *planner) sayNotes(say func(string)) {
	job := p.job
	note := func(is bool, text string) {
		if is {
			say(text)
		}
	}
	note(!p.scenario.exists, fmt.Sprintf("The pipeline needs the traffic in %s. This writes that file:\n"+
		"  plimsoll check%s --path / --rate 20/s", job.File, job.Arguments))
	note(p.scenario.exists, fmt.Sprintf("The job runs: plimsoll check%s --file %s", job.Arguments, shell.Word(job.File)))
	say(p.sharingNote())
	note(len(p.Folders) > 0, "The key ci.paths of "+job.File+" now has the service's folders.")
	note(!p.Kind && image.Choose(p.Cluster.Image, p.Version).Missing != nil, "The test needs Plimsoll's own image. "+
		`Unless the cluster is kind, run "plimsoll image --push REGISTRY/NAME", and then this command again.`)
	note(job.Image == "", "The job tests the image that the manifests name, and none of a pull request's code. "+
		"To build each pull request, add --set-image CONTAINER=NAME, and after -- the command that builds $IMAGE.")
	note(job.Image != "" && job.Build == "" && !p.Kind, "The job builds nothing, so another job has to push "+
		job.Image+" with the commit as its tag first. Or write the command that pushes $IMAGE after --.")
	note(p.Kind && len(job.Secrets) > 0, "Forks and Dependabot get no secrets, so the job is red for them.")
	note(p.Kind, "The CPU figures of a runner do not transfer to your nodes, so find CPU values in your own cluster.")
}
