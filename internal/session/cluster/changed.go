package cluster

import (
	"context"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
)

// Changed is a workload whose revisions show a change of its requests or limits.
type Changed struct {
	kube.Target
	At time.Time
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
	failed := map[string]bool{}
	for _, w := range listed {
		if o := w.Object(); o.GetGeneration() == 1 || w.OriginalReplicas() == 0 {
			continue
		}
		at, changed, err := w.Resized(ctx)
		switch kind := w.Original().Name; {
		case changed:
			all = append(all, Changed{w.Original(), at, isLeft(ctx, c, w)})
		case err != nil && !failed[kind]: // a missing permission is the same for all
			unread, failed[kind] = append(unread, "not all "+kind+"s are verified: "+fault.Message(err)), true
		}
	}
	return all, unread
}

func isLeft(ctx context.Context, c *kubernetes.Client, w *kube.Listed) bool {
	namespace, _ := kube.ReadNamespace(ctx, c, w.Original().Namespace) // to verify one more does no harm
	decision, _ := w.Decision(namespace)                               // scan reports a mistyped annotation
	return decision.SkippedBy != "" || w.Manager() != "" && !decision.Invited
}
