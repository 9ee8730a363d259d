package main

import (
	"bytes"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// floor does the least that the kernel asks of a load generator, and returns how many replies came. It writes the bytes
// that plimsoll writes and reads what comes back, on one thread. It parses nothing, times nothing and records nothing:
// each read counts as a reply, which holds for small ones on loopback. With a rate it sleeps until each hit is due.
func floor(j job) (hits int64, err error) {
	runtime.LockOSThread()
	target, err := url.Parse(j.url)
	if err != nil {
		return 0, err
	}
	address, err := netip.ParseAddrPort(target.Host)
	if err != nil || !address.Addr().Is4() {
		return 0, fmt.Errorf("%s is no IPv4 address with a port", target.Host)
	}
	poll, err := unix.EpollCreate1(0)
	if err != nil {
		return 0, err
	}
	watch := func(fd int) error {
		return unix.EpollCtl(poll, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN | unix.EPOLLET, Fd: int32(fd)})
	}
	hit := []byte("GET / HTTP/1.1\r\nHost: " + target.Host + "\r\nUser-Agent: plimsoll\r\nAccept-Encoding: gzip\r\n\r\n")
	var idle []int // in the order of their replies
	for range j.connections {
		fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)
		if err != nil {
			return 0, err
		}
		err = errors.Join(unix.Connect(fd, &unix.SockaddrInet4{Port: int(address.Port()), Addr: address.Addr().As4()}),
			unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1), watch(fd))
		if err != nil {
			return 0, err
		}
		idle = append(idle, fd)
	}
	timer, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, 0)
	if err == nil {
		err = watch(timer)
	}
	events, reply := make([]unix.EpollEvent, 64), make([]byte, 64<<10)
	began, sent, armed := time.Now(), 0., false
	for now := time.Duration(0); now < j.length && err == nil; now = time.Since(began) {
		for ; len(idle) > 0 && (j.rate == 0 || sent <= now.Seconds()*j.rate) && err == nil; sent++ {
			_, err = transfer(unix.SYS_SENDTO, idle[0], hit)
			idle = idle[1:]
		}
		if j.rate > 0 && !armed && err == nil {
			next := max(time.Duration(sent/j.rate*1e9)-time.Since(began), 1)
			err, armed = unix.TimerfdSettime(timer, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(next))}, nil), true
		}
		n, _, interrupted := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(poll), uintptr(unsafe.Pointer(&events[0])), uintptr(len(events)), ^uintptr(0), 0, 0)
		for i := 0; interrupted == 0 && i < int(n) && err == nil; i++ {
			fd, size := int(events[i].Fd), 0
			if fd == timer {
				armed = false
				continue
			}
			if size, err = transfer(unix.SYS_RECVFROM, fd, reply); err == nil && !bytes.HasPrefix(reply[:size], []byte("HTTP/1.1 200")) {
				err = errors.New("a read is not one reply")
			}
			if hits++; j.rate > 0 {
				idle = append(idle, fd)
			} else if err == nil {
				_, err = transfer(unix.SYS_SENDTO, fd, hit)
			}
		}
	}
	return hits, err
}

func transfer(call uintptr, fd int, b []byte) (int, error) {
	n, _, err := unix.RawSyscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), unix.MSG_DONTWAIT, 0, 0)
	if err != 0 {
		return 0, err
	}
	return int(n), nil
}
