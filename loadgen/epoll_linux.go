package loadgen

import (
	"errors"
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// poll waits for sockets, one timer and a wake-up from outside.
//
// The timer is a timerfd because epoll_wait, and with it Go's timers, round up to whole milliseconds. Everything is
// edge-triggered: descriptors are registered once, and the timer is never read.
type poll struct {
	epoll, timer, wakeup int
	// armed is when the timer fires; never if it is not set.
	armed  time.Duration
	events [64]unix.EpollEvent
	// spare: other goroutines can run while this loop sleeps, because there are more processors than loops.
	spare bool
}

const (
	timerSlot  = -1
	wakeupSlot = -2
)

func newPoll(spare bool) (*poll, error) {
	p := &poll{epoll: -1, timer: -1, wakeup: -1, armed: never, spare: spare}
	var err error
	if p.epoll, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		return nil, fmt.Errorf("opening an epoll descriptor: %w", err)
	}
	if p.timer, err = unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC); err != nil {
		p.close()
		return nil, fmt.Errorf("opening a timer descriptor: %w", err)
	}
	if p.wakeup, err = unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC); err != nil {
		p.close()
		return nil, fmt.Errorf("opening an event descriptor: %w", err)
	}
	if err := errors.Join(p.add(p.timer, timerSlot, 0), p.add(p.wakeup, wakeupSlot, 0)); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

func (p *poll) add(fd int, slot, generation int32) error {
	e := unix.EpollEvent{
		Events: unix.EPOLLIN | unix.EPOLLOUT | unix.EPOLLRDHUP | unix.EPOLLET,
		Fd:     slot,
		Pad:    generation,
	}
	if slot < 0 {
		e.Events &^= unix.EPOLLOUT
	}
	return unix.EpollCtl(p.epoll, unix.EPOLL_CTL_ADD, fd, &e)
}

// wait returns the events, or none at the instant until. It is expected to take no longer than likely.
func (p *poll) wait(now, until, likely time.Duration) ([]unix.EpollEvent, error) {
	timeout := -1
	switch {
	case until <= now:
		timeout = 0
	case until < p.armed: // waking up too early is cheaper than setting the timer each time
		spec := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(until - now))}
		if err := unix.TimerfdSettime(p.timer, 0, &spec, nil); err != nil {
			return nil, fmt.Errorf("setting the timer: %w", err)
		}
		p.armed = until
	}
	n, err := p.sleep(timeout, min(until-now, likely))
	if err != nil && err != unix.EINTR {
		return nil, fmt.Errorf("waiting for connections: %w", err)
	}
	return p.events[:max(n, 0)], nil
}

// shortSleep is how long a loop may sleep without telling the Go scheduler. Telling it costs about four context
// switches instead of one: 60 µs of CPU time per hit instead of 37 at 5,000/s. Garbage collection does not wait, since
// the signal for preemption ends the sleep.
const shortSleep = 2 * time.Millisecond

func (p *poll) sleep(timeout int, likely time.Duration) (int, error) {
	if likely > shortSleep || !p.spare {
		return unix.EpollWait(p.epoll, p.events[:], timeout)
	}
	n, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(p.epoll), uintptr(unsafe.Pointer(&p.events[0])), uintptr(len(p.events)), uintptr(timeout), 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// nap sleeps for less than shortSleep, without telling the Go scheduler. A signal may end the sleep early.
func nap(length time.Duration) {
	spec := unix.NsecToTimespec(int64(length))
	_, _, _ = unix.RawSyscall(unix.SYS_NANOSLEEP, uintptr(unsafe.Pointer(&spec)), 0, 0)
}

// Any goroutine may call wake.
func (p *poll) wake() {
	_, _ = unix.Write(p.wakeup, []byte{1, 0, 0, 0, 0, 0, 0, 0}) // fails only if a wake-up is pending
}

func (p *poll) close() {
	for _, fd := range []int{p.epoll, p.timer, p.wakeup} {
		if fd >= 0 {
			_ = unix.Close(fd)
		}
	}
}
