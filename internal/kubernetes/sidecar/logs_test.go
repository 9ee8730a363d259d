package sidecar

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/observer/connections"
	"github.com/plimsoll/plimsoll/scenarios"
)

func targets() []observer.Target {
	return []observer.Target{{Container: "app", Pod: observer.Pod{Name: "web-1", UID: "1", ContainerID: "a",
		CPULimit: new(scenarios.MilliCPU(125)), MemoryLimit: new(64 * scenarios.MiB)}}}
}

// logsOf follows a sidecar that started 3 s ago, and whose container uses 0.1 cores. change alters the row of a second.
func logsOf(t *testing.T, change func(second int, r *row)) *Logs {
	began := time.Now().Add(-3 * time.Second)
	l := &Logs{SidecarOf: func(string) string { return "sidecar" }}
	l.Follow = func(ctx context.Context, _ observer.Pod, _ string, each func([]byte)) {
		for second := 0; sleep.For(ctx, time.Until(began.Add(time.Duration(second)*time.Second))); second++ {
			at := time.Duration(second) * time.Second
			r := row{Written: at, Received: new(scenarios.Bytes(1000 * second)), Readings: []reading{{Container: "app", At: at, Sample: &observer.Sample{
				CPU: new(at / 10), Periods: new(int64(10 * second)), ThrottledPeriods: new(int64), OOMKills: new(int64), WorkingSet: new(scenarios.MiB),
				CPULimit: new(scenarios.MilliCPU(130)), MemoryLimit: new(64 * scenarios.MiB), // systemd has rounded the quota up
			}}}}
			change(second, &r)
			text, _ := json.Marshal(r)
			each(text)
		}
	}
	t.Cleanup(l.Close)
	return l
}

func TestTwoTrialsOnOnePod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := logsOf(t, func(second int, r *row) {
			r.Readings[0].Ended, r.Readings[0].Mapped = min(second/5, 1), scenarios.Bytes(second/20)*30*scenarios.MiB
			r.Connections = []connections.Connection{{Inode: 1, Waiting: second > 4, Sent: uint32(second), Received: uint32(second)}}
		})
		for i, want := range []struct {
			samples, ended int
			mapped         bool
		}{{15, 1, false}, {12, 0, true}} { // 3 s before and 11 s, then the last of those and 11 s
			w, from := l.Watch(targets), time.Now()
			if err := l.AwaitReadable(t.Context(), targets); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10500*time.Millisecond - time.Since(from))
			to := time.Now()
			s := w.Stop(t.Context())[0]
			use, problems := observer.Use(s, from, to, i == 0)
			if len(s.Samples) != want.samples || s.Ended != want.ended || (s.MappedBeside != nil) != want.mapped || time.Since(to) > time.Second {
				t.Errorf("trial %d: %d samples, %d ended, mapped %v, closed in %v", i, len(s.Samples), s.Ended, s.MappedBeside, time.Since(to))
			}
			if len(problems) > 0 || *use.CPU != 0.1 || *use.PodReceived != 1000 || use.Source != Source {
				t.Errorf("trial %d: %v, %+v", i, problems, use)
			}
			if peers := l.Peers(targets()[0], from.Add(time.Millisecond), from, to); len(peers) != 1 || (peers[0].Waiting > 0.8) != (i == 0) {
				t.Errorf("trial %d: %+v; what waited before the load is idle", i, peers)
			}
		}
	})
}

func TestPeersOfATrialThatIsLostAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := logsOf(t, func(second int, r *row) {
			r.Connections = []connections.Connection{{Inode: 1, Waiting: second > 3, Sent: uint32(second), Received: uint32(second)}}
		})
		defer l.Watch(targets).Stop(t.Context())
		ready := time.Now().Add(time.Millisecond)
		time.Sleep(4500 * time.Millisecond)
		if peers := l.Peers(targets()[0], ready, ready.Add(3*time.Second), ready.Add(time.Minute)); len(peers) != 1 || peers[0].Waiting != 1 {
			t.Errorf("%+v", peers)
		}
	})
}

// A container without a probe is Ready for a moment, and is killed between two rows. Its Pod says so 10 s later.
func TestKilledBeforeItWasSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := logsOf(t, func(_ int, r *row) { r.Readings[0] = reading{Container: "app", Problem: outOfSight} })
		defer l.Watch(targets).Stop(t.Context())
		told := time.Now().Add(10 * time.Second)
		running := func() []observer.Target {
			if time.Now().After(told) {
				return nil
			}
			return targets()
		}
		if err := l.AwaitReadable(t.Context(), running); err != nil {
			t.Error(err)
		}
		if err := l.AwaitReadable(t.Context(), targets); err == nil {
			t.Error("a container that stays out of sight is readable")
		}
	})
}

func TestAwaitReadable(t *testing.T) {
	denied := reading{Container: "app", Problem: "it runs as another user, 7:8", RunsAs: &User{7, 8}}
	for name, c := range map[string]struct {
		change func(int, *row)
		why    string
		users  int
	}{
		"denied for a moment": {func(second int, r *row) {
			if second < 5 {
				r.Readings[0] = denied
			}
		}, "", 0},
		"another user":           {func(_ int, r *row) { r.Readings[0] = denied }, "container app: it runs as another user", 1},
		"another memory limit":   {func(_ int, r *row) { *r.Readings[0].Sample.MemoryLimit = 0 }, "its memory limit was", 0},
		"another CPU limit":      {func(_ int, r *row) { *r.Readings[0].Sample.CPULimit = 2000 }, "its CPU limit was", 0},
		"a node without a quota": {func(_ int, r *row) { *r.Readings[0].Sample.CPULimit = 0 }, "", 0},
		"silent":                 {func(_ int, r *row) { r.Readings = nil }, "no row", 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := logsOf(t, c.change)
			w := l.Watch(targets)
			defer w.Stop(t.Context())
			err := l.AwaitReadable(t.Context(), targets)
			u, _ := errors.AsType[*Unreadable](err)
			if (err == nil) != (c.why == "") || u != nil && (!strings.Contains(u.Why, c.why) || len(u.Users) != c.users) {
				t.Errorf("%s: %v, %+v", name, err, u)
			}
			if (l.Denied(targets()) != nil) != (c.users > 0) {
				t.Errorf("%s: denied: %v", name, l.Denied(targets()))
			}
		})
	}
}
