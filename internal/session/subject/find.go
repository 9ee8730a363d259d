package subject

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// DefaultFile is the scenario file of a command that names no file and no workload.
const DefaultFile = "scenarios.yaml"

// ScenarioFile returns the path of the scenario file that a run reads or writes.
func (c Config) ScenarioFile() string {
	if c.Docker.Given() { // the same service in a cluster has a file of its own
		return cmp.Or(c.File, c.Docker.name()+".docker.plimsoll.yaml")
	}
	if _, name, _ := strings.Cut(c.Object, "/"); name != "" {
		return cmp.Or(c.File, c.besideManifests(name+".plimsoll.yaml"))
	}
	return cmp.Or(c.File, DefaultFile)
}

// readOrMakeFile returns a subject that has only its scenario file. If the user has named a workload that has no file
// yet, it makes one with the given rate.
func (r *Reader) readOrMakeFile(ctx context.Context, rate float64) (s Subject, err error) {
	s.Path = r.ScenarioFile()
	_, missing := os.Stat(s.Path)
	switch {
	case r.URL != "":
		s.Path = ""
		s.Text = scenarios.InitURL(r.URL)
	case r.Text != nil:
		s.Text = r.Text
	case r.NamesWorkload() && errors.Is(missing, fs.ErrNotExist) && s.Path != input.Stdin:
		if s.Text, err = r.makeFile(ctx, s.Path, rate); err != nil {
			return s, err
		}
		s.Unsaved = true
		if r.gavePaths { // nobody wants to type them again
			s.Save(r.Tell)
			s.Unsaved = false
		}
	default:
		return r.readFile(s.Path)
	}
	s.File, err = r.Files().Parse(cmp.Or(s.Path, r.URL), s.Text)
	return s, err
}

// readFile returns the subject of the scenario file at path. If the user has also named a workload, the file has to be
// for that workload.
func (r *Reader) readFile(path string) (Subject, error) {
	file, text, err := r.Files().Read(path)
	s := Subject{Path: path, File: file, Text: text}
	if err != nil || !r.NamesWorkload() {
		return s, err
	}
	if err := r.CheckScenarioFile(path, file); err != nil {
		return s, fault.BadInput(err)
	}
	used := "its traffic is used"
	if file.Job != nil {
		used = "is used"
	} else if len(r.Paths) > 0 {
		used = "is used, but --path replaces its requests for this run only"
	}
	if r.File == "" { // a file that the user has named is the user's own
		used += ". To start over, delete it"
	}
	r.Tell.Notice(path + " already exists, and " + used)
	r.updateArguments(&s)
	return s, nil
}

// CheckScenarioFile returns an error if the scenario file at path is for another workload than c names. It also checks
// the namespace of a file that was found by the workload's name, because another namespace may use the same name.
func (c Config) CheckScenarioFile(path string, file scenarios.File) error {
	if c.Docker.Given() {
		return c.Docker.belongs(path, file.Workload)
	}
	w := file.Workload
	named, err := deployed.ParseTarget("", c.Object)
	if err != nil {
		return err
	}
	if w.Kind != scenarios.Kubernetes {
		return fmt.Errorf("%s is for a workload of kind %s, and %s is in a cluster; choose another file with --file",
			path, w.Kind, c.Object)
	}
	if in, err := deployed.ParseTarget("", w.Object); err != nil || in.String() != named.String() {
		return fmt.Errorf("%s already exists, and is for %s; choose another file with --file", path, w.Object)
	}
	if c.File != "" || w.Namespace == "" {
		return nil
	}
	namespace, err := c.Cluster.Namespace()
	if err == nil && w.Namespace != namespace {
		err = fmt.Errorf("%s already exists, and is for namespace %s, not %s; choose another file with --file",
			path, w.Namespace, namespace)
	}
	return err
}

// makeFile returns the text of a new scenario file for the workload that the user has named.
func (r *Reader) makeFile(ctx context.Context, path string, rate float64) ([]byte, error) {
	c := r.Config
	if c.Docker.Given() {
		return InitDocker(ctx, c, path, rate, r.Tell.Notice)
	}
	w, g, err := c.Cluster.Describe(ctx, c.Object)
	if err != nil {
		return nil, err
	}
	c.addArguments(path, &w, &g.CI, false)
	if g.MaxDuration = c.MaxDuration; w.IsJob() {
		return scenarios.InitObject(w, g), nil
	}
	if len(c.Paths) > 0 {
		learn.UsePaths(&w, &g, c.Paths)
	}
	if w.Port == 0 {
		return nil, fault.Untestable(noPort(c.Object, c.Cluster.ContextFlags(w.Namespace), path, g.Worker))
	}
	if c.asksForPeak() {
		if rate, w.Replicas, err = r.readPeak(ctx, w); err != nil {
			return nil, err
		}
	}
	if rate > 0 {
		g.Rate = rate
		g.Assumed = without(g.Assumed, scenarios.AssumedRate)
	}
	if len(c.SLOs) > 0 {
		g.SLOs = c.SLOs
	}
	if c.Production().IsUndeployed(ctx, w) {
		if err := r.askForTraffic(ctx, &w, &g); err != nil {
			return nil, err
		}
	} else if c.learns() {
		if text, err := r.learnTraffic(ctx, path, w, g); text != nil || err != nil {
			return text, err
		}
	}
	if factor, _ := c.splitRate(); factor > 0 && !r.gavePaths && slices.Contains(g.Assumed, scenarios.AssumedRate) {
		if err := r.learner().AskForUnknownPeak(ctx, &g); err != nil {
			return nil, err
		}
	}
	g = learn.WithPublicAddress(g, r.readLoggedAddress(ctx, w, g), r.Tell)
	return scenarios.InitObject(w, g), nil
}

// noPort says what to do about an object that no request can reach.
func noPort(object, flags, path string, g scenarios.WorkerGuess) error {
	kinds := ""
	if g.Kind == "" {
		kinds = "\n     KIND is one of " + strings.Join(scenarios.WorkerKinds(), ", ")
	}
	return fault.BadInput(fmt.Errorf(`%[5]s has no port that requests could go to. If it reads a queue:
  1. plimsoll init %[1]s --worker %[3]s -o %[2]s%[4]s
  2. In that file, replace each CHANGE_ME and set the rate. It gives the copy a broker of its own
  3. Run this command again
If it serves requests, "plimsoll init %[1]s -o %[2]s" writes a file in which you can set the port`,
		object+flags, path, cmp.Or(g.Kind, "KIND"), kinds, object))
}
