package reports

import (
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	testersHeader = `a test user's header, like "Bearer TOKEN"`
	cloneFlag     = " --clone-volumes"
	clonesVolumes = "gives the copy a clone of each PVC, if your storage driver can clone"
)

// withFlags is the same command with more flags. line is that command, and may be empty.
func withFlags(line, flags, does string) []document.Step {
	if line == "" {
		return advice("run the same command with" + flags + ": it " + does)
	}
	return command(line+flags, does)
}

// afterLack is nil unless a flag gives the test what it has lacked.
func afterLack(r Run) []document.Step {
	line := strings.TrimSuffix(r.Saved.Resume, " --resume")
	switch result, _ := r.ended(); result.Lacks {
	case trial.LacksLogin:
		const flag = " --header-from Authorization=env:AUTHORIZATION"
		return withFlags(line, flag, "logs in, if you set that variable to "+testersHeader)
	case trial.LacksData:
		return withFlags(line, cloneFlag, clonesVolumes)
	}
	return nil
}

// afterLacks is afterLack for a fleet. No PVC is cloned in bulk.
func afterLacks(f Fleet) (steps []document.Step) {
	flags := ""
	for _, r := range f.Rows {
		switch name := strings.TrimPrefix(r.Namespace+"/"+r.Name, "/"); r.Lacks {
		case trial.LacksLogin:
			flags += shell.Flag("--header-from", name+"/Authorization=env:"+scenarios.VariableFor(name+"-authorization"))
		case trial.LacksData:
			steps = append(steps, advice("tune "+r.Workload()+" alone, with"+cloneFlag+": that "+clonesVolumes)...)
		}
	}
	if flags == "" {
		return steps
	}
	return append(withFlags(f.Resume, flags, "logs in, if you set each variable to "+testersHeader), steps...)
}
