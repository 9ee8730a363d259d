package fleet

import (
	"context"
	"errors"
	"fmt"
	"os"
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

// learnedFolder is apart from the user's own files, and from the reports, which pipelines publish.
const learnedFolder = "plimsoll-learned"

// learnedFile stays, so that the user can edit it before the next call.
func learnedFile(row reports.FleetRow) string {
	name := strings.ToLower(row.Kind) + "-" + row.Name + ".plimsoll.yaml"
	return filepath.Join(learnedFolder, row.Namespace, name)
}

// learnAll prepares the search of each member that has no file. The row of one that can't be tested gets the reason.
func (r *batch) learnAll(ctx context.Context) error {
	var group errgroup.Group
	group.SetLimit(learnedAtOnce)
	var unknown []*member
	for i := range r.members {
		if m := &r.members[i]; m.row.File == "" && !m.isSkipped() {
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
	return errors.Join(group.Wait(), keepOutOfGit(learnedFolder))
}

// keepOutOfGit is for a folder whose files may name people. The run may be in a checkout.
func keepOutOfGit(folder string) error {
	if _, err := os.Stat(folder); err != nil {
		return nil // nothing was learned
	}
	return os.WriteFile(filepath.Join(folder, ".gitignore"), []byte("*\n"), 0o644)
}

func (r *batch) learn(ctx context.Context, m *member) {
	m.row.Learned = true
	config := r.configOf(*m)
	config.File, config.Object = learnedFile(m.row), strings.ToLower(m.row.Kind)+"/"+m.row.Name
	prepared, err := session.Prepare(ctx, config)
	alone := "plimsoll tune " + config.Object + config.Cluster.ContextFlags(m.row.Namespace) + config.MemoryFlags()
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

// configOf gives no --allow and no --setup to a workload whose file the user has not written.
func (r *batch) configOf(m member) session.Config {
	config := r.each
	config.File, config.Yes = m.row.File, true
	config.FindsPrometheus = config.FindsPrometheus && !r.learns() // the survey has looked for one
	if m.row.Learned {
		config.Cluster.InNamespace, config.Cluster.Allow, config.Cluster.Setup = m.row.Namespace, nil, false
		config.AcceptsRate = !r.each.Yes
	}
	return config
}
