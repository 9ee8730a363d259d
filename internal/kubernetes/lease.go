package kubernetes

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	coordination "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typed "k8s.io/client-go/kubernetes/typed/coordination/v1"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// leaseTime is how long a Lease is valid without renewal. It is renewed three times as often.
const leaseTime = 30 * time.Second

// If a read takes longer than outage, the API server was away.
const outage = 2 * time.Second

// holderAnnotation names the process: others on its machine see at once if it is dead.
const holderAnnotation = "plimsoll.dev/holder"

var ErrHeld = errors.New("another run of plimsoll works on it")

// ErrReleased: Inherit found no holder.
var ErrReleased = fmt.Errorf("its run has released the lease%w", ErrPermanent)

type Holder struct {
	Run     string `json:"run"`
	Host    string `json:"host"`
	PID     int    `json:"pid"`
	Process string `json:"process,omitempty"` // what processIdentity says
}

func (h Holder) String() string { return fmt.Sprintf("run %s, process %d on %s", h.Run, h.PID, h.Host) }

// Lease keeps other runs off an object. It is renewed until Release or Stop.
type Lease struct {
	leases          typed.LeaseInterface
	namespace, name string
	holder          Holder
	stop            context.CancelFunc
	done            chan struct{}
	unsure          bool    // it may exist or not: no reply came
	heir            bool    // takes over a Lease, but creates none
	expiry          *expiry // nil without a Deadline

	mu   sync.Mutex
	lost error
	// owner is the Job that the Lease is known to have.
	owner timer
	uid   types.UID
}

// Unsure: Acquire failed, and this run or another may hold the Lease. Only release it.
func (l *Lease) Unsure() bool { return l.unsure }

// Acquire makes the Lease, or takes it over from a dead holder: its process on this machine ended, or it did not renew
// the Lease in time, by this process's monotonic clock. waiting is called before such a wait. The error wraps ErrHeld
// if the holder is alive. A Lease beside an error is Unsure.
func Acquire(ctx context.Context, c *Client, namespace, name, run string, waiting func(Holder)) (*Lease, error) {
	return newLease(c, namespace, name, run).acquire(ctx, waiting)
}

// Inherit is Acquire for the Lease of a dead run; ErrReleased if there is none.
func Inherit(ctx context.Context, c *Client, namespace, name, run string, waiting func(Holder)) (*Lease, error) {
	l := newLease(c, namespace, name, run)
	l.heir = true
	return l.acquire(ctx, waiting)
}

func newLease(c *Client, namespace, name, run string) *Lease {
	return &Lease{leases: c.Typed.CoordinationV1().Leases(namespace), namespace: namespace, name: name, holder: thisProcess(run), done: make(chan struct{}), unsure: true}
}

func (l *Lease) acquire(ctx context.Context, waiting func(Holder)) (*Lease, error) {
	l.expiry.renew(ctx)
	err := Retry(ctx, l.create)
	if l.heir || apierrors.IsAlreadyExists(err) {
		err = l.takeOver(ctx, waiting)
	}
	if l.heir && apierrors.IsNotFound(err) {
		err = ErrReleased
	}
	if err != nil {
		err = fmt.Errorf("acquire lease %s/%s: %w", l.namespace, l.name, err)
		if !l.unsure || errors.Is(err, ErrHeld) || errors.Is(err, ErrReleased) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || apierrors.IsInvalid(err) {
			return nil, err
		}
		l.stop = func() {}
		close(l.done)
		return l, err
	}
	l.unsure = false
	renew, stop := context.WithCancel(context.WithoutCancel(ctx))
	l.stop = stop
	go l.keep(renew)
	return l, nil
}

func (l *Lease) create(ctx context.Context) error {
	if l.heir {
		return ErrReleased
	}
	return l.write(ctx, l.object(nil), true)
}

// write creates or updates the Lease. Its owner is the newest Job of this run's Deadline, and never that of another run.
func (l *Lease) write(ctx context.Context, lease *coordination.Lease, create bool) (err error) {
	owner := l.expiry.current()
	lease.OwnerReferences = owner.owners
	if create {
		lease, err = l.leases.Create(ctx, lease, meta.CreateOptions{FieldManager: FieldManager})
	} else {
		lease, err = l.leases.Update(ctx, lease, meta.UpdateOptions{FieldManager: FieldManager})
	}
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.owner, l.uid = owner, lease.UID
	}
	return err
}

func (l *Lease) takeOver(ctx context.Context, waiting func(Holder)) error {
	seen, err := Get(ctx, l.leases.Get, l.name)
	if apierrors.IsNotFound(err) {
		return l.put(ctx, nil)
	}
	if err != nil {
		return err
	}
	if h := holderOf(seen); seen.DeletionTimestamp == nil && (h.Run == l.holder.Run || h.ended()) {
		return l.put(ctx, seen)
	}
	l.unsure = false
	if waiting != nil {
		waiting(holderOf(seen))
	}
	for deadline := time.Now().Add(leaseTime); time.Now().Before(deadline); {
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
		asked := time.Now()
		now, err := Get(ctx, l.leases.Get, l.name)
		if apierrors.IsNotFound(err) {
			return l.put(ctx, nil)
		}
		if time.Since(asked) > outage { // the holder could not renew it either
			deadline = time.Now().Add(leaseTime)
		}
		if err != nil {
			return err
		}
		if now.DeletionTimestamp != nil { // its deadline has passed, and it is about to go
			continue
		}
		if now.ResourceVersion != seen.ResourceVersion {
			return fmt.Errorf("%w: %s", ErrHeld, holderOf(now))
		}
	}
	return l.put(ctx, seen)
}

