package fleet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// In keeps those results of scans and fleets that are of a namespace, unless that is empty. Only the tests of one
// single namespace can be allowed to go to another: what one has used says nothing about another.
func (all Results) In(namespace string, allow []string) (Results, error) {
	namespaces := all.namespaces()
	if namespace == "" || len(namespaces) == 0 {
		return all, nil
	}
	elsewhere := func(p trial.Proposal) bool { return p.Namespace != namespace }
	all.Untested = slices.DeleteFunc(slices.Clone(all.Untested), elsewhere)
	all.Judged = slices.DeleteFunc(slices.Clone(all.Judged), elsewhere)
	if len(namespaces) == 1 && len(all.Reports) > 0 && slices.Contains(allow, apply.AllowCluster) {
		return all, nil
	}
	if !slices.Contains(namespaces, namespace) {
		return all, fault.BadInput(fmt.Errorf("-n %s selects nothing: the result has workloads only in %s; "+
			"scan that namespace, or move a tested result with --allow cluster",
			namespace, strings.Join(namespaces, ", ")))
	}
	all.Reports = slices.DeleteFunc(slices.Clone(all.Reports), func(path string) bool {
		tested, ofFleet := all.testedIn[path]
		return ofFleet && tested != namespace
	})
	if len(all.Reports) == 0 && !trial.IsAnswer(slices.DeleteFunc(slices.Clone(all.seen), elsewhere)) {
		return all, fmt.Errorf("no workload of namespace %s has values, so nothing is applied; its report says why",
			namespace)
	}
	return all, nil
}

func (all Results) namespaces() (names []string) {
	for _, p := range all.seen {
		if p.Namespace != "" {
			names = lists.AppendNew(names, p.Namespace)
		}
	}
	return names
}

// Branch is the default for one pull request. A namespace that is selected among several gets its own.
func (all Results) Branch(prefix, namespace string) string {
	if namespace != "" && len(all.namespaces()) > 1 {
		prefix += "/" + namespace
	}
	return prefix + "/all-workloads"
}

// Namesakes are like "Deployment web": several namespaces have these, so they may share a manifest.
func (all Results) Namesakes() (names []string) {
	seenIn := map[string]string{}
	for _, p := range all.seen {
		name := p.Kind + " " + p.Name
		if other, known := seenIn[name]; known && other != p.Namespace || p.HasNamesakes {
			names = lists.AppendNew(names, name)
		}
		seenIn[name] = p.Namespace
	}
	return names
}
