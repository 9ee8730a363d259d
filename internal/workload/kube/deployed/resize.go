package deployed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	core "k8s.io/api/core/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/trial"
)

// Resize describes when and from which values a workload got its present requests and limits, as far as its revisions
// show.
type Resize struct {
	// At is the time of the change. If Before is nil, it is that of the oldest revision.
	At time.Time
	// Before is nil if no revision that is kept has other requests or limits.
	Before trial.Settings
	// Lost is true if the first revisions are gone.
	Lost bool
	// Other are the names of the newest revisions with other requests or limits.
	Other []string
	// Since are the revisions from At on, the oldest first.
	Since []Revision
}

// mostOthers limits Resize.Other, so that a query that names these revisions stays short.
const mostOthers = 10

// Revision is one version of a workload's Pod template, kept in a ReplicaSet or a ControllerRevision.
type Revision struct {
	Name      string
	Made      time.Time
	Images    []string
	IsCurrent bool

	number   int64
	settings trial.Settings
}

// LastChange returns the last change of requests or limits that the workload's revisions show. No revision records the
// time of a rollback, so after a rollback At is the creation time of the oldest Pod with the present values.
func (p Present) LastChange(ctx context.Context) (Resize, error) {
	r, err := p.lastResize(ctx)
	if r.Before != nil && r.At.IsZero() {
		r.At = p.oldestPodTime()
	}
	return r, err
}

// Resized returns the last change of requests or limits that the workload's revisions show. Unlike Present.LastChange,
// it leaves At zero after a rollback.
func (l *Listed) Resized(ctx context.Context) (Resize, error) {
	if l.Initial.GetGeneration() == 1 { // that saves a call
		return Resize{At: l.Initial.GetCreationTimestamp().Time}, nil
	}
	return Present{Target: l.original, Template: l.Template(), client: l.cluster, live: l.Initial}.lastResize(ctx)
}

// lastResize reads the workload's revisions and returns the last change of requests or limits among them. At is zero
// after a rollback.
func (p Present) lastResize(ctx context.Context) (r Resize, err error) {
	all, err := p.readRevisions(ctx)
	if err != nil || len(all) == 0 {
		return r, err
	}
	r.Lost = all[len(all)-1].number > 1
	var previous time.Time
	for _, revision := range all {
		isOther := !slices.Equal(revision.settings, p.Settings())
		switch {
		case isOther && r.Before == nil:
			r.Before = revision.settings
			previous = revision.Made
		case r.Before == nil:
			r.Since = append(r.Since, revision)
		}
		if isOther && len(r.Other) < mostOthers {
			r.Other = append(r.Other, revision.Name)
		}
	}
	// A rollback uses an old revision again, which keeps the time at which it was first made.
	r.Since = slices.DeleteFunc(r.Since, func(revision Revision) bool { return revision.Made.Before(previous) })
	slices.SortStableFunc(r.Since, func(a, b Revision) int {
		return cmp.Or(a.Made.Compare(b.Made), cmp.Compare(a.number, b.number))
	})
	if len(r.Since) > 0 {
		r.At = r.Since[0].Made
	}
	return r, nil
}

// readRevisions returns the workload's revisions from the current one to the oldest, without the revisions that trials
// have made.
func (p Present) readRevisions(ctx context.Context) (all []Revision, err error) {
	found, err := ListRevisions(ctx, p.client, p.Target, p.live)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.Target, err)
	}
	for _, o := range slices.DeleteFunc(found, IsTrialRevision) {
		template := o
		if data, ok := o.Object["data"].(map[string]any); ok { // a ControllerRevision
			template = objects.Of(data)
		}
		var spec core.PodSpec
		raw, _ := objects.Path{"spec", "template", "spec"}.At(template.Object).(map[string]any)
		if err := kubernetes.Convert(raw, &spec); err != nil {
			return nil, fmt.Errorf("%s %s: %w", o.GetKind(), o.GetName(), err)
		}
		r := Revision{Name: o.GetName(), Made: o.GetCreationTimestamp().Time}
		r.number = revisionNumber(o)
		r.settings = SettingsIn(spec)
		for _, c := range kubernetes.LongRunning(spec) {
			r.Images = append(r.Images, c.Image)
		}
		all = append(all, r)
	}
	slices.SortFunc(all, func(a, b Revision) int { return cmp.Compare(b.number, a.number) })
	if len(all) > 0 {
		all[0].IsCurrent = true
	}
	return all, nil
}

// revisionNumber returns the number that the controller has given to a ReplicaSet or a ControllerRevision, or 0 if it
// has none.
func revisionNumber(o objects.Object) int64 {
	notes := o.GetAnnotations()
	number := cmp.Or(notes["deployment.kubernetes.io/revision"], notes["rollout.argoproj.io/revision"])
	if n, err := strconv.ParseInt(number, 10, 64); err == nil {
		return n
	}
	return o.Number(0, "revision")
}
