package kube

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/trial"
)

// Tracker finds every end of a container once in the states of Pods, however often, late or out of order they arrive.
// Ends that no state shows are unseen. It is safe for concurrent use.
type Tracker struct {
	mu   sync.Mutex
	pods map[types.UID]*pod
	// belongs selects the Pods of the trial.
	belongs func(*corev1.Pod) bool
	// notices since Begin; pressed nodes are short of memory now.
	notices []notice
	pressed map[string]bool
	// how often each Event has occurred
	events map[types.UID]int32
	// By the Pod's UID, since Begin. The Pod may arrive later.
	killings  map[types.UID][]killing
	unstarted map[types.UID]unstarted
}

// NewTracker returns an empty tracker. Until Begin every Pod belongs.
func NewTracker() *Tracker {
	return &Tracker{
		pods: map[types.UID]*pod{}, pressed: map[string]bool{}, events: map[types.UID]int32{},
		killings: map[types.UID][]killing{}, unstarted: map[types.UID]unstarted{},
		belongs: func(*corev1.Pod) bool { return true },
	}
}

// End of a container
type End struct {
	Pod       observer.Pod
	Container string
	// At may be a few seconds late.
	At     time.Time
	Reason observer.EndReason
	// Code as in a shell; may be nil.
	Code *int
	// BeforeReady: the container had not been Ready.
	BeforeReady bool
	// Text of the kubelet or the runtime; may be empty.
	Text string
}

// Begin starts a trial. From now on only Pods count for which belongs is true (nil: all) and that are not being
// deleted. Call it after a list, just before the trial's change. belongs is called at every reading, so it may learn
// the new revision later.
func (t *Tracker) Begin(belongs func(*corev1.Pod) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if belongs == nil {
		belongs = func(*corev1.Pod) bool { return true }
	}
	t.belongs, t.notices = belongs, nil
	clear(t.killings)
	clear(t.unstarted)
	for _, p := range t.pods {
		p.begin()
	}
}

// Pod adds the state of a new or changed Pod.
func (t *Tracker) Pod(at time.Time, p *corev1.Pod) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.take(at, p)
}

// Gone records a deletion. stale: p is from before a gap in the watch (client-go's DeletedFinalStateUnknown).
func (t *Tracker) Gone(at time.Time, p *corev1.Pod, stale bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.take(at, p).leave(stale)
}

func (t *Tracker) take(at time.Time, p *corev1.Pod) *pod {
	known := t.pods[p.UID]
	if known == nil {
		known = &pod{containers: map[string]*container{}}
		t.pods[p.UID] = known
	}
	known.take(at, p)
	return known
}

// Ends returns the unexpected ends since Begin, by time.
func (t *Tracker) Ends() []End {
	t.mu.Lock()
	defer t.mu.Unlock()
	var all []End
	for _, p := range t.trialPods() {
		all = append(all, t.ends(p)...)
	}
	slices.SortStableFunc(all, func(a, b End) int { return a.At.Compare(b.At) })
	return all
}

// Restarts returns how often a container has restarted since Begin, seen or not.
func (t *Tracker) Restarts(uid, name string) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.pods[types.UID(uid)]; p != nil && p.containers[name] != nil {
		return p.containers[name].restarts()
	}
	return 0
}

// Doubts returns reasons since Begin to distrust the trial.
func (t *Tracker) Doubts() []trial.Doubt {
	t.mu.Lock()
	defer t.mu.Unlock()
	var all []trial.Doubt
	for _, p := range t.trialPods() {
		all = append(all, t.doubts(p)...)
	}
	return append(all, t.disturbed()...)
}

