package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// steps notes what a takeover does, and lets some of it fail.
type steps struct {
	done, notices []string
	fails         map[string]error
}

func (s *steps) do(name string) error {
	s.done = append(s.done, name)
	return s.fails[name]
}

func (s *steps) Reserve(context.Context) error { return s.do("lease") }
func (s *steps) Begin(context.Context) error   { return s.do("change") }

// Close fails without time to restore.
func (s *steps) Close(ctx context.Context) error { return cmp.Or(ctx.Err(), s.do("restore")) }

func (s *steps) takeover(t *testing.T, live bool) *takeover {
	t.Helper()
	target, err := deployed.ParseTarget("shop", "deploy/web")
	if err != nil {
		t.Fatal(err)
	}
	return &takeover{
		workload: s, target: target, config: Config{Live: live}, unrestored: "%s in %s", notice: func(text string) { s.notices = append(s.notices, text) },
		startGuard: func(context.Context) (func() error, error) {
			return func() error { return s.do("unguard") }, s.do("guard")
		},
		removeEarlier: func(context.Context) { _ = s.do("clean") },
		rehearse:      func(context.Context) error { return s.do("rehearse") },
		setAlarms:     func(context.Context) error { return s.do("alarms") },
	}
}

// Nothing changes before guard, Lease, rehearsal and alarms are in place; every way out restores; and the guard goes last.
func TestSafeOrder(t *testing.T) {
	const whole = "guard lease clean rehearse alarms change restore unguard"
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		live       bool
		fails      map[string]error
		want, says string
	}{
		"the live object":            {live: true, want: whole},
		"the guard does not start":   {true, map[string]error{"guard": broken}, "guard restore", "--guard=false"},
		"the load has no image then": {true, map[string]error{"guard": agent.ErrImage}, "guard restore", "plimsoll image"},
		"another run has the Lease":  {true, map[string]error{"lease": broken}, "guard lease restore unguard", "broken"},
		"the rehearsal fails":        {true, map[string]error{"rehearse": broken}, "guard lease clean rehearse restore unguard", "nothing was changed: broken"},
		"an alarm is on already":     {true, map[string]error{"alarms": broken}, "guard lease clean rehearse alarms restore unguard", "nothing was changed: broken"},
		"the first change fails":     {true, map[string]error{"change": broken}, whole, "broken"},
		"the guard outlives a failed restore": {true, map[string]error{"restore": broken}, "guard lease clean rehearse alarms change restore",
			"run: plimsoll restore deploy/web -n shop"},
		"a guard that stays is no failure": {true, map[string]error{"unguard": broken}, whole, "broken"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &steps{fails: c.fails}
			order := s.takeover(t, c.live)
			err := order.begin(t.Context())
			if err == nil {
				err = order.end()
			}
			if got := strings.Join(s.done, " "); got != c.want {
				t.Errorf("did  %s\nwant %s", got, c.want)
			}
			if said := fmt.Sprint(fault.Message(cmp.Or(err, errors.New(""))), s.notices); !strings.Contains(said, c.says) || c.says == "" && err != nil {
				t.Errorf("said %s, want %q", said, c.says)
			}
			if left := fault.KindOf(err) == fault.Restore; left != (c.fails["restore"] != nil) {
				t.Errorf("not restored: %v, after %v", left, err)
			}
		})
	}
}

// Ctrl-C ends the steps, and not the restoring.
func TestInterruptedTakeoverRestores(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	s := &steps{fails: map[string]error{"guard": ctx.Err()}}
	err := s.takeover(t, true).begin(ctx)
	if got := strings.Join(s.done, " "); got != "guard restore" || err == nil || fault.KindOf(err) == fault.Restore {
		t.Errorf("did %s: %v", got, err)
	}
}
