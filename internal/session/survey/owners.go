package survey

import (
	"context"
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/trial"
)

// readNamespaces gets them one by one, which a role in each of them allows.
func (s *Survey) readNamespaces(ctx context.Context, c *kubernetes.Client) (err error) {
	s.namespaces = map[string]deployed.Namespace{}
	for _, w := range s.workloads {
		name := w.Original().Namespace
		if _, read := s.namespaces[name]; read {
			continue
		}
		if s.namespaces[name], err = deployed.ReadNamespace(ctx, c, name); err != nil {
			return err
		}
	}
	return nil
}

// leaveToOthers takes the values back from a workload that is not ours to size. Its risks are still shown.
func (s *Survey) leaveToOthers(w workload, p trial.Proposal) trial.Proposal {
	asked := s.scope.WithManaged || s.scope.Only.Object != "" || w.decision.Invited
	switch manager := w.Manager(); {
	case w.mistake != nil:
		return p.Without(w.mistake.Error())
	case w.decision.SkippedBy != "":
		p = p.Without(w.decision.Refusal().Error())
		p.Left = trial.LeftByOwners
	case manager != "" && !asked:
		p = p.Without(manager)
		p.Left = trial.LeftToManager
	case s.namespaces[p.Namespace].Forbidden && len(p.Changed()) > 0:
		p.Warnings = append(p.Warnings, deployed.NamespacesForbidden)
	}
	return p
}

// mistakesOf has each mistyped annotation once.
func mistakesOf(all []workload) (mistakes []string) {
	for _, w := range all {
		if w.mistake != nil {
			mistakes = lists.AppendNew(mistakes, fmt.Sprintf("in namespace %s, %v", w.Original().Namespace, w.mistake))
		}
	}
	slices.Sort(mistakes)
	return mistakes
}
