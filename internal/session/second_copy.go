package session

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/opener"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/sizing/baseline"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/trial"
)

// planSecondCopy adds the copy of the version before to the plan of a check, so that the user agrees to both copies.
func planSecondCopy(trials *cluster.Trials, before subject.Before) {
	trials.BesideBranch = before.Name == subject.BaseVersion
	trials.BesideDeployed = before.Name == subject.DeployedVersion
	trials.Before = before.Config.Cluster.Next
}

// fitsSecondCopy reports whether both versions may get their load at once. Two copies would take each other's messages,
// and might end each other's sessions or delete each other's data in a shared database.
func (r *run) fitsSecondCopy(before subject.Before) bool {
	t := before.Subject.File.Traffic
	sharesState := t.Login != nil || len(t.Setup)+len(t.Teardown) > 0
	return before.Subject.InCluster() && t.Queue == nil && (!sharesState || r.bed.Agreement.Sharing.SharesNothing())
}

// secondCopy gives a check the testbed of the version before, and keeps the run log of that version.
type secondCopy struct {
	tested *run
	before *subject.Before
	// header is set once the version before has been open.
	header runlog.Header
}

// open makes the version before ready for trials, and keeps the header of its run log. The user has agreed to that in
// the plan of the tested version.
func (c *secondCopy) open(ctx context.Context) (baseline.Version, error) {
	r := c.tested
	before := c.before
	plan := r.plan
	plan.BesideBranch = false
	plan.BesideDeployed = false
	plan.First = &r.bed.Agreement
	o := opener.Opener{Config: before.Config, Tell: r.Tell, Secrets: r.Secrets, Confirm: r.confirm}
	o.OnReply = nil // its replies would be taken for those of the tested version
	if before.Subject.InCluster() {
		o.Again = true
		o.Tell = onlyAsDetails(r.Tell)
	}
	bed, err := o.Open(ctx, before.Subject, plan)
	if err != nil {
		return baseline.Version{}, err
	}
	if first := r.bed.OutsideCalls; first != nil && bed.OutsideCalls != nil {
		r.bed.OutsideCalls = func() []string { return withSecondCopy(first(), bed.OutsideCalls()) }
	}
	if r.Learned != nil { // the first trial may have dropped a route
		bed.SetLoad(r.bed.File)
	}
	c.header = r.newRun(&before.Subject, plan, bed).newHeader()
	return baseline.Version{
		Goal: bed.Goal, Runner: sparingRunner{bed.Runner, &r.spared, r.Tell},
		Clock: bed.Clock, EndLoadsAt: bed.EndLoadsAt, Close: bed.Close,
	}, nil
}

// saveLog writes the trials of the version before into the folder of the check.
func (c *secondCopy) saveLog(trials []trial.Trial) error {
	if len(trials) == 0 {
		return nil
	}
	log, err := runlog.Create(filepath.Join(c.tested.folder, reportdir.BeforeLogName), c.header)
	if err != nil {
		return err
	}
	for _, t := range redact.Value(c.tested.Secrets, trials) {
		err = errors.Join(err, log.Append(t))
	}
	return errors.Join(err, log.Close())
}

// withSecondCopy returns the warnings about the first copy, and those that only the second copy has.
func withSecondCopy(first, second []string) []string {
	for _, warning := range second {
		if !slices.Contains(first, warning) {
			first = append(first, "in the base version, "+warning)
		}
	}
	return first
}

// onlyAsDetails returns a listener that passes on nothing but notices, as details. The terminal shows one trial at a
// time, which is that of the tested version.
func onlyAsDetails(tell event.Listener) event.Listener {
	return func(e event.Event) error {
		if notice, is := e.(event.Notice); is {
			tell.Detail("the base version: " + notice.Text)
		}
		return nil
	}
}
