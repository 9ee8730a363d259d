package operator

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/plimsoll/plimsoll/internal/operator/api"
)

// slots are those of the queue. A Job holds one, and its claims, until it and all that it owns are gone.
type slots struct {
	free, perNamespace int
	taken              map[string]int // by namespace
	held               map[string]bool
}

// stuckAfter is how long a Pod may take to start, to propose, or to go. A Pod on a dead node never goes.
const stuckAfter = 15 * time.Minute

// slotsBeside are those that the Jobs of other runs than except leave.
func (o *operator) slotsBeside(jobs []batchv1.Job, except types.UID) slots {
	s := slots{o.MaxRuns, o.runsPerNamespace(), map[string]int{}, map[string]bool{}}
	for i := range jobs {
		job := &jobs[i]
		if run := runOf(job); run.UID != "" && run.UID != except && (job.DeletionTimestamp == nil || time.Since(job.DeletionTimestamp.Time) < stuckAfter) {
			s.take(job.Namespace)
			s.hold(claimsIn(job))
		}
	}
	return s
}

func (s *slots) take(namespace string) {
	s.free--
	s.taken[namespace]++
}

func (s slots) hold(claims []string) {
	for _, claim := range claims {
		s.held[claim] = true
	}
}

// lacks says what a run has to wait for; "" if it may start. It names no other run: the text would change for all at each start.
func (s slots) lacks(namespace string, claims []string) string {
	for _, claim := range claims {
		if s.held[claim] {
			return "it waits for " + claim + ": another run comes first"
		}
	}
	if s.taken[namespace] >= s.perNamespace {
		return "it waits for a free slot: the limit on runs at once in this namespace is reached"
	}
	if s.free <= 0 {
		return "it waits for a free slot: the limit on runs at once is reached"
	}
	return ""
}

// claimsOf are what no two runs share. Workloads of one name share the name of their copy, whatever their kinds.
func claimsOf(test *api.LoadTest) []string {
	claims := []string{"workload " + test.Namespace + "/" + workloadName(test.Spec)}
	for _, group := range test.Spec.Groups {
		claims = append(claims, "group "+group)
	}
	return claims
}

func workloadName(s api.TestSpec) string { return s.Workload[strings.Index(s.Workload, "/")+1:] }

func older(a, b *api.LoadTestRun) int {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Namespace, b.Namespace))
}

// rank puts gates before the other runs that wait, because each holds up a rollout. Runs that have started keep their slots.
func rank(run *api.LoadTestRun) int {
	switch {
	case run.Status.Phase == api.Running:
		return 0
	case run.Spec.Trigger == byGate:
		return 1
	}
	return 2
}

// choresAtOnce limits the calls for waiting runs in one pass, so that a slot which becomes free is seen soon.
const choresAtOnce = 10

// advanceQueue follows the runs that have a Job, and starts those that can start: gates first, then the oldest. A run that waits keeps
// the runs behind it from its workload and groups.
func (o *operator) advanceQueue(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	var jobs batchv1.JobList
	var runs api.LoadTestRunList
	if err := errors.Join(o.List(ctx, &jobs), o.List(ctx, &runs, client.MatchingFields{byOpen: "true"}, client.UnsafeDisableDeepCopy)); err != nil {
		return reconcile.Result{}, err
	}
	slices.SortFunc(runs.Items, func(a, b api.LoadTestRun) int { return cmp.Or(rank(&a)-rank(&b), older(&a, &b)) })
	var problems []error
	jobOf := map[types.UID]*batchv1.Job{}
	for i := range jobs.Items {
		jobOf[runOf(&jobs.Items[i]).UID] = &jobs.Items[i]
		problems = append(problems, o.removeIfEnded(ctx, &jobs.Items[i]))
	}
	s, chores := o.slotsBeside(jobs.Items, ""), []func() error{}
	for i := range runs.Items {
		switch run := &runs.Items[i]; {
		case run.DeletionTimestamp != nil:
		case run.Status.Phase == api.Running:
			if test := (&api.LoadTest{}); jobOf[run.UID] == nil && o.Get(ctx, testOf(run), test) == nil { // it is new, or the run gets another
				s.take(run.Namespace)
				s.hold(claimsOf(test))
			}
			problems = append(problems, o.follow(ctx, run.DeepCopy(), jobOf[run.UID]))
		default:
			chore, err := o.admit(ctx, run, jobOf[run.UID] != nil, &s)
			if problems = append(problems, err); chore != nil {
				chores = append(chores, chore)
			}
		}
	}
	for _, chore := range chores[:min(len(chores), choresAtOnce)] {
		problems = append(problems, chore())
	}
	if err := errors.Join(slices.DeleteFunc(problems, outdated)...); err != nil || len(jobs.Items)+len(runs.Items) == 0 {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: 30 * time.Second}, nil // for stuckAfter
}

// admit starts a run that waits, or returns what is to be done about it later. cached must not be changed.
func (o *operator) admit(ctx context.Context, cached *api.LoadTestRun, hasJob bool, s *slots) (chore func() error, err error) {
	test := &api.LoadTest{}
	if err := o.Get(ctx, testOf(cached), test, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
		return nil, err
	}
	if c := meta.FindStatusCondition(test.Status.Conditions, valid); c == nil || c.Status != metav1.ConditionTrue || c.ObservedGeneration != test.Generation {
		return func() error { return o.refuseIfMistaken(ctx, cached.DeepCopy()) }, nil
	}
	claims := claimsOf(test)
	why := s.lacks(test.Namespace, claims)
	if why == "" || hasJob {
		if err = o.start(ctx, cached.DeepCopy(), test); err == nil || outdated(err) {
			s.hold(claims)
			if !hasJob {
				s.take(test.Namespace)
			}
			return nil, nil
		}
		why = "its Job can't be started yet: " + err.Error() // and others go on
	} else {
		s.hold(claims)
	}
	if why == cached.Status.Message {
		return nil, err
	}
	return func() error { return o.set(ctx, cached.DeepCopy(), api.Result{Phase: api.Queued, Message: why}) }, err
}

// refuseIfMistaken ends a run at once that could not start after its wait.
func (o *operator) refuseIfMistaken(ctx context.Context, run *api.LoadTestRun) error {
	test := &api.LoadTest{}
	err := o.live.Get(ctx, testOf(run), test)
	mistakes := err
	if err == nil {
		_, mistakes, err = o.inspect(ctx, test)
	}
	if err != nil && !apierrors.IsNotFound(err) || mistakes == nil {
		return err
	}
	return o.set(ctx, run, api.Result{Phase: api.Refused, Message: mistakes.Error()})
}
