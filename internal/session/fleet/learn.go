package fleet

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
)

// learnedAtOnce workloads have their logs and metrics read at the same time. No load is sent for that.
const learnedAtOnce = 6

// learns is true if workloads without a scenario file get their traffic learned. Nobody would see the plan of an
// unattended run, so that needs --learn.
func (r *batch) learns() bool {
	return r.command == runlog.Tune && r.selects() && !r.each.Cluster.Live && (r.each.Learn || !r.each.Yes)
}

// learnedFile is apart from the user's own files. It stays, so that the user can edit it before the next call.
func (r *batch) learnedFile(row reports.FleetRow) string {
	name := strings.ToLower(row.Kind) + "-" + row.Name + ".plimsoll.yaml"
	return filepath.Join(r.learnedFolder(), row.Namespace, name)
}

func (r *batch) learnedFolder() string { return filepath.Join(string(r.each.Reports), "learned") }

// learnAll prepares the search of each member that has no file. One that can't be tested keeps its row, with the reason.
func (r *batch) learnAll(ctx context.Context) error {
	var group errgroup.Group
	group.SetLimit(learnedAtOnce)
	var unknown []*member
	for i := range r.members {
		if m := &r.members[i]; m.row.File == "" {
			unknown = append(unknown, m)
		}
	}
	if len(unknown) > 0 {
		r.tell.Notice("looking at the requests of " + units.Count(len(unknown), "workload"))
	}
	for _, m := range unknown {
		group.Go(func() error {
			r.learn(ctx, m)
			return ctx.Err()
		})
	}
	return group.Wait()
}

func (r *batch) learn(ctx context.Context, m *member) {
	m.row.Learned = true
	config := r.configOf(*m)
	config.File, config.Object = r.learnedFile(m.row), strings.ToLower(m.row.Kind)+"/"+m.row.Name
	prepared, err := session.Prepare(ctx, config)
	alone := "plimsoll tune " + config.Object + config.Cluster.ContextFlags(m.row.Namespace)
	switch assumed := prepared.File.Traffic.Assumed; {
	case err != nil:
		m.row.Why = fmt.Sprintf("%s. Test it alone: %s", whyLeftOut(err), alone)
	case slices.Contains(assumed, scenarios.AssumedPath):
		m.row.Why = "a test could send too little of its traffic. Test it alone: " + alone
	case len(assumed) > 0:
		m.row.Why = "its peak rate is not known. Leave out --yes, or test it alone: " + alone
	default:
		m.file, m.text, m.plan = prepared.File, prepared.Text, prepared.Plan
		m.row.File, m.row.State, m.row.Why = config.File, reports.FleetWaiting, notItsTurn
	}
}

// whyLeftOut is one line.
func whyLeftOut(err error) string {
	text := fault.MessageWith(err, func(remedy fault.Remedy) string {
		if remedy.Flag == "--allow" {
			return ". That needs --allow " + remedy.Value + ", which is never given in bulk"
		}
		return remedy.Text
	})
	return strings.Join(strings.Fields(text), " ")
}

// configOf gives no --allow to a workload whose file the user has not written.
func (r *batch) configOf(m member) session.Config {
	config := r.each
	config.File, config.Yes = m.row.File, true
	config.FindsPrometheus = config.FindsPrometheus && !r.learns() // the survey has looked for one
	if m.row.Learned {
		config.Cluster.InNamespace, config.Cluster.Allow = m.row.Namespace, nil
		config.AcceptsRate = !r.each.Yes
	}
	return config
}
