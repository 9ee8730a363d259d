package deployed

import (
	"cmp"
	"context"
	"strings"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

// Flagger copies a workload into one with this suffix, which serves the users. The workload in Git runs only while a
// release is being analysed, so its own Pods say little about what it needs.
const primarySuffix = "-primary"

// isPrimary reports whether Flagger has made this object as the copy of another.
func isPrimary(o meta.Object) bool {
	owner := meta.GetControllerOf(o)
	return owner != nil && owner.Kind == "Canary" && strings.HasPrefix(owner.APIVersion, "flagger.app/") &&
		strings.HasSuffix(o.GetName(), primarySuffix)
}

// primary returns the target under which Flagger would keep its copy of t.
func (t Target) primary() Target {
	t.Object += primarySuffix
	return t
}

// PrimaryOf returns Flagger's copy of a workload. found is false if there is none, or if it can't be read.
func PrimaryOf(ctx context.Context, c *kubernetes.Client, t Target) (primary Target, found bool) {
	primary = t.primary()
	o, err := primary.Store(c).Read(ctx, primary.Object)
	return primary, err == nil && isPrimary(&o)
}

// linkPrimaries sets the primary field of each workload to Flagger's copy of that workload, if the copy is among the
// candidates.
func linkPrimaries(workloads, candidates []*Listed) {
	primaries := map[Target]*Listed{}
	for _, w := range candidates {
		if isPrimary(&w.Initial) {
			primaries[w.original] = w
		}
	}
	for _, w := range workloads {
		w.primary = primaries[w.original.primary()]
	}
}

// Serving returns the workload whose Pods serve the users of l: Flagger's copy if there is one, and else l.
func (l *Listed) Serving() *Listed {
	return cmp.Or(l.primary, l)
}
