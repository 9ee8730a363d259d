package counters

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/plimsoll/plimsoll/internal/kubernetes/sidecar"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/trial"
)

func TestSidecarRecovery(t *testing.T) {
	broken := &sidecar.Unreadable{Why: "it ended"}
	otherUser := &sidecar.Unreadable{Why: "permission denied", Users: map[string]sidecar.User{"app": {UID: 33}}}
	for name, c := range map[string]struct {
		world
		// worked: they have read a Pod before. errs end the tries, one each.
		worked bool
		errs   []error
		// want has the user of the sidecar, or "none", for each try. A + marks one that needs new Pods.
		want, source, fails string
	}{
		"nothing is wrong":               {want: "0", source: Sidecar},
		"the container changes user":     {errs: []error{otherUser}, want: "0 +33", source: Sidecar},
		"no user can read it":            {world: world{reader: true}, errs: []error{otherUser, otherUser, otherUser}, want: "0 +33 +33 +none", source: Reader},
		"it has never worked":            {world: world{reader: true}, errs: []error{broken}, want: "0 +none", source: Reader},
		"one failure is chance":          {worked: true, errs: []error{broken}, want: "0 +0", source: Sidecar},
		"two in a row are not":           {world: world{reader: true}, worked: true, errs: []error{broken, broken}, want: "0 +0 +none", source: Reader},
		"it ends during the load":        {world: world{reader: true, pods: fakeCopy{trouble: "it ended"}}, want: "0 +none", source: Reader},
		"the service must be PID 1":      {world: world{reader: true, pods: fakeCopy{crashes: func(with bool) bool { return with }}}, want: "0 +none", source: Reader},
		"the service crashes anyway":     {world: world{pods: fakeCopy{crashes: func(bool) bool { return true }}}, want: "0", source: Sidecar},
		"the reader fails too":           {world: world{Config: withPrometheus(), reader: true, unread: Reader}, errs: []error{broken}, want: "0 +none", source: Prometheus},
		"there is no other source":       {errs: []error{broken}, want: "0", source: Sidecar, fails: "no further trial could pass"},
		"another error is not its fault": {errs: []error{errors.New("an alarm")}, want: "0", source: Sidecar, fails: "an alarm"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				counters, err := c.open(t)
				if err != nil {
					t.Fatal(err)
				}
				defer counters.Close()
				counters.sidecars.worked = c.worked
				var tries []string
				_, err = counters.RunTrial(t.Context(), trial.Step{}, func(context.Context, trial.Step) (o trial.Observation, err error) {
					c.pods.running = c.pods.next
					if tries = append(tries, describe(c.pods.running, counters.TakeStale())); len(tries) <= len(c.errs) {
						err = c.errs[len(tries)-1]
					}
					return o, err
				})
				if got := strings.Join(tries, " "); got != c.want || counters.kind.name != c.source {
					t.Errorf("tried %q and ended with %s; want %q and %s", got, counters.kind.name, c.want, c.source)
				}
				if (err != nil) != (c.fails != "") || !strings.Contains(fmt.Sprint(err), c.fails) {
					t.Errorf("%v, want %q", err, c.fails)
				}
			})
		})
	}
}

func describe(s copies.Sidecars, fresh bool) (text string) {
	if fresh {
		text = "+"
	}
	if len(s.Containers) == 0 {
		return text + "none"
	}
	return text + fmt.Sprint(*s.Containers[0].SecurityContext.RunAsUser)
}

// After a start without them, the Pods that run have none.
func TestSidecarsReturnIfTheyWereNotTheCause(t *testing.T) {
	w := world{pods: fakeCopy{crashes: func(bool) bool { return true }}}
	c, err := w.open(t)
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.RunTrial(t.Context(), trial.Step{}, func(context.Context, trial.Step) (trial.Observation, error) { return trial.Observation{}, nil })
	if stale := c.TakeStale(); err != nil || !stale || len(w.pods.next.Containers) != 1 {
		t.Errorf("%v; the next trial gets new Pods: %v, with %d sidecars", err, stale, len(w.pods.next.Containers))
	}
}
