// Package survey proposes requests and limits for live workloads from production's evidence alone. It only reads.
//
//	survey.go    what is read once for all workloads
//	past.go      the past of a workload, which "tune" shares
//	evidence.go  the readings of one workload
//	proposal.go  its values, its autoscalers and its saving
//	owners.go    which workloads are left to others
package survey

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/scan"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/production"
	"github.com/plimsoll/plimsoll/internal/sizing/choices"
	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Scope chooses workloads.
type Scope struct {
	// Namespace is empty for all.
	Namespace string
	// Selector has labels of the workloads, and Only names one; both may be empty.
	Selector string
	Only     deployed.Target
	// WithManaged proposes values for system components, add-ons and what operators own too.
	WithManaged bool
}

// Survey is what the API server says of the workloads in a scope.
type Survey struct {
	// Reading has all workloads of the namespaces, also those that the scope leaves out.
	Reading   ranking.Reading
	scope     Scope
	workloads []*deployed.Listed
	around    snapshot.Around
	// namespaces are those of the workloads.
	namespaces map[string]deployed.Namespace
	// copies are under test now. They get no row.
	copies map[name]bool
}

// Read needs only the right to list Pods. Reading.Unread names what else is missing.
func Read(ctx context.Context, c *kubernetes.Client, scope Scope) (*Survey, error) {
	if err := deployed.CheckSelector(scope.Selector); err != nil {
		return nil, err
	}
	began := time.Now().UTC() // later samples may be of Pods that the list lacks
	reading, pods, err := scan.Read(ctx, c, scope.Namespace)
	if err != nil {
		return nil, err
	}
	s := &Survey{Reading: reading, scope: scope, copies: map[name]bool{}}
	s.Reading.At = began
	for i := range pods {
		if pod := &pods[i]; deployed.IsOfACopy(pod) {
			kind, owner := kubernetes.Owner(pod)
			s.copies[name{pod.Namespace, kind, owner}] = true
		}
	}
	if s.workloads, err = deployed.List(ctx, c, scope.Namespace, scope.Selector, pods); err != nil {
		s.unread("workloads, which get no values", err)
	}
	if scope.Only.Object != "" {
		s.workloads = slices.DeleteFunc(s.workloads, func(w *deployed.Listed) bool {
			return w.Original() != scope.Only
		})
	}
	s.around = snapshot.ReadAround(ctx, c, scope.Namespace)
	return s, s.readNamespaces(ctx, c)
}

func (s *Survey) unread(what string, err error) {
	s.Reading.Unread = append(s.Reading.Unread, what+": "+strings.ReplaceAll(fault.Message(err), "\n", "; "))
}

// Oldest are a few workloads with running Pods. A Prometheus of this cluster should know one of them.
func (s *Survey) Oldest() []production.Workload {
	const few = 3
	running := slices.DeleteFunc(slices.Clone(s.workloads), func(w *deployed.Listed) bool { return len(w.Pods) == 0 })
	slices.SortStableFunc(running, func(a, b *deployed.Listed) int { return cmp.Compare(b.Age(), a.Age()) })
	return lists.Map(running[:min(len(running), few)], func(w *deployed.Listed) production.Workload {
		return inMetrics(w.Original())
	})
}

// Sources say where else the evidence comes from.
type Sources struct {
	// Metrics has no URL if there is no Prometheus.
	Metrics   production.Metrics
	Histories *Histories
	// Named: the user has named that Prometheus, so a mistake in its flags is an error.
	Named bool
	// Exec allows cat in the live Pods.
	Exec bool
	// Earlier is a reading of Scope.Only from before the tests of other workloads; it may be zero.
	Earlier deployed.Reading
	// File has the user's settings for Scope.Only; nil: the defaults.
	File *scenarios.File
	// Choices are the flags that replace the tuning of the file, or the default tuning.
	Choices choices.Given
	// Watched is what Scope.Only has used while a test was tried. Without a day of evidence, that may
	// raise its requests, and never lowers them.
	Watched []trial.LiveUse
	// Tried: a test was begun. If it ended before anything was watched, the usage of now stands in.
	Tried bool
}

// workloadsAtOnce may run cat, or read their ConfigMaps.
const workloadsAtOnce = 4

// Propose ranks the workloads, and has a proposal for each in the scope. The one that saves most comes first.
func (s *Survey) Propose(ctx context.Context, from Sources) (ranking.Ranking, error) {
	all, err := s.withHistories(ctx, from)
	if err != nil && from.Named {
		return ranking.Ranking{}, err
	}
	for _, u := range s.around.Unread {
		if u.Kind != autoscaling.VPAs && len(s.workloads) > 0 { // the reading names those
			s.unread("what new values may conflict with", errors.New(u.Why))
		}
	}
	proposals := make([]trial.Proposal, len(all))
	pasts := make([]ranking.Past, len(all))
	// Each proposal says what it lacks.
	_ = lists.Each(all, workloadsAtOnce, func(i int, w workload) error {
		proposals[i], pasts[i] = w.propose(ctx)
		proposals[i].LastKill = lastKill(pasts[i], s.Reading.At)
		proposals[i] = s.leaveToOthers(w, proposals[i])
		return nil
	})
	for i, w := range all { // a workload shares its row of the reading with Flagger's copy
		w.scanned.Past = pasts[i]
		w.scanned.IsLeft = proposals[i].Left != ""
	}
	s.addAsleep(all)
	ranked := ranking.Rank(s.selected(all), scenarios.DefaultPrices())
	ranked.Rules = ranking.CurrentRules
	ranked.Mistakes = mistakesOf(all)
	ranked.Proposals = s.complete(proposals, ranked)
	ranked.Overcommit = ranking.OvercommitOf(s.Reading, ranked.Proposals)
	for _, w := range all {
		ranked.Incomplete += min(len(w.history.Failed), 1)
	}
	if from.Named && from.Metrics.Prometheus.URL != "" {
		ranked.NoHistory = whyNoHistory(all)
	}
	return ranked, ctx.Err()
}

