package cluster

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// Changed is a workload whose requests or limits may have changed.
type Changed struct {
	kube.Target
	At  time.Time
	Now trial.Settings
	// Shown: its revisions show the change. Otherwise all of them have the values of Now, since At.
	Shown bool
	// IsLeft: a scan leaves it to its owners, or to what manages it.
	IsLeft bool
}

// ListChanged looks in all namespaces if namespace is empty. unread says what it could not look at.
func ListChanged(ctx context.Context, c *kubernetes.Client, namespace, selector string,
) (all []Changed, unread []string) {
	listed, err := kube.List(ctx, c, namespace, selector, nil)
	if err != nil {
		unread = append(unread, fault.Message(err))
	}
	failed, namespaces := map[string]bool{}, map[string]kube.Namespace{}
	for _, w := range listed {
		if o := w.Object(); o.GetGeneration() == 1 || w.OriginalReplicas() == 0 {
			continue
		}
		at, changed, err := w.Resized(ctx)
		switch kind := w.Original().Name; {
		case err == nil && !at.IsZero():
			name := w.Original().Namespace
			if _, read := namespaces[name]; !read {
				namespaces[name], _ = kube.ReadNamespace(ctx, c, name) // to verify one more does no harm
			}
			now := kube.SettingsIn(w.Template().Spec)
			all = append(all, Changed{w.Original(), at, now, changed, isLeft(w, namespaces[name])})
		case err != nil && !failed[kind]: // a missing permission is the same for all
			unread, failed[kind] = append(unread, "not all "+kind+"s are verified: "+fault.Message(err)), true
		}
	}
	return all, unread
}

func isLeft(w *kube.Listed, namespace kube.Namespace) bool {
	decision, _ := w.Decision(namespace) // scan reports a mistyped annotation
	return decision.SkippedBy != "" || w.Manager() != "" && !decision.Invited
}
