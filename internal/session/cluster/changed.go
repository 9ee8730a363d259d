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
		at, changed, err := lastChangeOf(ctx, c, w.Original())
		switch kind := w.Original().Name; {
		case changed:
			all = append(all, Changed{w.Original(), at})
		case err != nil && !failed[kind]: // a missing permission is the same for all
			unread, failed[kind] = append(unread, "not all "+kind+"s are verified: "+fault.Message(err)), true
		}
	}
	return all, unread
}

func lastChangeOf(ctx context.Context, c *kubernetes.Client, t kube.Target) (at time.Time, changed bool, err error) {
	present, err := kube.ReadPresent(ctx, c, t)
	if err != nil {
		return at, false, err
	}
	at, before, err := present.LastChange(ctx)
	return at, before != nil, err
}
