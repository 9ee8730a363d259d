package session

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session/learn"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// lackIn is what a flag could give to a copy that has answered so. differs: it does not act like the live Pods.
func (r *run) lackIn(o trial.Observation, differs bool) trial.Lack {
	kinds := o.Refused
	if o.Load != nil {
		kinds = o.Load.Kinds
	}
	login := learn.MissingLogin(r.bed.file.Traffic, kinds)
	switch {
	case login != "", !differs:
		return login
	case len(r.bed.emptyVolumes) > 0:
		return trial.LacksData
	case slices.ContainsFunc(kinds, func(k trial.KindLoad) bool { return k.OK < k.Hits }):
		return "" // these replies have another cause
	}
	return r.loggedLack(r.bed.file.Traffic)
}

// lackOf is empty if the trials have passed with real paths.
func (r *run) lackOf(passed bool, trials []trial.Trial) trial.Lack {
	if len(trials) == 0 || passed && !slices.Contains(r.bed.file.Traffic.Assumed, scenarios.AssumedPath) {
		return ""
	}
	last := trials[len(trials)-1].Observation
	lack := r.lackIn(last, last.Has(trial.UnlikeLive) || last.Has(trial.HitsRefused))
	if lack != "" || !passed {
		return lack
	}
	if r.learned != nil && r.learned.Lack != "" {
		return r.learned.Lack
	}
	return r.loggedLack(r.bed.file.Traffic)
}

// loggedLack returns trial.LacksLogin if the logs of the live Pods show refusals for lack of a log-in, and t has no
// credentials. Otherwise it returns "".
func (s *session) loggedLack(t scenarios.Traffic) trial.Lack {
	if s.logsShowLogin && !learn.HasCredentials(t) {
		return trial.LacksLogin
	}
	return ""
}

// lackingError has ended a run before its first trial.
type lackingError struct {
	error
	lack trial.Lack
}

func (e lackingError) Unwrap() error { return e.error }

// LackOf is what a flag could give to a run that has ended with err; empty: nothing.
func LackOf(err error) trial.Lack {
	e, _ := errors.AsType[lackingError](err)
	return e.lack
}

// withLack marks the error of first requests that were refused for lack of a log-in.
func withLack(err error, t scenarios.Traffic) error {
	if lack := learn.MissingLogin(t, runner.Refusals(err)); lack != "" {
		return lackingError{err, lack}
	}
	return err
}

// give adds the headers and the data that the flags name.
func (s *session) give(ctx context.Context, to *subject) (err error) {
	t := &to.file.Traffic
	if len(s.Headers) > 0 && (len(t.Hits) == 0 || t.Queue != nil) {
		return fault.BadInput(errors.New("--header-from: this workload gets no requests from plimsoll; leave it out"))
	}
	if to.headers, err = s.readHeaders(ctx, to.file.Workload); err != nil {
		return err
	}
	setHeaders(t, to.headers)
	to.given = s.GivenFlags()
	if s.next != nil {
		to.given += " " + s.next.ID
	}
	if to.launch != nil {
		to.given += fmt.Sprintf(" --rate %vx", to.launch.Factor)
	}
	if s.RaiseOnly {
		to.given += " --raise-only"
	}
	if s.CloneVolumes {
		return s.cloneVolumes(ctx, &to.file.Workload)
	}
	return nil
}

// cloneVolumes gives the copy the data that it lacks.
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

// GivenFlags are those that give a test a token or data, each after a space. They hold no secret.
func (c Config) GivenFlags() (flags string) {
	for _, h := range c.Headers {
		flags += shell.Flag("--header-from", h.flag)
	}
	if c.CloneVolumes {
		flags += " --clone-volumes"
	}
	return flags
}
