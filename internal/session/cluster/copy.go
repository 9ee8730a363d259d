package cluster

import (
	"context"
	"slices"

	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// copied is a copy of the workload. It serves nobody, and is deleted at the end.
type copied struct {
	connection
	file scenarios.File
	name string
	// workload is nil before open.
	workload *copies.Copy
	// killed: the live Pods run out of memory at every start. A search needs none of them, as it begins generously.
	killed bool
	// boundary is set by open.
	boundary boundary
}

func newCopy(c connection, file scenarios.File) (subject, error) {
	t, err := deployed.ParseTarget(c.namespace, file.Workload.Object)
	return &copied{connection: c, file: file, name: c.Next.CopyName(t.Object)}, err
}

func (s *copied) traits() traits {
	t := traits{fillsHeaps: true, ownNodes: true, replicas: s.Trials.Replicas, rehearsed: s.file.Traffic,
		unrehearsed: s.ignoresLivePods(), boundary: &s.boundary}
	if s.ownImage().Missing != nil && s.Prometheus.URL != "" { // which may need no image at all
		t.noSidecar = `it needs plimsoll's image, which "plimsoll image" makes`
	}
	if t.rehearsed.Hits, t.waiting = s.harmless(); s.OnlyCopy {
		t.rehearsed.Command = nil
	}
	return t
}

// ignoresLivePods reports whether the run neither waits for the live Pods nor tries its requests on them. The next
// version may have other routes, and may be the remedy for live Pods that fail.
func (s *copied) ignoresLivePods() bool { return s.killed || s.Next != nil }

// harmless splits the hits into those that may go to Pods that serve users, and the others. One GET is no more to live Pods than a
// readiness probe; what may write waits for the copy. So does all that comes from within a mesh, which may refuse a hit to the
// address of a Pod, and all that is meant for a patched copy, whose database is not the live one.
func (s *copied) harmless() (now, later []scenarios.Hit) {
	traffic := s.file.Traffic
	around := traffic.Login != nil || len(traffic.Setup)+len(traffic.Teardown) > 0 // these may write too
	none := s.OnlyCopy || s.ignoresLivePods() || traffic.Learned || around || isPatched(s.file) ||
		s.template.InMesh() ||
		traffic.Protocol == scenarios.GRPCP
	for _, h := range traffic.Hits {
		if !none && h.Visit == "" && slices.Contains([]string{"", "GET", "HEAD"}, h.Method) {
			now = append(now, h)
		} else {
			later = append(later, h)
		}
	}
	return now, later
}

func isPatched(file scenarios.File) bool { return file.Workload.CopyPatch.Reveal() != "" }

func (s *copied) checkRights(ctx context.Context, check rightsCheck) ([]preflight.Missing, error) {
	check.question = onCopy(check.question, s.name)
	missing, err := check.run(ctx)
	if s.Next != nil && !check.counters.ReadsLivePods { // a sidecar measures all that a release is judged by
		missing = slices.DeleteFunc(missing, func(m preflight.Missing) bool { return m.What == preflight.LiveUsage })
	}
	return withUnknown(missing), err
}

func (s *copied) open(ctx context.Context, options kube.Options, c *counters.Counters) (_ *kube.Kube, err error) {
	if s.workload, err = copies.OpenCopy(ctx, s.client, s.file, s.name, options); err != nil {
		return nil, err
	}
	s.workload.OnNodes(s.NodeSelector)
	risks := s.workload.Risks(ctx)
	if err := s.uncopyable(s.workload.Original(), risks); err != nil {
		return nil, err
	}
	var noFence error
	if s.member {
		noFence = errApplicationHasNoFence
	}
	s.boundary = s.decideSharing(ctx, s.workload, s.workload.Shared(), noFence)
	if err := s.checkOwnImage(); err != nil {
		return nil, err
	}
	if err := s.awaitLive(ctx); err != nil {
		return nil, err
	}
	c.LookUp = s.workload.HostsToLookUp(s.boundary.List.Hosts)
	return s.workload.Kube, c.Join(ctx, s.workload, s.Trials.Search || s.Trials.Stretch) // capacity and envelope raise limits too
}

func (s *copied) awaitLive(ctx context.Context) (err error) {
	if s.Trials.Search && s.Next == nil {
		s.killed, err = s.workload.KeepsBeingKilled(ctx)
	}
	if err != nil || s.ignoresLivePods() {
		return err
	}
	return s.awaitReady(ctx, s.workload.Kube)
}

func (s *copied) planText(plan kube.Plan, estimate Estimate, missing []preflight.Missing) *planLines {
	expires := !s.NoGuard && !slices.ContainsFunc(missing, func(m preflight.Missing) bool { return m.CleanUp })
	return copyPlan(s.workload.Original(), plan, s.workload.File(), estimate, missing, expires)
}

// protect needs no guard: the copy has a deadline.
func (s *copied) protect(t *takeover, tools instruments) {
	copy := expiring{Copy: s.workload, run: s.connection, load: tools.load}
	if t.workload = copy; s.file.Traffic.Queue != nil {
		protectQueue(t, copy, tools)
	}
	t.unrestored = "%s in namespace %s, the copy that was tested, may still be there"
}

func (s *copied) trials(tools instruments, bed *testbed.Testbed) trials {
	t := &copyTrials{instruments: tools, copy: s.workload, inMesh: s.template.InMesh(), boundary: &s.boundary,
		peers: peerWatcher{agent: &agent.Peers{Client: s.client, Image: s.image(), Template: s.template}}}
	tools.runner.Workload = stallable{counted{s.workload, tools.counters}, t}
	tools.runner.Load = t.throughService(tools.runner.Load)
	t.alarms.onCopy = []runner.Alarm{s.boundary.breachAlarm(tools.counters.AllContacts)}
	if s.file.Traffic.Queue != nil {
		t.alarms.onCopy = append(t.alarms.onCopy, s.liveBrokerAlarm(tools.counters))
	}
	bed.Follow = func(_ context.Context, limits trial.Settings, soak func(*testbed.Testbed) error) error {
		s.workload.FollowAdvice(bed.Advise(limits))
		return soak(bed)
	}
	bed.Boosts = true // its Pods serve nobody
	bed.Replies = tools.replies
	bed.OwnCalls = &t.own.warning
	bed.OutsideCalls = s.boundary.warnings
	if !isPatched(s.file) { // a patch may give it data
		bed.EmptyVolumes = s.workload.Claims()
	}
	return t
}
