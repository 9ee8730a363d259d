package session

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// lackIn is what a flag could give to a copy that has answered so. differs: it does not act like the live Pods.
func (r *run) lackIn(o trial.Observation, differs bool) trial.Lack {
	kinds := o.Refused
	if o.Load != nil {
		kinds = o.Load.Kinds
	}
	switch {
	case needsLogin(r.bed.file.Traffic, kinds):
		return trial.LacksLogin
	case differs && len(r.bed.emptyVolumes) > 0:
		return trial.LacksData
	}
	return ""
}

// lackOf a search is empty if its values can be applied.
func (r *run) lackOf(result trial.Result, trials []trial.Trial) trial.Lack {
	if len(trials) == 0 || result.Verified && !slices.Contains(r.bed.file.Traffic.Assumed, scenarios.AssumedPath) {
		return ""
	}
	last := trials[len(trials)-1].Observation
	lack := r.lackIn(last, last.Has(trial.UnlikeLive) || last.Has(trial.HitsRefused))
	if lack == "" && result.Verified && r.learned != nil {
		return r.learned.lack
	}
	return lack
}

// needsLogin is true if a request that carries no secret is mostly refused for that.
func needsLogin(t scenarios.Traffic, kinds []trial.KindLoad) bool {
	for _, hit := range t.Hits {
		hasSecret := t.Login != nil || slices.ContainsFunc(hit.Headers, func(h scenarios.Variable) bool { return h.Marked })
		isRefused := slices.ContainsFunc(kinds, func(k trial.KindLoad) bool {
			refused := k.Statuses[http.StatusUnauthorized] + k.Statuses[http.StatusForbidden]
			return k.Name == hit.Name && 2*min(refused, k.Hits-k.OK) > k.Hits
		})
		if isRefused && !hasSecret {
			return true
		}
	}
	return false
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
	if to.given = s.GivenFlags(); s.CloneVolumes {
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
