package container

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// instance is the container of a service in one trial. It is zero before that is made.
type instance struct {
	id, sidecar string
	addresses   []netip.Addr
	started     time.Time
	// startup is set if it was ready. Otherwise refusal says why it was not.
	ready   bool
	startup time.Duration
	refusal string
	exit    *workload.Exit
	// lost says why nobody knows whether it still runs.
	lost error
	// unwatch ends the watch for its exit, and waits for that.
	unwatch func()
}

func (p *Project) instanceOf(s *service) instance {
	p.mu.Lock()
	defer p.mu.Unlock()
	return s.now
}

func (p *Project) update(s *service, change func(*instance)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change(&s.now)
}

func (p *Project) discard(ctx context.Context, s *service) error {
	was := p.instanceOf(s)
	if was.unwatch != nil {
		was.unwatch()
	}
	p.update(s, func(i *instance) { *i = instance{} })
	if err := p.remove(ctx, was.sidecar); err != nil {
		return err
	}
	return p.remove(ctx, was.id)
}

// watchExit notes how the container of s ends. The context that it returns is done then.
func (p *Project) watchExit(s *service, id string) context.Context {
	watching, unwatch := context.WithCancel(context.Background())
	running, ended := context.WithCancel(context.Background())
	p.update(s, func(i *instance) { i.unwatch = func() { unwatch(); <-running.Done() } })
	go func() {
		defer ended()
		exit, err := p.awaitExit(watching, s, id)
		p.update(s, func(i *instance) {
			if i.lost = err; err == nil {
				exit.BeforeReady, i.exit = !i.ready, &exit
			}
		})
	}()
	return running
}

func (p *Project) awaitExit(ctx context.Context, s *service, id string) (workload.Exit, error) {
	wait := p.api.ContainerWait(ctx, id, client.ContainerWaitOptions{})
	select {
	case <-wait.Result:
	case err := <-wait.Error:
		return workload.Exit{}, err
	}
	exit := workload.Exit{Container: s.measuredAs, At: time.Now(), Reason: workload.ExitedError}
	for line := range p.lines(ctx, id, s.Tty, client.ContainerLogsOptions{Tail: "20"}) {
		exit.Output = append(exit.Output, fmt.Sprintf("%.500s", p.secrets.Foreign(line)))
	}
	found, err := p.api.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return exit, err
	}
	if exit.Code = found.Container.State.ExitCode; found.Container.State.OOMKilled {
		exit.Reason = workload.OOMKilled
	} else if exit.Code == 0 {
		exit.Reason = workload.Completed
	}
	return exit, nil
}

// Instances lacks the services that were not started, because one that they depend on had failed.
func (p *Project) Instances() (all []workload.Instance) {
	for n, s := range p.measured() {
		now := p.instanceOf(s)
		if now.started.IsZero() {
			continue
		}
		i := workload.Instance{Target: targetOf(s, now), Refusal: now.refusal}
		if n == 0 && len(now.addresses) > 0 {
			i.Address = netip.AddrPortFrom(now.addresses[0], uint16(p.Workload.Port)).String()
		}
		if now.exit != nil { // a kubelet would restart it
			i.Restarts = 1
		}
		all = append(all, i)
	}
	return all
}

// targetOf names the sidecar as long as that writes rows. It ends with the container, whose processes it shares.
func targetOf(s *service, now instance) observer.Target {
	t := observer.Target{Container: s.measuredAs, Pod: observer.Pod{UID: now.id}}
	if now.exit == nil {
		t.Pod.Name, t.Pod.ContainerID = s.Name, now.sidecar
	}
	return t
}

// Exits are those of the measured services.
func (p *Project) Exits() (all []workload.Exit) {
	for _, s := range p.measured() {
		if exit := p.instanceOf(s).exit; exit != nil {
			all = append(all, *exit)
		}
	}
	slices.SortStableFunc(all, func(a, b workload.Exit) int { return a.At.Compare(b.At) })
	return all
}

// Doubts are about containers that somebody removed, or that the engine lost.
func (p *Project) Doubts() (all []trial.Doubt) {
	for _, s := range p.services {
		if err := p.instanceOf(s).lost; err != nil {
			all = append(all, trial.Doubt{Kind: trial.NodeDisturbed, Text: fmt.Sprintf("the engine lost the container of %s: %v", s.Name, err)})
		}
	}
	return all
}

// Startups has the time until Ready of each measured service that was.
func (p *Project) Startups() map[string]time.Duration {
	all := map[string]time.Duration{}
	for _, s := range p.measured() {
		if now := p.instanceOf(s); now.ready {
			all[s.Name] = now.startup
		}
	}
	return all
}

// Broken says what has failed besides the limits under test: a service that is not tuned, or one that is no server.
func (p *Project) Broken() error {
	for n, s := range p.services {
		switch now := p.instanceOf(s); {
		case s.measuredAs != "" && n > 0 && now.exit != nil && now.exit.Reason == workload.Completed:
			return fault.BadInput(fmt.Errorf("service %s ends by itself, so a load can't size it: add --keep %[1]s", s.Name))
		case s.measuredAs != "" || slices.ContainsFunc(p.Exits(), func(e workload.Exit) bool { return now.exit == nil || e.At.Before(now.exit.At) }):
		case now.exit != nil && now.exit.Reason != workload.Completed:
			return fault.WithRemedy(fmt.Errorf("service %s, which is not tuned, ended with code %d (%s)", s.Name, now.exit.Code, now.exit.Reason),
				fault.Remedy{Text: ". Its last output:\n  " + strings.Join(now.exit.Output, "\n  ")})
		case !now.ready && now.refusal != "":
			return fmt.Errorf("service %s, which is not tuned, was not ready within workload.startup (%v): %s", s.Name, p.Workload.Startup, now.refusal)
		}
	}
	return nil
}
