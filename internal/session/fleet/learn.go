package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/subject"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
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
func (r *batch) learnAll(ctx context.Context, notInBulk map[id]string) error {
	var unknown []*member
	for i := range r.members {
		if m := &r.members[i]; m.row.File == "" && !m.isSkipped() {
			unknown = append(unknown, m)
		}
	}
	if len(unknown) > 0 {
		r.tell.Notice("looking at the requests of " + units.Count(len(unknown), "workload"))
	}
	errs := lists.Each(unknown, learnedAtOnce, func(_ int, m *member) error {
		r.learn(ctx, m, r.learning(m), notInBulk[m.id()])
		return ctx.Err()
	})
	err := cmp.Or(errs...)
	if err == nil && !r.each.Yes {
		err = r.askForPaths(ctx, slices.DeleteFunc(unknown, func(m *member) bool { return !m.isSilent }))
	}
	if _, missing := os.Stat(learnedFolder); missing != nil { // nothing was learned
		return err
	}
	return errors.Join(err, savefile.KeepOutOfGit(learnedFolder))
}

// mostAsked workloads get a question: those that matter most. A cluster may have hundreds without a log.
const mostAsked = 5

func (r *batch) askForPaths(ctx context.Context, silent []*member) error {
	for _, m := range silent[:min(len(silent), mostAsked)] {
		config := r.learning(m)
		answered, err := subject.AskForPaths(ctx, &config, r.tell)
		if err != nil {
			return err
		}
		if answered {
			r.learn(ctx, m, config, "")
		}
	}
	return nil
}

// notInBulk says for each workload why it is copied only if the user names it; empty if nothing speaks against it.
func (r *batch) notInBulk(ctx context.Context, client *kubernetes.Client) map[id]string {
	all := map[id]string{}
	listed, err := deployed.List(ctx, client, r.namespace(client), r.Selector, nil)
	for _, m := range r.members {
		all[m.id()] = fmt.Sprint("it can't be read: ", cmp.Or(err, errors.New("it is gone")))
	}
	for _, w := range listed {
		t := w.Original()
		all[objectID(t.Namespace, t.Name, t.Object)] = cmp.Or(deployed.Forwards(w.Template()), w.Manager())
	}
	return all
}

// learning marks m as one without a file of its own, and returns the config that writes one.
func (r *batch) learning(m *member) session.Config {
	m.row.Learned = true
	config := r.configOf(*m)
	config.File, config.Object = learnedFile(m.row), strings.ToLower(m.row.Kind)+"/"+m.row.Name
	return config
}

func (r *batch) learn(ctx context.Context, m *member, config session.Config, refusal string) {
	alone := "plimsoll tune " + config.Object + config.Cluster.ContextFlags(m.row.Namespace) + config.Choices.String()
	alone += config.GivenFlags().String()
	if refusal != "" {
		m.row.Why = refusal + ". Test it alone: " + alone
		m.row.NotDue = true
		return
	}
	prepared, err := prepareSearch(ctx, config)
	m.isSilent = errors.Is(err, errNoRequests)
	if !r.each.Yes { // a token helps only if the next run can ask for paths
		m.row.Lacks = subject.LackOf(err)
	}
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
	config.File, config.Yes, config.Headers = m.row.File, true, r.headersOf(m)
	config.Untouched = m.untouched
	config.FindsPrometheus = config.FindsPrometheus && !r.learns() // the survey has looked for one
	if m.row.Learned {
		config.Cluster.InNamespace, config.Cluster.Allow, config.Cluster.Setup = m.row.Namespace, nil, false
		config.AcceptsRate, config.Cluster.Planned, config.Cluster.OnlyCopy = !r.each.Yes, true, true
	}
	return config
}
