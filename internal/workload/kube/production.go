package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// lookEvery is how often the Pods that serve users are checked. The interval is short because the load has to stop
// within 5 seconds, and the Pod that generates the load needs one or two seconds to end.
const lookEvery = time.Second

// Production watches the Pods that serve users and are not under test. These are the Pods of the workload that was
// copied, and the other Pods behind the workload's Services.
type Production struct {
	workload  *Kube
	selectors []string
	// progress counts the Pods of a copy's original. nil: Pods may go.
	progress func(context.Context) (deployed.Progress, error)
	// missing is how many Pods of the original were not Ready when the run began. short is true from an eviction
	// until no more Pods than that are missing.
	missing int
	short   bool
	seen    map[types.UID]served
	// silentAt is when a node of these Pods first stopped reporting; zero: never.
	silentAt time.Time
	// killed are the containers that were OOM-killed before the run, so the load is not the cause of their next kill.
	killed []string
}

// served is the state of a Pod at the last check that found no harm.
type served struct {
	name     string
	ready    bool
	restarts int32
}

// Production returns the Pods that serve users and are not under test. If this user may not list Services, the result
// covers only the Pods of the workload that was copied.
func (k *Kube) Production(ctx context.Context) (*Production, error) {
	return k.subject.ReadProduction(ctx)
}

// ProductionWithOriginal returns the Pods of the workload that was copied, and the other Pods behind that workload's
// Services.
func (k *Kube) ProductionWithOriginal(ctx context.Context) (*Production, error) {
	if !k.IsDeployed() {
		return k.othersOf(ctx, &Production{})
	}
	selector, err := k.Initial.Selector()
	if err != nil {
		return nil, err
	}
	now, err := k.ReadProgress(ctx)
	if err != nil {
		return nil, err
	}
	missing := max(now.Want-now.Ready, 0)
	return k.othersOf(ctx, &Production{selectors: []string{selector}, progress: k.ReadProgress, missing: missing})
}

// othersOf completes p for watching the Pods that serve users, and returns p. It adds the selectors of the workload's
// Services, and records the restarts and the readiness of the selected Pods, so that Disturbed can detect a change.
func (k *Kube) othersOf(ctx context.Context, p *Production) (*Production, error) {
	p.workload = k
	services, _ := k.ServicesSelecting(ctx, k.Template()) // none if this user may not see them
	for _, s := range services {
		p.selectors = append(p.selectors, labels.SelectorFromSet(s.Spec.Selector).String())
	}
	slices.Sort(p.selectors)
	p.selectors = slices.Compact(p.selectors) // most Services select what the original does
	_, err := p.look(ctx)
	return p, err
}

// Disturbed blocks until one of the Pods restarts or is no longer Ready, and returns an error that says so. It returns
// nil once ctx is done. The error is a kubernetes.Evicted if a Pod has been removed and the other Pods have to carry
// its traffic.
func (p *Production) Disturbed(ctx context.Context) error {
	next := time.Tick(lookEvery)
	for ctx.Err() == nil {
		if why, err := p.look(ctx); err == nil && why != nil { // an API server that is away harms nobody
			return why
		}
		select {
		case <-ctx.Done():
		case <-next:
		}
	}
	return nil
}

// AwaitReplaced waits until the evicted live Pods have been replaced. It returns an error if the replacement takes too
// long, or if a Pod restarts or stops being Ready in the meantime.
func (p *Production) AwaitReplaced(ctx context.Context) error {
	if !p.short {
		return nil
	}
	limit := ScheduledWithin + p.workload.File().Workload.Startup
	for began, told := time.Now(), false; ; told = true {
		if why, err := p.look(ctx); err != nil || (why != nil && !errors.As(why, new(kubernetes.Evicted))) {
			return cmp.Or(err, why)
		}
		switch few, err := p.fewer(ctx); {
		case few == "":
			p.short = false
			return err
		case time.Since(began) > limit:
			return fmt.Errorf("%s, %v after an eviction", few, limit)
		case !told:
			p.workload.Say(fmt.Sprintf("the load pauses for up to %v: %s", limit, few))
		}
		if err := pause(ctx); err != nil {
			return err
		}
	}
}

