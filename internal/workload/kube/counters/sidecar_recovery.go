package counters

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// nextStep is what follows a trial with sidecars.
type nextStep struct {
	// again: the trial says nothing, and is run again on new Pods.
	again bool
	// drop says why the sidecars have to go first; empty: they stay.
	drop string
	// stale: the trial counts, but the next one needs new Pods.
	stale bool
}

// review finds out whether the sidecars spoiled a trial, and mends them if it can.
func (s *sidecars) review(ctx context.Context, step trial.Step, o trial.Observation, err error) nextStep {
	switch unreadable, _ := errors.AsType[*sidecar.Unreadable](err); {
	case ctx.Err() != nil:
		return nextStep{}
	case unreadable != nil:
		return nextStep{again: true, drop: s.mend(ctx, unreadable)}
	case !s.harmless && s.crashed() != "":
		why := s.startsOnlyAlone(ctx, step)
		return nextStep{again: why != "", drop: why, stale: true}
	case err == nil && s.pods.SidecarTrouble() != "":
		return nextStep{again: true, drop: s.mend(ctx, &sidecar.Unreadable{Why: s.pods.SidecarTrouble()})}
	}
	s.failed = 0
	return nextStep{stale: o.Has(trial.CountersMissing)} // new Pods show whether the sidecars still work
}

const (
	// mostLearned corrections of the users: a container may start as one user and go on as another.
	mostLearned = 2
	// mostFailed trials in a row end the use of sidecars that have worked before.
	mostFailed = 2
)

// mend prepares another try, or says why there is none.
func (s *sidecars) mend(ctx context.Context, u *sidecar.Unreadable) (why string) {
	if len(u.Users) > 0 && s.learned < mostLearned {
		s.learned++
		maps.Copy(s.users, u.Users)
		s.notice(fmt.Sprintf("the copy starts again, so that Plimsoll's sidecar runs as the container's user (%s)",
			u.Why))
		return s.addToPods(ctx)
	}
	if s.failed++; s.worked && s.failed < mostFailed {
		s.notice("the trial begins again, because the sidecar failed: " + u.Why)
		return ""
	}
	return u.Why
}

// codeKilled is SIGKILL, which may be an OOM kill.
const codeKilled = 137

// crashed says how a container ended by itself; "" if none did.
func (s *sidecars) crashed() string {
	for _, e := range s.pods.Exits() {
		if (e.Reason == observer.ExitedError || e.Reason == observer.Completed) && e.Code != codeKilled {
			return fmt.Sprintf("container %s ends with exit code %d", e.Container, e.Code)
		}
	}
	return ""
}

// startsOnlyAlone tries the settings of a failed start without sidecars: beside them, no container is PID 1. It says why they have to go;
// "" if they were not the cause.
func (s *sidecars) startsOnlyAlone(ctx context.Context, step trial.Step) (why string) {
	crashed := s.crashed()
	s.notice(crashed + "; the copy starts once without the sidecar, to see whether that is the cause")
	s.pods.SetSidecars(copies.Sidecars{})
	defer s.pods.SetSidecars(s.inPod)
	s.harmless = true
	if _, err := s.pods.Apply(ctx, step.Settings, true); err != nil {
		return ""
	}
	if _, ready, _ := s.pods.AwaitReady(ctx); !ready || s.crashed() != "" {
		return ""
	}
	return crashed + " beside it, and starts without it: its image may need to be PID 1"
}
