package sidecar

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/observer/connections"
)

// echo is a dependency that sends back what it gets.
type echo struct {
	address        netip.AddrPort
	open, accepted atomic.Int64
}

func listenOnLoopback(t *testing.T) (*net.TCPListener, netip.AddrPort) {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener, netip.MustParseAddrPort(listener.Addr().String())
}

func newEcho(t *testing.T) *echo {
	listener, address := listenOnLoopback(t)
	e := &echo{address: address}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			e.accepted.Add(1)
			e.open.Add(1)
			go func() {
				_, _ = io.Copy(conn, conn)
				e.open.Add(-1)
				_ = conn.Close()
			}()
		}
	}()
	return e
}

// ask sends one byte on a new connection.
func ask(t *testing.T, to netip.AddrPort) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", to.String())
	if err == nil {
		t.Cleanup(func() { _ = conn.Close() })
		_, err = conn.Write([]byte("?"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// replyWithin returns nil if a byte arrives in time.
func replyWithin(conn net.Conn, patience time.Duration) error {
	_ = conn.SetReadDeadline(time.Now().Add(patience))
	_, err := conn.Read(make([]byte, 1))
	return err
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("no " + what)
		}
	}
}

func TestARelayHangsWithoutHarmToTheDependency(t *testing.T) {
	dependency := newEcho(t)
	free, listen := listenOnLoopback(t)
	_ = free.Close()
	plan := Relay{Routes: []Route{{listen, dependency.address}}, Length: 2 * time.Second, Connections: 3}
	plan.Signal = filepath.Join(t.TempDir(), "signal")
	r := plan.start(t.Context(), time.Now())
	old := ask(t, listen)
	if err := replyWithin(old, time.Minute); err != nil {
		t.Fatalf("before the stall: %v", err)
	}

	if err := os.WriteFile(plan.Signal, []byte("now"), 0o600); err != nil {
		t.Fatal(err)
	}
	await(t, "stall", func() bool { return r.report(0, nil, nil).Began > 0 })
	await(t, "end of the dependency's connection", func() bool { return dependency.open.Load() == 0 })
	_ = ask(t, listen).Close() // it gives up
	var waiting []net.Conn
	for range 10 {
		waiting = append(waiting, ask(t, listen))
	}
	outside := netip.MustParseAddrPort("192.0.2.1:5432")
	r.report(time.Hour, []connections.Connection{{To: listen}, {To: outside}}, nil)
	for _, conn := range []net.Conn{old, waiting[0]} {
		if err := replyWithin(conn, 50*time.Millisecond); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("during the stall, a connection is not open and silent: %v", err)
		}
	}

	answered := 0
	for _, conn := range append(waiting, old) {
		if err := replyWithin(conn, time.Minute); err == nil {
			answered++
		} else if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatal("a connection still hangs after the stall")
		}
	}
	if accepted := dependency.accepted.Load(); answered != 3 || accepted != 1+3 {
		t.Errorf("after the stall, %d connections got a reply, and the dependency has had %d", answered, accepted)
	}
	state := r.report(time.Hour, nil, nil)
	if !state.Capped || len(state.Used) != 1 || state.Waiting != 1 || state.Ended-state.Began < plan.Length {
		t.Errorf("%+v", state)
	}
}

func TestABypassRulesTheStallOut(t *testing.T) {
	database := []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:3307")}
	for _, isDuringStall := range []bool{false, true} {
		cache := newEcho(t)
		free, listen := listenOnLoopback(t)
		_ = free.Close()
		plan := Relay{Routes: []Route{{listen, cache.address}}, Length: time.Hour, Connections: 3}
		plan.Signal = filepath.Join(t.TempDir(), "signal")
		r := plan.start(t.Context(), time.Now())
		if !isDuringStall {
			r.report(0, nil, database)
			time.Sleep(2 * signalEvery) // a relay that still looked at its signal would do so again
		}
		if err := os.WriteFile(plan.Signal, []byte("now"), 0o600); err != nil {
			t.Fatal(err)
		}
		if isDuringStall {
			await(t, "stall", func() bool { return r.report(0, nil, nil).Began > 0 })
			r.report(0, nil, database)
		}
		time.Sleep(2 * signalEvery)
		err := replyWithin(ask(t, listen), time.Minute)
		state := r.report(0, nil, nil)
		if err != nil || len(state.Bypassed) != 1 || (state.Began > 0) != isDuringStall {
			t.Errorf("a bypass during the stall (%t) leads to %+v and %v", isDuringStall, state, err)
		}
	}
}

func TestARelayThatCannotListenSaysSo(t *testing.T) {
	taken := newEcho(t).address
	r := Relay{Routes: []Route{{taken, taken}}}.start(t.Context(), time.Now())
	if r.report(0, nil, nil).Problem == "" {
		t.Error("it names no problem")
	}
}
