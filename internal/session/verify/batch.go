package verify

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/evidence"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/serving"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// listTimeout limits the time for finding the workloads that have changed.
	listTimeout = 20 * time.Minute
	// maxParallel limits how many workloads are checked at once. Each sends some thirty queries to Prometheus.
	maxParallel = 4
)

// BatchConfig says which workloads Batch checks.
type BatchConfig struct {
	// Production reaches the cluster and Prometheus.
	Production evidence.Source
	// Prompt asks the user which Prometheus to use if the cluster has several. It may be nil.
	Prompt evidence.Prompt

	// OfResult selects the workloads of Reports and Untested. If it is false, all workloads that have changed lately
	// are checked.
	OfResult bool
	// Reports are the paths of saved searches.
	Reports []string
	// Untested are the values that were proposed without a test.
	Untested []trial.Proposal

	// AllNamespaces and Selector say where to look for the workloads that have changed lately.
	AllNamespaces bool
	Selector      string
	// Since leaves out earlier changes. It may be zero.
	Since time.Time
	// Revert returns the command that undoes a change in Git, and the place of that change. Both may be empty.
	Revert func(namespace, kind, name string, before, after trial.Settings) (command, place string)
	// Before returns what Git has of a change whose revisions are gone: the earlier values or nil, and the time of the
	// change. known is false if Git can't tell whether there was a change after since.
	Before func(ctx context.Context, since time.Time, namespace, kind, name string, now trial.Settings,
	) (before trial.Settings, at time.Time, known bool)
}

// Batch checks many workloads as One checks a single one, and returns all verdicts. A workload that can't be judged
// does not stop the others.
func Batch(ctx context.Context, c BatchConfig, listen event.Listener) (production.Batch, error) {
	batch := production.NewBatch()
	err := cmp.Or(checkSince(c.Since), c.Production.Metrics.Prometheus.Validate(), deployed.CheckSelector(c.Selector))
	if err != nil {
		return batch, err
	}
	client, err := c.Production.Cluster.Connect(ctx)
	if err != nil {
		return batch, err
	}
	find := c.findChangedLately
	if c.OfResult {
		find = c.findChangedByResult
	}
	listing, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	members, err := find(listing, client, &batch)
	if err != nil || len(members) == 0 {
		return batch, cmp.Or(err, ctx.Err())
	}
	metrics, err := requirePrometheus(ctx, c.Production, c.Prompt, listen, sampleWorkloads(members)...)
	if err != nil {
		return batch, err
	}
	listen.Notice("Reading the history of " + units.Count(len(members), "workload"))
	verdicts := make([]production.Verified, len(members))
	for _, m := range members {
		if !m.Shown {
			const partly = "%s/%s is judged only from its oldest revision, made %s, because the earlier ones are gone"
			age := units.Ago(time.Since(m.At))
			batch.Unread = append(batch.Unread, fmt.Sprintf(partly, m.Namespace, objectName(m.Target), age))
		}
	}
	// Each verdict says what it lacks.
	_ = lists.Each(members, maxParallel, func(i int, m member) error {
		verdicts[i] = c.verifyMember(ctx, client, metrics, m)
		return nil
	})
	for _, v := range verdicts {
		batch.Add(v)
	}
	return batch, ctx.Err()
}

// sampleWorkloads returns the first, the middle and the last of the members, by which the right Prometheus is
// recognized. members must not be empty.
func sampleWorkloads(members []member) []production.Workload {
	return lists.Map([]int{0, len(members) / 2, len(members) - 1}, func(i int) production.Workload {
		return production.Workload{Namespace: members[i].Namespace, Kind: members[i].Name, Name: members[i].Object}
	})
}

// verifyMember returns the verdict on one workload of a batch. If the workload can't be judged, the verdict says why.
func (c BatchConfig) verifyMember(ctx context.Context, client *kubernetes.Client, metrics production.Metrics, m member,
) production.Verified {
	ctx, cancel := context.WithTimeout(ctx, evidence.HistoryTimeout)
	defer cancel()
	v := production.Verified{Namespace: m.Namespace, Object: objectName(m.Target)}
	change := production.Change{At: m.At}
	d, err := serving.DeployedAt(ctx, client, m.Target)
	if err == nil {
		d, err = d.Serving(ctx)
	}
	if err == nil {
		change, err = d.LastChange(ctx, m.At, m.earlier)
	}
	if err == nil {
		change.InBatch = true
		change.Committed = m.committed
		m.file.Tuning.Prices = scenarios.DefaultPrices() // the savings are summed, which needs one currency
		v.Revert, v.Place = c.Revert(m.Namespace, m.Name, m.Object, change.Before, change.After)
		v.Verification, err = production.Verify(ctx, metrics, d.Live, change, m.file, nil, time.Now())
	}
	if err != nil {
		v.Verification = production.Unverified(change, fault.Message(err))
	}
	return v
}

// objectName returns the kind and the name of a workload, written as "plimsoll scan" writes them.
func objectName(t deployed.Target) string {
	return trial.Proposal{Kind: t.Name, Name: t.Object}.Object()
}