// look lists the Pods and compares them with their state at the previous call. why says how a Pod was disturbed, and is
// nil if none was. err is a failure to read the cluster. look asks for the newest state, because an older list from
// another API server's cache could show a Pod as not yet Ready.
func (p *Production) look(ctx context.Context) (why, err error) {
	now := map[types.UID]*core.Pod{}
	for _, selector := range p.selectors {
		pods, err := p.workload.ListPods(ctx, selector)
		if err != nil {
			return nil, err
		}
		for _, pod := range pods {
			if !p.workload.target.Owns(pod) {
				now[pod.UID] = pod
			}
		}
	}
	for _, pod := range now {
		if p.seen == nil && p.progress != nil {
			for _, kill := range deployed.OOMKills(pod) {
				p.killed = append(p.killed, kill.Container)
			}
		}
		switch was := p.seen[pod.UID]; {
		case was.worse(pod) == "", slices.Contains(p.killed, was.killedSince(pod)):
		case p.progress != nil && kubernetes.OnSilentNode(pod) && p.firstSilence():
			why = kubernetes.Evicted{Who: "live Pod " + pod.Name, How: "is on a node that stopped reporting"}
		default:
			return errors.New(was.worse(pod)), nil
		}
	}
	for uid, was := range p.seen {
		pod := now[uid]
		if p.progress == nil || !was.ready || (pod != nil && !kubernetes.Leaving(pod)) {
			continue
		}
		if few, err := p.fewer(ctx); err != nil {
			return nil, err
		} else if few != "" {
			why = kubernetes.Evicted{Who: "live Pod " + was.name}
		}
	}
	p.seen = map[types.UID]served{}
	p.short = p.short || why != nil
	for uid, pod := range now {
		if !kubernetes.Leaving(pod) {
			p.seen[uid] = served{pod.Name, !deployed.ReadySince(pod).IsZero(), kubernetes.Restarts(pod)}
		}
	}
	return why, nil
}

// firstSilence reports whether less than a minute has passed since a node of these Pods first stopped reporting. The
// first call starts the minute. A lost Spot node or an outage of the API server explains one such event. If nodes stop
// reporting again, the load may be the cause.
func (p *Production) firstSilence() bool {
	if p.silentAt.IsZero() {
		p.silentAt = time.Now()
	}
	return time.Since(p.silentAt) < time.Minute
}

// worse returns a message if the Pod was Ready and has since restarted or stopped being Ready, and "" otherwise. It
// ignores a Pod that is being removed for a routine reason.
func (was served) worse(pod *core.Pod) string {
	switch {
	case kubernetes.Leaving(pod) || !was.ready:
		return ""
	case kubernetes.Restarts(pod) > was.restarts:
		return fmt.Sprintf("live Pod %s restarted", pod.Name)
	case deployed.ReadySince(pod).IsZero():
		return fmt.Sprintf("live Pod %s is no longer Ready", pod.Name)
	}
	return ""
}

// killedSince returns the name of the container whose OOM kill explains why the Pod has restarted or is no longer
// Ready. It returns "" if no OOM kill explains the change.
func (was served) killedSince(pod *core.Pod) (container string) {
	var newest time.Time
	for _, s := range kubernetes.ContainerStatuses(pod) {
		if end := cmp.Or(s.State.Terminated, s.LastTerminationState.Terminated); end != nil &&
			!end.FinishedAt.Time.Before(newest) {
			newest = end.FinishedAt.Time
			container = s.Name
			if end.Reason != "OOMKilled" || (s.State.Running != nil && kubernetes.Restarts(pod) == was.restarts) {
				container = ""
			}
		}
	}
	return container
}

// fewer returns a message with the number of Ready Pods if the original workload lacks more Pods than at the start of
// the run. Otherwise it returns "", as it does if the workload was only scaled down.
func (p *Production) fewer(ctx context.Context) (string, error) {
	now, err := p.progress(ctx)
	if err != nil || now.Ready+p.missing >= now.Want {
		return "", err
	}
	return fmt.Sprintf("only %d of %d Pods of %s are Ready", now.Ready, now.Want, p.workload.Original()), nil
}