func (t *Tracker) trialPods() []*pod {
	var all []*pod
	for _, p := range t.pods {
		if !p.past && t.belongs(p.last) {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, func(a, b *pod) int {
		return cmp.Or(cmp.Compare(a.last.Name, b.last.Name), cmp.Compare(a.last.UID, b.last.UID))
	})
	return all
}

type pod struct {
	last *corev1.Pod
	// past: of an earlier trial. unseen: it went while nobody watched.
	past, gone, unseen bool
	// deleting and evicted never become false again.
	deleting, evicted bool
	evictedFor        string
	containers        map[string]*container
}

// container is a container through its restarts. An instance has a number, the restart count, and the runtime's ID.
type container struct {
	// an init container that must end before others start
	once bool
	// base is the latest instance at Begin; baseEnded: it had ended by then. latest is the largest number since.
	base, latest int32
	baseEnded    bool
	// ids are the instances since Begin, also the one that ran then. before has earlier ones.
	ids    []instance
	ends   []*ended
	before map[string]bool
	// ready has the instances that were Ready.
	ready map[string]bool
}

type instance struct {
	id     string
	number int32
}

type ended struct {
	id     string
	number int32
	at     time.Time
	state  corev1.ContainerStateTerminated
	// when the end was first seen
	beforeReady, deleting, evicted bool
}

func (p *pod) take(at time.Time, state *corev1.Pod) {
	p.last = state
	p.deleting = p.deleting || state.DeletionTimestamp != nil
	if why := kubernetes.Disruption(state); why != "" {
		p.evicted, p.evictedFor = true, why
	}
	once := map[string]bool{}
	for _, c := range state.Spec.InitContainers {
		once[c.Name] = !kubernetes.IsSidecar(c)
	}
	for _, s := range kubernetes.ContainerStatuses(state) {
		c := p.containers[s.Name]
		if c == nil {
			c = &container{before: map[string]bool{}, ready: map[string]bool{}}
			p.containers[s.Name] = c
		}
		c.once = once[s.Name]
		for _, e := range c.take(s) {
			e.at, e.deleting, e.evicted = at, p.deleting, p.evicted
		}
	}
}

// leave records that the Pod has gone; unseen: without its last state.
func (p *pod) leave(unseen bool) {
	if !p.gone {
		p.gone, p.unseen = true, unseen
	}
}

func (p *pod) begin() {
	if p.gone || p.deleting {
		p.past = true
	}
	for _, c := range p.containers {
		c.begin()
	}
}

func (c *container) begin() {
	c.base, c.baseEnded = c.latest, false
	var newest *instance
	for _, e := range c.ends {
		c.before[e.id] = true
		c.baseEnded = c.baseEnded || e.number == c.latest
	}
	for _, i := range c.ids {
		if !c.before[i.id] && (newest == nil || i.number > newest.number) {
			newest = &i
		}
		c.before[i.id] = true
	}
	c.ids, c.ends = nil, nil
	// At most one instance still runs. The others ended unseen, in the trial before.
	if newest != nil && !c.baseEnded {
		delete(c.before, newest.id)
		c.ids = []instance{*newest}
	}
}

// take adds a status and returns new ends.
func (c *container) take(s corev1.ContainerStatus) []*ended {
	c.latest = max(c.latest, s.RestartCount)
	running := s.State.Running != nil
	if running && s.ContainerID != "" {
		c.see(s.ContainerID, s.RestartCount)
		if s.Ready {
			c.ready[s.ContainerID] = true
		}
	}
	var fresh []*ended
	if t := s.State.Terminated; t != nil {
		fresh = c.end(fresh, s.RestartCount, t)
	}
	if t := s.LastTerminationState.Terminated; t != nil {
		number := s.RestartCount - 1
		if s.State.Waiting != nil { // the next instance does not exist yet
			number = s.RestartCount
		}
		fresh = c.end(fresh, number, t)
	}
	return fresh
}

func (c *container) see(id string, number int32) {
	if !c.before[id] && !slices.ContainsFunc(c.ids, func(i instance) bool { return i.id == id }) {
		c.ids = append(c.ids, instance{id, number})
	}
}

// end appends to fresh if the end is new.
func (c *container) end(fresh []*ended, number int32, t *corev1.ContainerStateTerminated) []*ended {
	id := t.ContainerID
	if id == "" { // the kubelet lost the container
		id = fmt.Sprintf("lost:%d:%d", number, t.FinishedAt.Unix())
	}
	if c.before[id] || slices.ContainsFunc(c.ends, func(e *ended) bool { return e.id == id }) {
		return fresh
	}
	c.see(id, number)
	e := &ended{id: id, number: number, state: *t, beforeReady: !c.ready[id]}
	c.ends = append(c.ends, e)
	return append(fresh, e)
}

// restarts since Begin
func (c *container) restarts() int {
	instances := len(c.ids) - 1
	if c.baseEnded {
		instances++
	}
	return max(int(c.latest-c.base), instances, 0)
}

// unseen is the least number of ends since Begin that no status showed. It is the larger of two counts: a dead
// container can lose the restart count, and an ID can be missed between two states.
//
// By number, latest − base ends are due, one less if the first was seen before Begin. By ID, only one instance without
// an end can still run.
func (c *container) unseen() int {
	due := int(c.latest - c.base)
	if c.baseEnded && due > 0 {
		due--
	}
	shown := lists.Count(c.ends, func(e *ended) bool { return e.number < c.latest })
	return max(due-shown, len(c.ids)-len(c.ends)-1, 0)
}

func (p *pod) identity(id string) observer.Pod {
	return observer.Pod{
		Namespace: p.last.Namespace, Name: p.last.Name, UID: string(p.last.UID), Node: p.last.Spec.NodeName, ContainerID: kubernetes.ContainerID(id),
	}
}
