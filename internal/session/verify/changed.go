package verify

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/internal/workload/kube/serving"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// member is a workload of a batch, with what is known about its last change.
type member struct {
	serving.Changed
	// file has the SLOs of the workload, if the workload was tested.
	file scenarios.File
	// earlier has the requests and limits from before a change that the revisions no longer show.
	earlier trial.Settings
	// committed is when Git got that change. It is zero if the time is not known.
	committed time.Time
}

// findChangedLately returns the workloads whose requests or limits have changed since c.Since, or else within
// production.Lately. It asks Git about workloads whose revisions show no change. It records in batch what could not
// be read or traced.
func (c BatchConfig) findChangedLately(ctx context.Context, client *kubernetes.Client, batch *production.Batch,
) (members []member, _ error) {
	since := cmp.Or(c.Since, time.Now().Add(-production.Lately))
	namespace := client.Namespace
	if c.AllNamespaces {
		namespace = ""
	}
	changed, unread := serving.ListChanged(ctx, client, namespace, c.Selector)
	batch.Unread = append(batch.Unread, unread...)
	for _, w := range changed {
		if w.At.Before(since) || w.IsLeft {
			continue
		}
		if w.Shown {
			members = append(members, member{Changed: w})
			continue
		}
		// A commit may have waited for its merge.
		earlier, committed, known := c.Before(ctx, since.Add(-production.Lately), w.Namespace, w.Name, w.Object, w.Now)
		switch {
		case earlier != nil && !w.At.Before(committed):
			members = append(members, member{Changed: w, earlier: earlier, committed: committed})
		case !known && w.LostRevisions:
			batch.Untraced = append(batch.Untraced, w.Namespace+"/"+objectName(w.Target))
		}
	}
	return members, nil
}

// findChangedByResult returns the workloads of c.Reports and c.Untested that have changed since their values were
// recommended, or since c.Since if that is given. It records the other workloads in batch as not rolled out.
func (c BatchConfig) findChangedByResult(ctx context.Context, client *kubernetes.Client, batch *production.Batch,
) (members []member, err error) {
	if len(c.Reports)+len(c.Untested) == 0 {
		const text = "that result has no new values; -A verifies all that has changed lately"
		return nil, fault.BadInput(errors.New(text))
	}
	byNamespace := map[string][]serving.Changed{}
	add := func(file scenarios.File, recommendedAt time.Time, earlier trial.Settings) error {
		t, err := deployed.ParseTarget(cmp.Or(file.Workload.Namespace, client.Namespace), file.Workload.Object)
		if err != nil || t.Ends() {
			return err
		}
		if _, listed := byNamespace[t.Namespace]; !listed {
			changed, unread := serving.ListChanged(ctx, client, t.Namespace, "")
			byNamespace[t.Namespace] = changed
			batch.Unread = append(batch.Unread, unread...)
		}
		w, found := lists.Find(byNamespace[t.Namespace], func(w serving.Changed) bool { return w.Target == t })
		since := cmp.Or(c.Since, recommendedAt.Truncate(time.Second))
		if found && hasChangedSince(w, since, earlier) {
			members = append(members, member{Changed: w, file: file, earlier: earlier})
		} else {
			batch.NotRolledOut = append(batch.NotRolledOut, t.Namespace+"/"+objectName(t))
		}
		return nil
	}
	for _, path := range c.Reports {
		report, unread := readReport(path)
		if unread != nil {
			return nil, unread
		}
		err = cmp.Or(err, add(report.File, report.Started, report.Goal.Before))
	}
	for _, p := range c.Untested {
		w := scenarios.Workload{Namespace: p.Namespace, Object: p.Object()}
		err = cmp.Or(err, add(scenarios.File{Workload: w}, p.Made, p.Today()))
	}
	return members, err
}

// hasChangedSince reports whether the requests or limits of w have changed at or after since. If the revisions of w
// show no change, its values have to differ from earlier.
func hasChangedSince(w serving.Changed, since time.Time, earlier trial.Settings) bool {
	hasChanged := w.Shown || !slices.Equal(earlier, w.Now)
	return hasChanged && !w.At.Before(since)
}
