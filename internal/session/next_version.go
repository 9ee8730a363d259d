package session

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/production/live"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/sizing/policy"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// ReadRelease returns c with the version that c.Release names, so that c.Cluster describes and copies that version.
// say gets the warnings about the manifests.
func (c Config) ReadRelease(ctx context.Context, say func(string)) (Config, error) {
	if !c.Release.Given() {
		return c, nil
	}
	namespace, err := c.Cluster.Namespace()
	if err != nil {
		return c, err
	}
	ofFile := c.workloadOfFile()
	request := release.Request{
		Object: cmp.Or(c.Object, ofFile.Object), Namespace: cmp.Or(ofFile.Namespace, namespace), Piped: c.Piped,
		FollowsManifests: ofFile.Namespace == "" && !c.Cluster.NamesNamespace(),
	}
	if c.Release.Purpose != release.ForPipeline { // a pipeline is written without its cluster
		request.Cluster = release.ClusterOf(ctx, c.Cluster.Connect)
	}
	read, err := c.Release.Read(ctx, request)
	if err != nil {
		return c, err
	}
	for _, warning := range read.Warnings {
		say("warning: " + warning)
	}
	if len(c.Release.Manifests) > 0 {
		c.Object = read.Object
	}
	if !c.Cluster.NamesNamespace() {
		c.Cluster.InNamespace = read.Namespace
	}
	c.Release = c.Release.WithChart(read.Chart)
	c.next = &read
	c.Cluster.Next = &read.NextVersion
	return c, nil
}

// ManifestsOfWorkload returns the file or folder in which ReadRelease has found the workload.
func (c Config) ManifestsOfWorkload() string { return c.next.Source }

// workloadOfFile returns the workload that the user's scenario file names. It is zero if there is no file to read.
func (c Config) workloadOfFile() scenarios.Workload {
	if c.File == "" {
		return scenarios.Workload{}
	}
	files := Files{LookupEnv: c.LookupEnv, Piped: c.Piped, Warn: func(string) {}, Lenient: true}
	file, _, _ := files.Read(c.File) // the run reports the error
	return file.Workload
}

// readRelease reads the version that is not deployed, if the user has named one.
func (s *session) readRelease(ctx context.Context) (err error) {
	switch {
	case !s.Release.Given():
		return nil
	case s.Cluster.Live:
		return fault.BadInput(errors.New("a version that is not deployed is tested in a copy; leave out --live"))
	case s.Selector != "" || s.URL != "" || s.Docker.Given():
		return fault.BadInput(errOneWorkload)
	}
	s.Config, err = s.ReadRelease(ctx, s.tell.Notice)
	return err
}

var errOneWorkload = errors.New("manifests and --set-image are for one workload in a cluster, such as deploy/web")

// besideManifests returns the path for a scenario file of this name. If the current folder is the folder of the
// manifests, the file goes into a hidden folder, because "kubectl apply -f ." would stumble over it.
func (c Config) besideManifests(name string) string {
	here, _ := os.Stat(".") // SameFile is false for nil
	for _, path := range c.Release.Manifests {
		if there, _ := os.Stat(path); os.SameFile(here, there) {
			return filepath.Join(".plimsoll.d", name)
		}
	}
	return name
}

// isNewService reports whether nothing suggests that the workload runs anywhere. Only then may apply lower its values
// without production's history, so an answer that rests on a guessed name or on a refused call does not count.
func (r *run) isNewService(ctx context.Context, w scenarios.Workload) bool {
	chart := r.next.Chart
	if !r.bed.undeployed || len(r.history.Demands) > 0 || chart.Doubt != "" {
		return false
	}
	production := r.Production()
	if w.Namespace = production.ProductionNamespace(w); w.Namespace != "" {
		return !chart.NameIsGuess && r.Cluster.Lacks(ctx, w)
	}
	namesPrometheus := production.HasPrometheus() && !r.discovery.Found
	return !chart.NameIsGuess || !namesPrometheus
}

// describeRelease returns what the result has to know of the tested version, or nil if the deployed one is tested.
func (r *run) describeRelease(ctx context.Context) *trial.Release {
	if r.next == nil {
		return nil
	}
	w := r.bed.file.Workload
	chart := r.next.Chart
	described := &trial.Release{
		Manifests: r.next.Source, Values: r.Release.Values, HelmRelease: chart.Release,
		Set: chart.Set, KubeVersion: chart.Capabilities.Version, APIVersions: chart.Capabilities.APIs,
		Namespace: r.Production().ProductionNamespace(w), Replaced: r.bed.replacedImages, Deployed: !r.bed.undeployed,
	}
	if len(r.Release.Manifests) > 1 {
		described.AllManifests = r.Release.Paths()
	}
	described.New = r.isNewService(ctx, w)
	// A Prometheus that was only found in this cluster may hold the history of a staging cluster.
	ofProduction := !r.discovery.Found || described.Namespace != ""
	described.ProductionHistory = ofProduction && slices.ContainsFunc(r.history.Demands, func(d live.Demand) bool {
		return d.Covers >= policy.EnoughPast
	})
	return described
}

// keepingToday returns the facts of production with those added that keep each of today's values from falling. A new
// service may still get a value that it lacks.
func (r *run) keepingToday(facts []trial.LiveUse) []trial.LiveUse {
	goal := r.bed.goal
	for _, l := range goal.Limits {
		if r.bed.undeployed && goal.Before.Request(l.Limit)+goal.Before.Limit(l.Limit) == 0 {
			continue
		}
		for _, kind := range []trial.LiveKind{trial.LiveUnknown, trial.LiveUnseen} {
			isSame := func(f trial.LiveUse) bool { return f.Limit == l.Limit && f.Kind == kind }
			if !slices.ContainsFunc(facts, isSame) {
				facts = append(facts, trial.LiveUse{Limit: l.Limit, Kind: kind, Source: "--raise-only"})
			}
		}
	}
	return facts
}
