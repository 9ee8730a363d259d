// Package pipeline decides what the job of "init --ci" tests in a cluster. The job repeats the test that the user ran,
// whose arguments the scenario file has. A job that can never pass, or never tests a change, is refused.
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

// Options are the flags of init that only a pipeline has.
type Options struct {
	// Host is the value of --ci, and Output is the file that gets the pipeline.
	Host, Output string
	// Build is the shell command that builds the image. It may be empty.
	Build string
	// Kind starts a kind cluster on the runner.
	Kind bool
	// Folders, if there are any, are saved as the key ci.paths of the scenario file.
	Folders []string
}

// Job is what a pipeline tests.
type Job struct {
	ci.Release
	// Notes say what the user has to know about the job.
	Notes []string
}

// planner has what is known of the job so far.
type planner struct {
	Options
	subject.Config
	job Job
	// scenario is zero if there is no scenario file yet.
	scenario scenario
	// otherFlags are the saved flags that init itself does not have. otherFiles are the paths among their values, and
	// otherSecrets are the variables among them.
	otherFlags               string
	otherFiles, otherSecrets []string
}

// Plan returns the job for the release that c names, together with the arguments in its scenario file. Without
// manifests, the job finds them in the whole repository. say gets the warnings about the manifests.
func Plan(ctx context.Context, o Options, c subject.Config, say func(string)) (Job, error) {
	p := &planner{Options: o, Config: c}
	if err := p.takeSavedArguments(); err != nil {
		return Job{}, fault.BadInput(err)
	}
	if err := p.readRelease(ctx, say); err != nil {
		return Job{}, err
	}
	if err := p.describe(); err != nil {
		return Job{}, fault.BadInput(err)
	}
	if err := p.refusal(); err != nil {
		return Job{}, fault.BadInput(err)
	}
	p.addNotes()
	if len(o.Folders) > 0 {
		files := subject.Files{Warn: func(string) {}, Lenient: true}
		p.job.Notes = append(p.job.Notes, "The key ci.paths of "+p.job.File+" now has the service's folders.")
		return p.job, files.SavePaths(p.job.File, o.Folders)
	}
	return p.job, nil
}

// readRelease reads the manifests, so that a mistake shows now, and not in the first pull request.
func (p *planner) readRelease(ctx context.Context, say func(string)) (err error) {
	p.job.Arguments = p.Release.Manifests
	p.job.Object = p.Object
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
	if p.Config, err = p.ReadRelease(ctx, say); err != nil && len(p.job.Arguments) == 0 {
		return fmt.Errorf("the pipeline needs the workload's manifests, so name their file or folder: %w", err)
	}
	return err
}

// describe fills in the job from the release and the scenario file.
func (p *planner) describe() (err error) {
	job := &p.job
	job.Manifests = p.Next.Source
	job.File = p.ScenarioFile()
	job.Build = p.Options.Build
	if p.scenario, err = readScenario(job.File); err != nil {
		return err
	}
	for _, flag := range p.Release.Images {
		job.Container, job.Image, _ = strings.Cut(flag, "=")
	}
	job.OwnImage = p.Cluster.Image
	if own := image.Choose(p.Cluster.Image, p.Version); own.Missing == nil && !p.Kind {
		job.OwnImage = own.Name
	}
	namespace := *p.Cluster.Kubectl.Namespace
	if p.Kind {
		if namespace, err = p.NamespaceOfTest(); err != nil {
			return err
		}
		job.KindNamespace = namespace
	}
	chart := p.Release
	chart.Manifests = nil
	chart.Images = nil
	job.Flags = chart.Arguments() + p.otherFlags + shell.Flag("-n", namespace) +
		shell.Flag("--context", *p.Cluster.Kubectl.Context) + shell.Flag("--allow", strings.Join(p.Cluster.Allow, ","))
	job.Inputs = p.inputs()
	if job.Secrets, err = p.secrets(); err != nil {
		return err
	}
	return job.Check()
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

// addNotes says what the job may do, and what it lacks.
func (p *planner) addNotes() {
	job := &p.job
	note := func(is bool, text string) {
		if is {
			job.Notes = append(job.Notes, text)
		}
	}
	arguments := job.Words() + job.Flags
	note(!p.scenario.exists, fmt.Sprintf("The pipeline needs the traffic in %s. This writes that file:\n"+
		"  plimsoll check %s --path / --rate 20/s", job.File, arguments))
	note(p.scenario.exists, fmt.Sprintf("The job runs: plimsoll check %s --file %s", arguments, shell.Word(job.File)))
	job.Notes = append(job.Notes, p.sharingNote())
	note(job.Image == "", "The job tests the image that the manifests name, and none of a pull request's code. "+
		"To build each pull request, add --set-image CONTAINER=NAME, and after -- the command that builds $IMAGE.")
	note(job.Image != "" && job.Build == "" && !p.Kind, "The job builds nothing, so another job has to push "+
		job.Image+" with the commit as its tag first. Or write the command that pushes $IMAGE after --.")
	note(p.Kind && len(job.Secrets) > 0, "Forks get no secrets, so the job is red for them.")
	note(p.Kind, "The CPU figures of a runner do not transfer to your nodes, so find CPU values in your own cluster.")
}
