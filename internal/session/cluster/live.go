package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/internal/session/testbed"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/counters"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// live is the user's own object. Its Pods serve users, and it is restored at the end.
type live struct {
	connection
	file scenarios.File
	// guarded: the namespace has what a guard needs.
	guarded bool
	// workload is nil before open.
	workload *kube.Live
}

func newLive(ctx context.Context, c connection, file scenarios.File) subject {
	s := &live{connection: c, file: file}
	if !c.NoGuard {
		why := agent.WhyNoAccount(ctx, c.client, c.namespace, agent.GuardAccount)
		if s.guarded = why == ""; !s.guarded {
			c.sayNoGuard(why)
		}
	}
	return s
}

func (s *live) traits() traits {
	return traits{noSidecar: "--live adds no container to your Pods", hasURL: s.file.Traffic.URL != "", guarded: s.guarded,
		replicas: s.file.Workload.Replicas, rehearsed: s.file.Traffic, boundary: &boundary{}}
}

func (s *live) checkRights(ctx context.Context, check rightsCheck) ([]preflight.Missing, error) {
	return check.run(ctx)
}

// open refuses to take Pods from the workload.
func (s *live) open(ctx context.Context, options kube.Options, _ *counters.Counters) (_ *kube.Kube, err error) {
	if s.workload, err = kube.OpenLive(ctx, s.client, s.file, options); err != nil {
		return nil, err
	}
	stated, now := s.file.Workload.Replicas, s.workload.OriginalReplicas()
	if t := s.workload.Original(); !t.OnEveryNode && stated < now && !slices.Contains(s.Allow, allow.ScaleDown) {
		return nil, fault.WithRemedy(fault.BadInput(fmt.Errorf("--live would scale %s from %d replicas down to the %d of the scenario file", t, now, stated)),
			fault.Allow("correct workload.replicas, or", allow.ScaleDown))
	}
	return s.workload.Kube, s.awaitReady(ctx, s.workload.Kube)
}

func (s *live) planText(plan kube.Plan, estimate Estimate, missing []preflight.Missing) *planLines {
	b := &planLines{}
	t := s.workload.Target()
	fmt.Fprintf(&b.short, "%s in namespace %s itself will change (--live)\n", t, t.Namespace)
	if plan.Leftover != "" {
		b.line("first", "restores what run %s left changed", printable.Line(plan.Leftover))
	}
	var changed []string
	for _, c := range plan.Changes {
		changed = append(changed, c.Object)
		b.detail("changes", "%s", c.Object)
		for text := range strings.Lines(c.Text) {
			b.detail("", "  %s", printable.Line(strings.TrimSuffix(text, "\n")))
		}
	}
	if len(changed) > 0 {
		b.line("changes", "%s; --dry-run shows how", strings.Join(changed, ", "))
	}
	b.sends(s.workload.File(), estimate)
	rollouts := ", each with a rollout"
	if !s.Trials.Search {
		rollouts = ""
	}
	b.line("takes", "%s%s; restoring takes up to %v more", estimate, rollouts, s.restoreTimeout())
	if s.Coexistence.wanted() && len(plan.Changes) > 1 {
		b.line("then", "runs one more trial with the autoscalers %s (--coexistence)",
			map[string]string{CoexistAsIs: "as they are", coexistSuggested: "changed as plimsoll compat suggests"}[s.Coexistence.Mode])
	}
	b.line("restores", "everything: at the end, after a failure and on Ctrl-C.")
	b.line("", "If the run is killed, the next run does, or: plimsoll restore %s%s", t, s.client.Context.Flags(t.Namespace))
	b.lack(missing)
	if len(plan.Services) > 0 {
		b.line("WARNING", "it gets live traffic through %s, and trials with low limits slow its Pods down or kill them;", strings.Join(plan.Services, ", "))
		b.line("", "without --live, plimsoll tests a copy that gets none")
	}
	return b
}

func (s *live) protect(t *takeover, tools instruments) {
	t.workload, t.unrestored = s.workload, "could not confirm that %s in namespace %s is restored"
	if s.guarded {
		t.startGuard = (&agent.GuardJob{Client: s.client, Namespace: s.namespace, Image: s.image(), Args: []string{t.target.String(), "--run", s.workload.Run()},
			AtMost: tools.podsLiveFor, Labels: agentLabels(t.target), Template: s.template, Notice: s.Tell.Notice}).Start
	}
}

func (s *live) trials(tools instruments, bed *testbed.Testbed) trials {
	tools.runner.Workload = s.workload
	if s.Coexistence.wanted() {
		bed.Coexist = coexisting{live: s, tools: tools}.run
	}
	return liveTrials{tools}
}

// liveTrials need only the alarms.
type liveTrials struct{ instruments }

func (t liveTrials) RunTrial(ctx context.Context, step trial.Step) (trial.Observation, error) {
	return t.runUnderAlarms(ctx, step)
}

func (liveTrials) end() {}
