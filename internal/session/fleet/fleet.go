// Package fleet checks or tunes several workloads, one after the other, within one budget of time.
//
//	members.go  which workloads there are, and which of them can be tested
//	order.go    what a scan knows of them
//	learn.go    the traffic of those without a scenario file
//	headers.go  who gets which secret header
//	plan.go     what the user agrees to, once
//	untouched.go production before the first test
//	fleet.go    the loop; one failure does not end it
//	turn.go     the session of one workload, and its share of the time
//	store.go    the folder of a fleet, from which a run resumes
//	searches.go what "apply" takes from it
package fleet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/executable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
)

// Config says which workloads are tested. A Folder, a Selector, WholeNamespace or AllNamespaces is needed.
type Config struct {
	// Folder has the scenario files, in it and below. Empty: those in the working directory itself.
	Folder string
	// Selector chooses workloads of the namespace by their labels. Empty: the workload of every file.
	Selector string
	// WholeNamespace chooses all workloads of the namespace. AllNamespaces chooses in all of them.
	WholeNamespace, AllNamespaces bool
	// MaxTime limits the whole run, but for restoring. 0: each workload has only its own budget.
	MaxTime time.Duration
	// Resume goes on with the newest run over the same workloads.
	Resume bool
}

// selects is true if the cluster says which workloads there are, and not the files.
func (c Config) selects() bool { return c.Selector != "" || c.WholeNamespace || c.AllNamespaces }

// Result is the report of a fleet. Dir has it as JSON and HTML; it is empty after a dry run.
type Result struct {
	Report reports.Fleet
	Dir    string
}

// Tune searches the limits of each workload as each says. The result is nil if nothing could begin.
func Tune(ctx context.Context, c Config, each session.TuneConfig, ask session.Ask, listen event.Listener) (*Result, error) {
	if err := each.Choices.Validate(); err != nil {
		return nil, fault.BadInput(err)
	}
	r := &batch{Config: c, command: runlog.Tune, each: each.Config, tune: each, tell: event.All(listen)}
	return r.all(ctx, ask)
}

// Check tests the present limits of each workload as each says. The result is nil if nothing could begin.
func Check(ctx context.Context, c Config, each session.CheckConfig, ask session.Ask, listen event.Listener) (*Result, error) {
	r := &batch{Config: c, command: runlog.Check, each: each.Config, check: each, tell: event.All(listen)}
	return r.all(ctx, ask)
}

type batch struct {
	Config
	command runlog.Command
	// each is for every session; tune or check has what else the command takes.
	each  session.Config
	tune  session.TuneConfig
	check session.CheckConfig
	tell  event.Listener

	// members are in the order of the report's rows.
	members []member
	Result
	began time.Time
	// simulated is the virtual time of models, which counts like real time.
	simulated time.Duration
}

func (r *batch) all(ctx context.Context, ask session.Ask) (*Result, error) {
	if r.MaxTime < 0 {
		return nil, fault.BadInput(errors.New("--max-time must be above 0"))
	}
	r.Report = reports.Fleet{Version: r.each.Version, Command: string(r.command), Started: time.Now().UTC(), Budget: r.MaxTime, Unread: []string{}}
	r.Report.ProgramSHA256, _ = executable.SHA256() // only --resume needs the hash, and reports the error
	if err := r.gather(ctx); err != nil {
		return nil, err
	}
	if r.Resume {
		if err := r.resume(); err != nil {
			return nil, err
		}
	}
	if err := r.confirm(ctx, ask); err != nil {
		return nil, err
	}
	if err := r.open(); err != nil {
		return nil, err
	}
	return &r.Result, r.testAll(ctx)
}

// due is true if this call is to test workload i.
func (r *batch) due(i int) bool { return r.members[i].testable() && !r.Report.Rows[i].Done }

// testAll returns what a caller must act on. The rows have all other errors.
func (r *batch) testAll(ctx context.Context) error {
	if r.began = time.Now(); r.MaxTime > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, r.MaxTime, fmt.Errorf("the time of the fleet ran out (--max-time %v)", r.MaxTime))
		defer cancel()
	}
	r.readUntouched(ctx)
	var all []error
	var mistaken []string
	for i, m := range r.members {
		err, begins := m.mistake, r.due(i) && r.noTime(ctx, m) == ""
		if r.due(i) {
			err = r.turn(ctx, i)
		}
		switch fault.KindOf(err) {
		case fault.Restore:
			all = append(all, fmt.Errorf("%s: %w", m.row.Workload(), err))
		case fault.Input:
			if !m.row.Learned { // else the user has written nothing that could be wrong
				mistaken = append(mistaken, m.row.Workload())
			}
		}
		if !begins && i < len(r.members)-1 { // a save writes all rows
			continue
		}
		if err := r.save(); err != nil { // without its report, the run could not be resumed
			return errors.Join(append(all, err)...)
		}
	}
	if len(mistaken) > 0 {
		all = append(all, fault.BadInput(fmt.Errorf("a file or a flag has to be changed for %s", strings.Join(mistaken, ", "))))
	}
	return errors.Join(all...)
}

func (r *batch) spent() time.Duration { return time.Since(r.began) + r.simulated }

// Unfinished is true if a resumed run has something to do, once the errors are corrected.
func Unfinished(f reports.Fleet) bool {
	return slices.ContainsFunc(f.Rows, func(r reports.FleetRow) bool { return !r.Done && r.State != reports.FleetNotTested })
}
