package subject

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// parseLoadFlags checks the flags that describe the load, and returns the rate and the SLOs among them. The rate is 0
// unless the user has given a number.
func (c Config) parseLoadFlags() (rate float64, slos []scenarios.SLO, err error) {
	for _, path := range c.Paths {
		if !strings.HasPrefix(path, "/") {
			return 0, nil, fmt.Errorf("--path: %q given; write it like /orders?page=2", path)
		}
	}
	if c.Learn && ((c.Object == "" && len(c.Release.Manifests) == 0) || len(c.Paths) > 0 || c.Cluster.Live) {
		return 0, nil, errors.New("--learn replays the requests of a workload such as deploy/web to its copy: " +
			"name one, and leave out --path and --live")
	}
	if _, given := c.splitRate(); given != "" && given != ProductionRate {
		if rate, err = scenarios.ParseRate(given); err != nil || rate <= 0 {
			return 0, nil, fmt.Errorf("--rate: %q given; write it like 200/s or 90/m, as \"production\", "+
				"or as a multiple of production's peak from 1x to %dx", c.Rate, largestFactor)
		}
	}
	if c.RateQuery+c.Histogram != "" && c.Prometheus.URL == "" {
		return 0, nil, errors.New("--rate-query or --request-histogram needs --prometheus-url")
	}
	for _, line := range c.SLOs {
		slo, err := scenarios.ParseSLO(line)
		if err != nil {
			return 0, nil, fmt.Errorf("--slo: %w", err)
		}
		slos = append(slos, slo)
	}
	return rate, slos, nil
}

// overrideWorkload puts the flags that are about the workload itself over the file of s.
func (r *Reader) overrideWorkload(ctx context.Context, s *Subject) error {
	if err := r.overrideDuration(s); err != nil {
		return fault.BadInput(err)
	}
	if r.ChangeWorkload != nil {
		r.ChangeWorkload(&s.File.Workload)
	}
	if r.Docker.Given() {
		if err := r.overrideDocker(ctx, s, r.Tell.Notice); err != nil {
			return err
		}
	}
	if r.CloneVolumes {
		return r.cloneVolumes(ctx, &s.File.Workload)
	}
	return nil
}

// overrideDuration puts --max-duration over the file of a Job. It refuses that flag for a service, and the flags of a
// load for a Job.
func (c Config) overrideDuration(s *Subject) error {
	job := s.File.Job
	switch {
	case job == nil && c.MaxDuration != 0:
		return errors.New("--max-duration is for a Job or a command that ends; " +
			"--max-time limits the trials of a service")
	case job == nil:
	case c.Rate+c.Selector != "" || len(c.Paths)+len(c.SLOs) > 0:
		return errors.New("a Job takes no load: leave out --path, --rate, --slo and --entry; " +
			"--max-duration says how long a run may take")
	case !c.Cluster.ShortTrials() || c.Cluster.Setup:
		return errors.New("a Job is tested only as a copy with a sidecar: leave out --live, --metrics and --setup")
	case c.MaxDuration != 0 && c.MaxDuration < time.Second:
		return errors.New("--max-duration must be 1s or more")
	case c.MaxDuration != 0 && c.MaxDuration != job.MaxDuration:
		job.MaxDuration = c.MaxDuration
		s.Text = fmt.Appendf(s.Text, "\n# --max-duration %v\n", c.MaxDuration) // for --resume
	}
	return nil
}

// cloneVolumes gives the copy of w a clone of each PVC, by a patch.
func (c Config) cloneVolumes(ctx context.Context, w *scenarios.Workload) error {
	const byHand = "; workload.copy_patch can give the copy a volume (docs/safety.md)"
	switch {
	case w.Kind != scenarios.Kubernetes || w.IsJob() || c.Cluster.Live || c.Selector != "":
		return fault.BadInput(errors.New("--clone-volumes is for the copy of one service in a cluster; leave it out"))
	case w.CopyPatch.Reveal() != "":
		return fault.BadInput(errors.New("--clone-volumes: the scenario file has a patch already" + byHand))
	}
	d, err := c.Cluster.ReadDeployed(ctx, *w)
	if err != nil {
		return err
	}
	patch, err := d.ClonePatch(ctx)
	if err != nil {
		return fault.BadInput(fmt.Errorf("--clone-volumes: %w"+byHand, err))
	}
	w.CopyPatch = scenarios.NewSecret(patch)
	return nil
}

// overrideLoad puts --path, --rate and --slo over the file of s. A file that this run has made has them already.
func (r *Reader) overrideLoad(ctx context.Context, s *Subject, rate float64, slos []scenarios.SLO) (err error) {
	if !s.Unsaved && r.asksForPeak() {
		if rate, s.File.Workload.Replicas, err = r.readPeak(ctx, s.File.Workload); err != nil {
			return err
		}
	}
	if !s.Unsaved {
		if err := r.overrideTraffic(s, rate, slos); err != nil {
			return fault.BadInput(err)
		}
	}
	if t := &s.File.Traffic; r.AcceptsRate && t.Learned && slices.Contains(t.Assumed, scenarios.AssumedRate) {
		t.Assumed = without(t.Assumed, scenarios.AssumedRate)
		t.RateAccepted = true
	}
	return r.multiplyForLaunch(s)
}

// overrideTraffic puts Paths, the rate and the SLOs over the file. Only a flag that changes the file is added to its
// text, so that --resume finds the run that has made the file from the same flags.
func (c Config) overrideTraffic(s *Subject, rate float64, slos []scenarios.SLO) error {
	was := s.File
	t := &s.File.Traffic
	note := func(flag string, value any) {
		if !reflect.DeepEqual(was, s.File) {
			s.Text = fmt.Appendf(s.Text, "\n# %s %q\n", flag, value)
		}
		was = s.File
	}
	if len(c.Paths) > 0 {
		if !differOnlyInPath(t.Hits) || t.Protocol == scenarios.GRPCP || t.Queue != nil {
			return fmt.Errorf("--path replaces the path of a single HTTP request, and %s has other traffic; "+
				"change the path in the file", s.Path)
		}
		t.Hits = withPaths(t.Hits[0], c.Paths)
		t.Assumed = without(t.Assumed, scenarios.AssumedPath)
		note("--path", strings.Join(c.Paths, " "))
	}
	if rate > 0 {
		s.Raised = rate / s.File.PeakRate()
		s.File = s.File.WithPeak(rate)
		ConfirmRate(t)
		note("--rate", c.Rate)
	}
	for i := range slos {
		var err error
		if slos[i], err = t.Resolve(slos[i]); err != nil {
			return fmt.Errorf("--slo: %w", err)
		}
	}
	if len(slos) > 0 {
		s.File.SLOs = slos
		s.File.AutoSLOs = false
		s.File.AutoTimeout = false
		note("--slo", c.SLOs)
	}
	return nil
}

// withPaths returns a hit like first for each path.
func withPaths(first scenarios.Hit, paths []string) (all []scenarios.Hit) {
	for i, path := range paths {
		hit := first
		if hit.Path = path; i > 0 {
			hit.Name = fmt.Sprint(first.Name, "-", i+1)
		}
		all = append(all, hit)
	}
	return all
}

// differOnlyInPath reports whether there is one hit, or only those that --path has written.
func differOnlyInPath(hits []scenarios.Hit) bool {
	paths := lists.Map(hits, func(h scenarios.Hit) string { return h.Path })
	return len(hits) > 0 && hits[0].Visit == "" && reflect.DeepEqual(hits, withPaths(hits[0], paths))
}

// without returns a copy of all that lacks the given words.
func without(all []string, some ...string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(some, s) })
}