// put replaces only the Lease that was seen.
func (l *Lease) put(ctx context.Context, seen *coordination.Lease) error {
	l.unsure = true
	l.expiry.renew(ctx)
	return Retry(ctx, func(ctx context.Context) error {
		if seen == nil {
			return l.create(ctx)
		}
		err := l.write(ctx, l.object(seen), false)
		if !apierrors.IsConflict(err) {
			return err
		}
		now, err := l.leases.Get(ctx, l.name, meta.GetOptions{})
		if apierrors.IsNotFound(err) {
			seen = nil
			return errors.New("the lease went away while it was taken over")
		}
		if h := holderOf(now); err == nil && h != l.holder {
			return fmt.Errorf("%w: %s%w", ErrHeld, h, ErrPermanent)
		}
		if err == nil { // it is this run's: the reply to an earlier try was lost
			l.uid = now.UID
		}
		return err
	})
}

func (l *Lease) object(over *coordination.Lease) *coordination.Lease {
	now := meta.NowMicro()
	text, _ := json.Marshal(l.holder) // of strings and a number: cannot fail
	lease := &coordination.Lease{ObjectMeta: meta.ObjectMeta{Name: l.name}}
	if over != nil {
		lease = over.DeepCopy()
	}
	lease.Annotations = map[string]string{holderAnnotation: string(text)}
	lease.Spec = coordination.LeaseSpec{
		HolderIdentity:       new(fmt.Sprintf("%s/%d/%s", l.holder.Host, l.holder.PID, l.holder.Run)),
		LeaseDurationSeconds: new(int32(leaseTime / time.Second)),
		AcquireTime:          &now, RenewTime: &now,
	}
	return lease
}

// holderOf is zero if unknown.
func holderOf(lease *coordination.Lease) Holder {
	var h Holder
	_ = json.Unmarshal([]byte(lease.Annotations[holderAnnotation]), &h) // unreadable: nobody
	return h
}

func (l *Lease) keep(ctx context.Context) {
	defer close(l.done)
	tick := time.Tick(leaseTime / 3)
	for l.Lost() == nil {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		l.expiry.renew(ctx)
		if err := l.renew(ctx); ctx.Err() == nil {
			l.expiry.warn(l.owner, err)
		}
	}
}

func (l *Lease) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*leaseTime/3)
	defer cancel()
	err := Retry(ctx, func(ctx context.Context) error {
		now, err := l.leases.Get(ctx, l.name, meta.GetOptions{})
		if err != nil {
			return err
		}
		if h := holderOf(now); h != l.holder {
			return fmt.Errorf("%w: %s took the lease over%w", ErrHeld, h, ErrPermanent)
		}
		now.Spec.RenewTime = new(meta.NowMicro())
		return l.write(ctx, now, false)
	})
	switch {
	case err == nil:
		_ = l.expiry.sweep(ctx, l.owner.owners) // the next renewal tries again
	case errors.Is(err, ErrHeld):
		l.lose(err)
	case apierrors.IsNotFound(err):
		l.lose(cmp.Or(l.Lapsed(), errors.New("somebody deleted the lease "+l.name)))
	default:
		return err
	}
	return nil
}

func (l *Lease) lose(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lost = err
}

// Lost is nil while the Lease is this run's.
func (l *Lease) Lost() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.lost
}

// HolderOf returns the holder, alive or dead.
func HolderOf(ctx context.Context, c *Client, namespace, name string) (h Holder, held bool, err error) {
	found, err := Get(ctx, c.Typed.CoordinationV1().Leases(namespace).Get, name)
	switch {
	case apierrors.IsNotFound(err):
		return Holder{}, false, nil
	case err != nil:
		return Holder{}, false, fmt.Errorf("read lease %s/%s: %w", namespace, name, err)
	}
	return holderOf(found), true, nil
}

// Release deletes the Lease if it is still this run's.
func (l *Lease) Release(ctx context.Context) error {
	l.Stop()
	err := Retry(ctx, func(ctx context.Context) error {
		now, err := l.leases.Get(ctx, l.name, meta.GetOptions{})
		if err != nil || holderOf(now) != l.holder {
			return err
		}
		return l.leases.Delete(ctx, l.name, meta.DeleteOptions{Preconditions: &meta.Preconditions{ResourceVersion: &now.ResourceVersion}})
	})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete lease %s: %w", l.name, err)
	}
	return l.expiry.sweep(ctx, nil)
}

// Stop lets the Lease, and its Deadline, run out: the object is not restored yet.
func (l *Lease) Stop() {
	l.stop()
	<-l.done
}
