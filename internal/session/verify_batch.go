package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// BatchConfig chooses the workloads of VerifyBatch.
type BatchConfig struct {
	Config
	// OfResult takes those of Reports and Untested. Otherwise it takes all that have changed lately.
	OfResult bool
	Reports  []string
	Untested []trial.Proposal

	AllNamespaces bool
	Selector      string
	// Since leaves out earlier changes; it may be zero.
	Since time.Time
	// Revert returns the command that undoes a change in Git, and the place of that change; they may be empty.
	Revert func(namespace, kind, name string, before, after trial.Settings) (command, place string)
	// Before returns what Git has of a change whose revisions are gone: the earlier values or nil, and its time.
	// known is false if Git can't tell whether there was a change after since.
	Before func(ctx context.Context, since time.Time, namespace, kind, name string, now trial.Settings,
	) (before trial.Settings, at time.Time, known bool)
}

// member is a workload of a batch.
type member struct {
	cluster.Changed
	// file has its SLOs, if it was tested.
	file scenarios.File
	// earlier are its values before a change that is not Shown.
	earlier trial.Settings
	// committed is when Git got that change. It is zero if that is not known.
	committed time.Time
}

// verifiedAtOnce is gentle on Prometheus: each workload takes some thirty queries.
const verifiedAtOnce = 4

// VerifyBatch is Verify for many workloads. One that can't be judged does not stop the others.
func VerifyBatch(ctx context.Context, c BatchConfig, listen event.Listener) (production.Batch, error) {
	b := production.NewBatch()
	if err := cmp.Or(checkSince(c.Since), c.Prometheus.Validate(), kube.CheckSelector(c.Selector)); err != nil {
		return b, err
	}
	client, err := c.Cluster.Connect(ctx)
	if err != nil {
		return b, err
	}
	find := c.changedLately
	if c.OfResult {
		find = c.changedByResult
	}
	listing, cancel := context.WithTimeout(ctx, surveyTime)
	defer cancel()
	members, err := find(listing, client, &b)
	if err != nil || len(members) == 0 {
		return b, cmp.Or(err, ctx.Err())
	}
	some := lists.Map([]int{0, len(members) / 2, len(members) - 1}, func(i int) production.Workload {
		return production.Workload{Namespace: members[i].Namespace, Kind: members[i].Name, Name: members[i].Object}
	})
	if c.Config, err = c.withPrometheus(ctx, listen, some...); err != nil {
		return b, err
	}
	listen.Notice("Reading the history of " + units.Count(len(members), "workload"))
	verified := make([]production.Verified, len(members))
	var group errgroup.Group
	group.SetLimit(verifiedAtOnce)
	for i, m := range members {
		if !m.Shown {
			const partly = "%s/%s is judged only from its oldest revision, made %s, because the earlier ones are gone"
			b.Unread = append(b.Unread, fmt.Sprintf(partly, m.Namespace, objectOf(m.Target), units.Ago(time.Since(m.At))))
		}
		group.Go(func() error {
			verified[i] = c.verify(ctx, client, m)
			return nil
		})
	}
	_ = group.Wait() // each verdict says what it lacks
	for _, v := range verified {
		b.Add(v)
	}
	return b, ctx.Err()
}

func (c BatchConfig) changedLately(ctx context.Context, client *kubernetes.Client, b *production.Batch,
) (all []member, _ error) {
	namespace, since := client.Namespace, cmp.Or(c.Since, time.Now().Add(-production.Lately))
	if c.AllNamespaces {
		namespace = ""
	}
	changed, unread := cluster.ListChanged(ctx, client, namespace, c.Selector)
	b.Unread = append(b.Unread, unread...)
	for _, w := range changed {
		if w.At.Before(since) || w.IsLeft {
			continue
		}
		if w.Shown {
			all = append(all, member{Changed: w})
			continue
		}
		// A commit may have waited for its merge.
		earlier, written, known := c.Before(ctx, since.Add(-production.Lately), w.Namespace, w.Name, w.Object, w.Now)
		switch {
		case earlier != nil && !w.At.Before(written):
			all = append(all, member{Changed: w, earlier: earlier, committed: written})
		case !known && w.LostRevisions:
			b.Untraced = append(b.Untraced, w.Namespace+"/"+objectOf(w.Target))
		}
	}
	return all, nil
}

func (c BatchConfig) changedByResult(ctx context.Context, client *kubernetes.Client, b *production.Batch,
) (all []member, err error) {
	if len(c.Reports)+len(c.Untested) == 0 {
		return nil, fault.BadInput(errors.New("that result has no new values; -A verifies all that has changed lately"))
	}
	byNamespace := map[string][]cluster.Changed{}
	take := func(file scenarios.File, made time.Time, earlier trial.Settings) error {
		t, err := kube.ParseTarget(cmp.Or(file.Workload.Namespace, client.Namespace), file.Workload.Object)
		if err != nil || t.Ends() {
			return err
		}
		if _, listed := byNamespace[t.Namespace]; !listed {
			changed, unread := cluster.ListChanged(ctx, client, t.Namespace, "")
			byNamespace[t.Namespace], b.Unread = changed, append(b.Unread, unread...)
		}
		w, found := lists.Find(byNamespace[t.Namespace], func(w cluster.Changed) bool { return w.Target == t })
		if !found || !w.Shown && slices.Equal(earlier, w.Now) || w.At.Before(cmp.Or(c.Since, made.Truncate(time.Second))) {
			b.NotRolledOut = append(b.NotRolledOut, t.Namespace+"/"+objectOf(t))
		} else {
			all = append(all, member{Changed: w, file: file, earlier: earlier})
		}
		return nil
	}
	for _, path := range c.Reports {
		report, unread := VerifyConfig{Config: c.Config, Report: path}.searched(nil)
		if unread != nil {
			return nil, unread
		}
		err = cmp.Or(err, take(report.File, report.Started, report.Goal.Before))
	}
	for _, p := range c.Untested {
		w := scenarios.Workload{Namespace: p.Namespace, Object: p.Object()}
		err = cmp.Or(err, take(scenarios.File{Workload: w}, p.Made, p.Today()))
	}
	return all, err
}

func (c BatchConfig) verify(ctx context.Context, client *kubernetes.Client, m member) production.Verified {
	ctx, cancel := context.WithTimeout(ctx, historyTime)
	defer cancel()
	v := production.Verified{Namespace: m.Namespace, Object: objectOf(m.Target)}
	change := production.Change{At: m.At}
	d, err := cluster.DeployedAt(ctx, client, m.Target)
	if err == nil {
		d, err = d.Serving(ctx)
	}
	if err == nil {
		change, err = d.LastChange(ctx, m.At, m.earlier)
	}
	if err == nil {
		change.InBatch, m.file.Tuning.Prices = true, scenarios.DefaultPrices() // a sum needs one currency
		change.Committed = m.committed
		v.Revert, v.Place = c.Revert(m.Namespace, m.Name, m.Object, change.Before, change.After)
		v.Verification, err = production.Verify(ctx, c.metrics(), d.Live, change, m.file, nil, time.Now())
	}
	if err != nil {
		v.Verification = production.Unverified(change, fault.Message(err))
	}
	return v
}

// objectOf names it as a scan does.
func objectOf(t kube.Target) string { return trial.Proposal{Kind: t.Name, Name: t.Object}.Object() }