// addAsleep adds the workloads to the reading that have no Pod now, but a history. That history may show risks.
func (s *Survey) addAsleep(all []workload) {
	for _, w := range all {
		if w.scanned.Name != "" || len(w.history.Demands) == 0 || w.Serving() != w.Listed {
			continue
		}
		t := w.Original()
		w.scanned.Namespace = t.Namespace
		w.scanned.Kind = t.Name
		w.scanned.Name = t.Object
		for _, c := range deployed.SettingsIn(w.Template().Spec) {
			container := ranking.Container{Name: c.Container, Resources: c.Resources}
			w.scanned.Containers = append(w.scanned.Containers, container)
		}
		s.Reading.Workloads = append(s.Reading.Workloads, *w.scanned)
	}
}

// selected is the reading without the workloads that lack the labels of the scope.
func (s *Survey) selected(all []workload) ranking.Reading {
	reading := s.Reading
	if s.scope.Selector == "" {
		return reading
	}
	reading.Workloads = []ranking.Workload{}
	isAdded := map[*ranking.Workload]bool{} // a workload shares its row with Flagger's copy
	for _, w := range all {
		if w.scanned.Name != "" && !isAdded[w.scanned] {
			reading.Workloads = append(reading.Workloads, *w.scanned)
			isAdded[w.scanned] = true
		}
	}
	return reading
}

type name struct{ namespace, kind, name string }

func nameOf(t deployed.Target) name { return name{t.Namespace, t.Name, t.Object} }

// withHistories joins all that was read of each workload. The error is that of production.Metrics.Histories.
func (s *Survey) withHistories(ctx context.Context, from Sources) ([]workload, error) {
	scanned := map[name]*ranking.Workload{}
	for i, w := range s.Reading.Workloads {
		scanned[name{w.Namespace, w.Kind, w.Name}] = &s.Reading.Workloads[i]
	}
	all := lists.Map(s.workloads, func(listed *deployed.Listed) workload {
		serving := listed.Serving()
		t, w := serving.Original(), workload{Listed: listed, from: from, configMaps: listed.ConfigMaps(ctx)}
		w.scanned = cmp.Or(scanned[nameOf(t)], &ranking.Workload{})
		w.around, w.unread = s.around.Of(w.Tested(), serving.NewestPod(), s.namespaces[t.Namespace].UID, w.configMaps)
		w.decision, w.mistake = w.Decision(s.namespaces[t.Namespace])
		w.running = RunningOf(t, serving.Pods, len(w.around.HPAs)+len(w.around.ScaledObjects) > 0)
		return w
	})
	ctx, cancel := context.WithTimeout(ctx, historiesTime)
	defer cancel()
	running := lists.Map(all, func(w workload) production.Running { return w.running })
	histories, err := from.Histories.Of(ctx, from.Metrics, s.Reading.At, running...)
	for i, h := range histories {
		all[i].history = h
		if why := cmp.Or(h.Failed[trial.CPU], h.Failed[trial.Memory]); why != "" {
			s.Reading.Unread = lists.AppendNew(s.Reading.Unread, "history: "+why)
		}
	}
	return all, err
}

// historiesTime leaves a survey time for the histories that were read until then.
const historiesTime = 15 * time.Minute

// whyNoHistory is empty if one of the workloads has some, or if there are none.
func whyNoHistory(all []workload) (why string) {
	for _, w := range all {
		if len(w.history.Demands) > 0 {
			return ""
		}
		why = cmp.Or(why, w.history.Unusable, w.history.Failed[trial.CPU], w.history.Failed[trial.Memory])
	}
	return why
}

// complete adds the risks, and the workloads that have no template to propose values for.
func (s *Survey) complete(proposals []trial.Proposal, ranked ranking.Ranking) []trial.Proposal {
	listed := maps.Clone(s.copies)
	for _, p := range proposals {
		listed[name{p.Namespace, p.Kind, p.Name}] = true
	}
	if s.scope.Selector == "" && s.scope.Only.Object == "" {
		for _, w := range s.Reading.Workloads {
			if !listed[name{w.Namespace, w.Kind, w.Name}] {
				proposals = append(proposals, unlisted(w))
			}
		}
	}
	risks := map[name][]ranking.Danger{}
	for _, row := range ranked.ByDanger {
		risks[name{row.Namespace, row.Kind, row.Name}] = row.Dangers
	}
	for _, w := range s.workloads {
		risks[nameOf(w.Original())] = risks[nameOf(w.Serving().Original())]
	}
	for i := range proposals {
		p := &proposals[i]
		p.Made = s.Reading.At
		for _, d := range risks[name{p.Namespace, p.Kind, p.Name}] {
			p.Risks = append(p.Risks, d.Text)
			p.WasOOMKilled = p.WasOOMKilled || d.Kind == ranking.OOMKilled
		}
		p.HasNamesakes = slices.ContainsFunc(s.Reading.Workloads, func(w ranking.Workload) bool {
			return w.Name == p.Name && w.Kind == p.Kind && w.Namespace != p.Namespace
		})
	}
	saving := func(p trial.Proposal) float64 { return *cmp.Or(p.Saving, new(math.Inf(-1))) }
	slices.SortStableFunc(proposals, func(a, b trial.Proposal) int { return cmp.Compare(saving(b), saving(a)) })
	return proposals
}
