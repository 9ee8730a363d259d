package arguments

import (
	"fmt"
	"slices"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/session/release"
)

// settle decides the kinds that depend on the other arguments.
func (in *interpreter) settle(all []*argument) error {
	for _, a := range all {
		if a.kind != folder {
			continue
		}
		if err := in.settleFolder(a, all); err != nil {
			return err
		}
	}
	for _, a := range all {
		if a.kind == unclearFile && !a.isFlag && hasKind(all, manifests) {
			a.kind = manifests
		}
	}
	return nil
}

// settleFolder decides whether a folder stands for its scenario files, for its manifests, or for the workload that
// happens to have its name.
func (in *interpreter) settleFolder(a *argument, all []*argument) error {
	hasManifests, unreadable := release.FindManifests(a.text)
	mayBeWorkload := !a.isFlag && isWorkloadName(a.text)
	isFleet := in.Command == TestMany && (in.Selects || fleet.HasScenarioFiles(a.text))
	switch {
	case mayBeWorkload && (in.Command == Init || hasOtherManifests(all)) && !hasKind(all, workload):
		a.kind = workload
		if hasManifests && !hasOtherManifests(all) {
			in.notice("%[1]s is taken as the workload in the cluster; for the manifests in the folder, write ./%[1]s",
				a.text)
		}
	case isFleet && (!hasManifests || in.Selects || (len(all) == 1 && !in.IsForOne)):
		a.kind = scenarioFolder
		if hasManifests {
			in.notice("%[1]s is taken as a folder of scenario files, so its manifests are not tested. To test them, "+
				"name one workload, without -l and -A: %[1]s deploy/NAME --file SCENARIO_FILE", shell.Word(a.text))
		}
	case hasManifests:
		a.kind = manifests
	case unreadable != nil:
		return unreadable
	case mayBeWorkload:
		a.kind = workload
	case in.Command == TestMany && len(all) == 1 && !in.IsForOne:
		a.kind = scenarioFolder // the run of several workloads says that the folder has none
	default:
		return fmt.Errorf("%s has no manifests: no .yaml, .yml or .json file in or below it holds a Kubernetes "+
			"object; name another folder, or a workload such as deploy/web", a.text)
	}
	return nil
}

// hasOtherManifests reports whether an argument names manifests, and can't be taken for a workload.
func hasOtherManifests(all []*argument) bool {
	return slices.ContainsFunc(all, func(a *argument) bool {
		return (a.kind == manifests || a.kind == folder) && (a.isFlag || !isWorkloadName(a.text))
	})
}

// hasKind reports whether an argument is known to be of this kind.
func hasKind(all []*argument, k kind) bool {
	return slices.ContainsFunc(all, func(a *argument) bool { return a.kind == k })
}

// notice adds a notice to the meaning.
func (in *interpreter) notice(format string, args ...any) {
	in.meaning.Notices = append(in.meaning.Notices, fmt.Sprintf(format, args...))
}
