package serving

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// Changed is a workload whose requests or limits may have changed.
type Changed struct {
	deployed.Target
	At  time.Time
	Now trial.Settings
	// Shown: its revisions show the change. Otherwise all of them have the values of Now, since At.
	Shown bool
	// LostRevisions: its first revisions are gone, and a change may have gone with them.
	LostRevisions bool
	// IsLeft: a scan leaves it to its owners, or to what manages it.
	IsLeft bool
}

// ListChanged looks in all namespaces if namespace is empty. unread says what it could not look at.
func ListChanged(ctx context.Context, c *kubernetes.Client, namespace, selector string,
) (all []Changed, unread []string) {
	listed, err := deployed.List(ctx, c, namespace, selector, nil)
	if err != nil {
		unread = append(unread, fault.Message(err))
	}
	failed, namespaces := map[string]bool{}, map[string]deployed.Namespace{}
	for _, w := range listed {
		t := w.Original()
		resize, err := w.Serving().Resized(ctx)
		now := deployed.SettingsIn(w.Serving().Template().Spec)
		if !slices.Equal(now, deployed.SettingsIn(w.Template().Spec)) {
			unread = append(unread, fmt.Sprintf("Flagger has not promoted the new values of %s in %s", t, t.Namespace))
		}
		switch kind := t.Name; {
		case err == nil && !resize.At.IsZero():
			if _, read := namespaces[t.Namespace]; !read {
				// to verify one more does no harm
				namespaces[t.Namespace], _ = deployed.ReadNamespace(ctx, c, t.Namespace)
			}
			all = append(all, Changed{Target: t, At: resize.At, Now: now, Shown: resize.Before != nil,
				LostRevisions: resize.Lost, IsLeft: isLeft(w, namespaces[t.Namespace])})
		case err != nil && !failed[kind]: // a missing permission is the same for all
			unread, failed[kind] = append(unread, "not all "+kind+"s are verified: "+fault.Message(err)), true
		}
	}
	return all, unread
}

func isLeft(w *deployed.Listed, namespace deployed.Namespace) bool {
	decision, _ := w.Decision(namespace) // scan reports a mistyped annotation
	return decision.SkippedBy != "" || w.Manager() != "" && !decision.Invited
}
