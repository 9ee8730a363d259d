package reports

import (
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/document"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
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

// loginHeader is the header that makes up for a lack, and what its value is. name is empty if none does.
func loginHeader(lack trial.Lack) (name, value string) {
	switch lack {
	case trial.LacksLogin:
		return "Authorization", `header, like "Bearer TOKEN"`
	case trial.LacksSession:
		return "Cookie", `cookie, like "session=ID"`
	}
	return "", ""
}

func (r Run) lacks() trial.Lack {
	if r.Check != nil {
		return r.Check.Lacks
	}
	result, _ := r.ended()
	return result.Lacks
}

// afterLack is nil unless a flag gives the test what it has lacked.
func afterLack(r Run) []document.Step {
	steps := r.Saved.afterLack(r.lacks())
	if t := r.File.Traffic; steps != nil && !t.Learned && slices.Contains(t.Assumed, scenarios.AssumedPath) {
		steps[0].Text += "; also add --path"
	}
	return steps
}

func (s Saved) afterLack(lack trial.Lack) []document.Step {
	if name, value := loginHeader(lack); name != "" {
		flag := shell.Flag("header-from", name+"=env:"+strings.ToUpper(name)).String()
		return withFlags(s.Typed, flag, "logs in, if you set that variable to a test user's "+value)
	}
	if lack == trial.LacksData {
		return withFlags(s.Typed, cloneFlag, clonesVolumes)
	}
	return nil
}

// NextText is the "Next:" of a run that has no result, because of that lack.
func (s Saved) NextText(lack trial.Lack) string { return document.NextText(s.afterLack(lack)) }

// afterLacks is afterLack for a fleet. No PVC is cloned in bulk.
func afterLacks(f Fleet) (steps []document.Step) {
	var flags shell.Options
	var values []string
	for _, r := range f.Rows {
		if header, value := loginHeader(r.Lacks); header != "" {
			name := strings.TrimPrefix(r.Namespace+"/"+r.Name, "/")
			flags = flags.With("header-from", name+"/"+header+"=env:"+scenarios.VariableFor(name+"-"+header))
			values = lists.AppendNew(values, value)
		}
		if r.Lacks == trial.LacksData {
			steps = append(steps, advice("tune "+r.Workload()+" alone, with"+cloneFlag+": that "+clonesVolumes)...)
		}
	}
	if len(flags) == 0 {
		return steps
	}
	does := "logs in, if you set each variable to a test user's " + strings.Join(values, ", or ")
	return append(withFlags(f.Resume, flags.String(), does), steps...)
}
