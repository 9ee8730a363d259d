package subject

import (
	"cmp"
	"context"
	"errors"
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
	with := c.withOfFile()
	if !c.Release.Given() && len(with) == 0 {
		return c, nil
	}
	namespace, err := c.Cluster.Namespace()
	if err != nil {
		return c, err
	}
	ofFile := c.workloadOfFile()
	request := release.Request{
		Object: cmp.Or(c.Object, ofFile.Object), Namespace: cmp.Or(ofFile.Namespace, namespace), Piped: c.Piped,
		Folder:           filepath.Dir(c.ScenarioFile()),
		FollowsManifests: ofFile.Namespace == "" && !c.Cluster.NamesNamespace(),
		With:             c.withoutFlagged(with),
	}
	if c.Release.Purpose != release.ForPipeline { // a pipeline is written without its cluster
		request.Cluster = release.ClusterOf(ctx, c.Cluster.Connect)
	}
	read, err := c.Release.Read(ctx, request)
	if err != nil {
		return c, err
	}
	if len(c.Release.Manifests) > 0 {
		c.Object = read.Object
	}
	if len(with) == 0 && len(c.withOfFile()) > 0 { // only the workload's name has led to its scenario file
		return c.ReadRelease(ctx, say)
	}
	for _, warning := range read.Warnings {
		say("warning: " + warning)
	}
	if !c.Cluster.NamesNamespace() {
		c.Cluster.InNamespace = read.Namespace
	}
	c.Release = c.Release.WithChart(read.Chart)
	c.Next = &read
	c.Cluster.Next = &read.NextVersion
	return c, nil
}

// NamespaceOfTest returns the namespace in which a later run of this release will test. No cluster is asked.
func (c Config) NamespaceOfTest() (string, error) {
	c.File = c.ScenarioFile()
	namespace, err := c.Cluster.Namespace()
	return cmp.Or(c.workloadOfFile().Namespace, namespace), err
}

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
func (r *Reader) readRelease(ctx context.Context) (err error) {
	switch {
	case !r.Release.Given() && len(r.withOfFile()) == 0:
		return nil
	case r.Cluster.Live:
		return fault.BadInput(errors.New("manifests, --set-image and --with need a copy; leave out --live"))
	case r.Selector != "" || r.URL != "" || r.Docker.Given():
		return fault.BadInput(errOneWorkload)
	}
	r.Config, err = r.ReadRelease(ctx, r.Tell.Notice)
	return err
}

var errOneWorkload = errors.New(
	"manifests, --set-image and --with are for one workload in a cluster, such as deploy/web")

// besideManifests returns the path for a scenario file of this name. If the current folder is the folder of the
// manifests, the file goes into a hidden folder, because "kubectl apply -f ." would stumble over it.
func (c Config) besideManifests(name string) string {
	if slices.ContainsFunc(c.Release.Manifests, func(path string) bool { return isSameFile(".", path) }) {
		return filepath.Join(".plimsoll.d", name)
	}
	return name
}

// isNewService reports whether nothing suggests that the undeployed workload w runs anywhere. Only then may apply lower
// its values without production's history, so an answer that rests on a guessed name or on a refused call does not
// count.
func (c Config) isNewService(ctx context.Context, w scenarios.Workload, history live.History) bool {
	chart := c.Next.Chart
	if len(history.Demands) > 0 || chart.Doubt != "" {
		return false
	}
	production := c.Production()
	if w.Namespace = production.ProductionNamespace(w); w.Namespace != "" {
		return !chart.NameIsGuess && c.Cluster.Lacks(ctx, w)
	}
	namesPrometheus := production.HasPrometheus() && !c.Discovery.Found
	return !chart.NameIsGuess || !namesPrometheus
}

// DescribeRelease returns what the result has to know of the tested version of w. found has what the cluster has
// shown of that version, and history is the usage of w in production.
func (c Config) DescribeRelease(ctx context.Context, w scenarios.Workload, found trial.Release, history live.History,
) *trial.Release {
	chart := c.Next.Chart
	found.Manifests = c.Next.Source
	found.Values = c.Release.Values
	found.HelmRelease = chart.Release
	found.Set = chart.Set
	found.KubeVersion = chart.Capabilities.Version
	found.APIVersions = chart.Capabilities.APIs
	found.Namespace = c.Production().ProductionNamespace(w)
	if len(c.Release.Manifests) > 1 {
		found.AllManifests = c.Release.Paths()
	}
	found.New = !found.Deployed && c.isNewService(ctx, w, history)
	// A Prometheus that was only found in this cluster may hold the history of a staging cluster.
	ofProduction := !c.Discovery.Found || found.Namespace != ""
	found.ProductionHistory = ofProduction && slices.ContainsFunc(history.Demands, func(d live.Demand) bool {
		return d.Covers >= policy.EnoughPast
	})
	return &found
}

// DropGuessedLatency removes the SLO on response times that nobody gave. A release must not be stopped
// because its pages take longer than Plimsoll's default.
func (s *Subject) DropGuessedLatency() {
	if file := &s.File; file.AutoSLOs {
		file.SLOs = slices.DeleteFunc(slices.Clone(file.SLOs), func(s scenarios.SLO) bool { return s.Quantile > 0 })
	}
}
