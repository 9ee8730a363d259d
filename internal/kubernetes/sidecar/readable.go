package sidecar

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Unreadable says why the sidecars can't read the containers of a Pod.
type Unreadable struct {
	Why string
	// Users are those of the containers that a sidecar of that user may be able to read.
	Users map[string]User
}

func (u *Unreadable) Error() string { return u.Why }

const (
	// firstRowWithin is long, as a node may be very slow. Whoever can't start says so much earlier, in the status of the Pod.
	firstRowWithin = 3 * time.Minute
	// steadyFor is how long a problem must last after the Pod is Ready: a starting container has the runtime's user for a moment.
	steadyFor = 3 * time.Second
	// unseenFor is the same for a container without processes. It may have ended between two rows, and a kubelet takes time to say so.
	unseenFor = time.Minute
)

// AwaitReadable returns once every target has a sample with its own limits. Call it when their Pods are Ready, during a Watch. A container
// that has ended is for the trial to judge: targets leaves it out once its Pod says so. The error is *Unreadable, unless ctx is done.
func (l *Logs) AwaitReadable(ctx context.Context, targets func() []observer.Target) error {
	for ready := time.Now(); ; {
		var whys []string
		waits, users := false, map[string]User{}
		for _, t := range targets() {
			why, user, known := l.whyUnread(t, ready)
			if !known && time.Since(ready) > firstRowWithin {
				why, known = fmt.Sprintf("the sidecar's log has had no row for %v", firstRowWithin), true
			}
			if waits = waits || !known; why != "" {
				whys = append(whys, fmt.Sprintf("container %s: %s", t.Container, why))
			}
			if user != nil {
				users[t.Container] = *user
			}
		}
		switch {
		case !waits && len(whys) == 0:
			return nil
		case !waits:
			return &Unreadable{strings.Join(whys[:min(len(whys), 2)], "; "), users}
		case !sleep.For(ctx, look):
			return ctx.Err()
		}
	}
}

// Denied is an *Unreadable if containers that never became Ready have run as other users than their sidecars; else nil.
func (l *Logs) Denied(targets []observer.Target) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	u := &Unreadable{Users: map[string]User{}}
	for _, t := range targets {
		var last reading
		denied, read := time.Duration(0), false
		for _, r := range l.logOf(t).rows {
			c := r.of(t.Container)
			if read = read || c.Sample != nil; c.RunsAs != nil {
				last, denied = c, denied+time.Second
			}
		}
		if !read && denied > steadyFor {
			u.Why, u.Users[t.Container] = fmt.Sprintf("container %s: %s", t.Container, last.Problem), *last.RunsAs
		}
	}
	if len(u.Users) == 0 {
		return nil
	}
	return u
}

// whyUnread is empty for a target that is read. known is false until the rows tell.
func (l *Logs) whyUnread(t observer.Target, ready time.Time) (why string, runsAs *User, known bool) {
	s := l.series(t)
	switch {
	case t.Pod.Name == "": // it is gone, and the trial says so
		return "", nil, true
	case len(s.Samples) > 0:
		return otherLimits(t.Pod, s.Samples[len(s.Samples)-1]), nil, true
	case len(s.Problems) == 0:
		return "", nil, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	g := l.logOf(t)
	if len(g.rows) == 0 { // they are damaged
		return s.Problems[0], nil, true
	}
	last := g.rows[len(g.rows)-1]
	if lasted := g.began.Add(last.Written).Sub(ready); lasted < steadyFor || lasted < unseenFor && s.Problems[0] == outOfSight {
		return "", nil, false
	}
	return s.Problems[0], last.of(t.Container).RunsAs, true
}

// otherLimits finds a cgroup that is not the node's one for this container, such as that of a sandbox's own kernel. A CPU limit that the
// node does not enforce is left to the trial: a kubelet would show the same.
func otherLimits(p observer.Pod, s observer.Sample) string {
	const other = "the cgroup that it sees does not have the trial's limits: "
	if p.MemoryLimit != nil && *p.MemoryLimit > 0 && s.MemoryLimit != nil {
		if text := observer.OtherMemoryLimit(*p.MemoryLimit, *s.MemoryLimit); text != "" {
			return other + text
		}
	}
	if p.CPULimit != nil && *p.CPULimit > 0 && s.CPULimit != nil && *s.CPULimit > 0 {
		if text := trial.OtherCPULimit(*p.CPULimit, *s.CPULimit); text != "" {
			return other + text
		}
	}
	return ""
}
