package kubernetes

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	batch "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
)

// expiring is a cluster with a Lease that has a Deadline.
type expiring struct {
	*Client
	lease *Lease
	said  chan string
	// away lets all calls fail, full those that make a Job.
	away, full atomic.Bool
}

func newExpiring(t *testing.T) *expiring {
	fakes := fake.NewSimpleClientset()
	e := &expiring{Client: &Client{Typed: fakes}, said: make(chan string, 10)}
	fakes.PrependReactor("*", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
		if e.full.Load() && a.Matches("create", "jobs") {
			return true, nil, apierrors.NewForbidden(a.GetResource().GroupResource(), "", errors.New("exceeded quota"))
		}
		return e.away.Load(), nil, errors.New("no route to host")
	})
	d := Deadline{Job: &batch.Job{ObjectMeta: meta.ObjectMeta{Name: "deadline"}}, Say: func(text string) { e.said <- text }}
	var err error
	if e.lease, err = d.Acquire(t.Context(), e.Client, "shop", "web", "mine", nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.lease.Stop)
	return e
}

func (e *expiring) jobs(t *testing.T) []batch.Job {
	t.Helper()
	synctest.Wait()
	list, err := e.Typed.BatchV1().Jobs("shop").List(t.Context(), meta.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	return list.Items
}

func (e *expiring) hasSaid(t *testing.T, want string) {
	t.Helper()
	synctest.Wait()
	if len(e.said) != 1 {
		t.Fatalf("it said %d things, want only %q", len(e.said), want)
	}
	if got := <-e.said; !strings.Contains(got, want) {
		t.Errorf("it said %q, want %q", got, want)
	}
}

// From its creation on, the Lease belongs to the one Job there is, which is never near its deadline.
func TestDeadlineMovesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExpiring(t)
		born := map[string]time.Time{}
		for range 300 {
			jobs, owners := e.jobs(t), leaseIn(t, e.Client).OwnerReferences
			if len(jobs) != 1 || len(owners) != 1 || owners[0].Name != jobs[0].Name {
				t.Fatalf("%d Jobs, and the owners %v", len(jobs), owners)
			}
			if _, known := born[jobs[0].Name]; !known {
				born[jobs[0].Name] = time.Now()
			}
			spec := jobs[0].Spec
			if age := time.Since(born[jobs[0].Name]); age > 20*time.Second || *spec.Parallelism != 0 || *spec.ActiveDeadlineSeconds != 60 || *spec.TTLSecondsAfterFinished != 0 {
				t.Fatalf("the Job is %v old: %v", age, &spec)
			}
			time.Sleep(time.Second)
		}
		if err := e.lease.Release(t.Context()); err != nil || len(e.jobs(t)) > 0 || len(e.said) > 0 {
			t.Errorf("%v, %d Jobs are left, %d notices", err, len(e.jobs(t)), len(e.said))
		}
	})
}

// A run that lives and reaches the cluster keeps its copy, also if it can make no more Jobs.
func TestDeadlineIsDroppedWithoutAJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExpiring(t)
		e.full.Store(true)
		time.Sleep(deadlineTime - leaseTime/3)
		e.hasSaid(t, "exceeded quota")
		if owners := leaseIn(t, e.Client).OwnerReferences; len(owners) > 0 {
			t.Errorf("the Lease goes with %v", owners)
		}
		e.full.Store(false)
		time.Sleep(leaseTime)
		e.hasSaid(t, "cleans up again")
		if len(leaseIn(t, e.Client).OwnerReferences) != 1 || e.lease.Lapsed() != nil {
			t.Errorf("it has no deadline again, or %v", e.lease.Lapsed())
		}
	})
}

// A run that can't reach the cluster warns before the deadline, and afterwards knows why its Lease is gone.
func TestDeadlinePasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExpiring(t)
		e.away.Store(true)
		time.Sleep(leaseTime + time.Second)
		e.hasSaid(t, "can't renew its deadline Job")
		if err := e.lease.Lapsed(); err != nil {
			t.Errorf("too early: %v", err)
		}
		time.Sleep(deadlineTime)
		e.away.Store(false)
		if err := e.Typed.CoordinationV1().Leases("shop").Delete(t.Context(), "web", meta.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		if why := e.lease.AwaitLapse(t.Context()); !errors.Is(why, ErrLapsed) {
			t.Errorf("the alarm says %q", why)
		}
		if err := e.lease.Lost(); !errors.Is(err, ErrLapsed) || len(e.said) > 0 {
			t.Errorf("lost: %v, with %d more notices", err, len(e.said))
		}
	})
}

// Who takes over the Lease of a dead run does not lose it to that run's deadline.
func TestTakeOverEndsTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExpiring(t)
		e.lease.Stop()
		l, err := Acquire(t.Context(), e.Client, "shop", "web", "next", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Stop()
		if owners := leaseIn(t, e.Client).OwnerReferences; len(owners) > 0 {
			t.Errorf("the Lease goes with %v", owners)
		}
	})
}
