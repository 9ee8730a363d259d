package learn

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// AskForPaths asks the user which paths a test should request, and puts the answer into w and g. It then asks for the
// peak rate, unless that is known. It is for a workload whose logs and metrics don't show its usual requests.
//
// gavePaths is false if the user gives no path or can't be asked. The path of g then stays assumed.
func (l Learner) AskForPaths(ctx context.Context, w *scenarios.Workload, g *scenarios.Guess,
) (gavePaths bool, _ error) {
	question := "Which paths of " + l.Name + " do users GET, like / /items?page=2 ? [none: no tested values] "
	for {
		answer, asked, err := l.Prompt(ctx, question)
		if err != nil || !asked {
			return false, err
		}
		paths := strings.Fields(strings.ReplaceAll(answer, ", ", " "))
		if len(paths) == 0 {
			return false, nil
		}
		if slices.ContainsFunc(paths, func(path string) bool { return path[0] != '/' }) {
			l.Tell.Notice("begin each path with /, and put spaces between them")
			continue
		}
		UsePaths(w, g, paths)
		if !isRateAssumed(*g) {
			return true, nil
		}
		return true, l.AskForUnknownPeak(ctx, g)
	}
}

// UsePaths replaces the request that was guessed from the workload's probe with HTTP requests for paths, which must
// not be empty.
func UsePaths(w *scenarios.Workload, g *scenarios.Guess, paths []string) {
	w.Port = cmp.Or(g.ServedPort, w.Port)
	g.Path = paths[0]
	g.MorePaths = paths[1:]
	g.Protocol = scenarios.HTTP1
	g.Source = ""
	dropAssumption(g, scenarios.AssumedPath)
}
