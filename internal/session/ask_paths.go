package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/scenarios"
)

// AskForPaths is for a workload that Prepare has left out. It is true if the user has given c its paths and its rate.
func AskForPaths(ctx context.Context, c *Config, tell event.Listener) (answered bool, _ error) {
	s := newSession(*c, nil, tell)
	s.Yes = false // only the plan is agreed to elsewhere
	g := scenarios.Guess{Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}}
	err := s.askForPaths(ctx, &scenarios.Workload{}, &g)
	c.Paths, c.Rate = append([]string{g.Path}, g.MorePaths...), strconv.FormatFloat(g.Rate, 'f', -1, 64)+"/s"
	if err == nil && len(g.Assumed) == 1 {
		s.tell.Notice("without a peak rate, these paths are not tested")
	}
	return len(g.Assumed) == 0, err
}

// askForPaths is for a workload whose usual requests no source shows. Without an answer, the path stays a guess.
func (s *session) askForPaths(ctx context.Context, w *scenarios.Workload, g *scenarios.Guess) error {
	name := strings.TrimSpace(s.Cluster.InNamespace + " " + s.Object)
	question := "Which paths of " + name + " do users GET, like / /items?page=2 ? [none: no tested values] "
	for {
		answer, err := s.prompt(ctx, question)
		paths := strings.Fields(strings.ReplaceAll(answer, ", ", " "))
		switch {
		case errors.Is(err, ErrNobodyToAsk):
			return nil
		case err != nil, len(paths) == 0:
			return err
		case slices.ContainsFunc(paths, func(path string) bool { return path[0] != '/' }):
			s.tell.Notice("begin each path with /, and put spaces between them")
			continue
		}
		usePaths(w, g, paths)
		s.gavePaths = true
		if !slices.Contains(g.Assumed, scenarios.AssumedRate) {
			return nil
		}
		_, err = s.askForPeak(ctx, g, "not known")
		return err
	}
}

// askForTraffic asks what a new service will get, because no live Pod can show that.
func (s *session) askForTraffic(ctx context.Context, w *scenarios.Workload, g *scenarios.Guess) error {
	if len(s.Paths) > 0 {
		return nil
	}
	s.tell.Notice(w.Object + " is not deployed, so its traffic can't be learned. Give --path and --rate, " +
		"or write a scenario file from OpenAPI or HAR: plimsoll init" + s.Release.Arguments() + " --from FILE -o " +
		s.defaultFile())
	return s.askForPaths(ctx, w, g)
}

// usePaths replaces the request of a probe.
func usePaths(w *scenarios.Workload, g *scenarios.Guess, paths []string) {
	w.Port = cmp.Or(g.ServedPort, w.Port)
	g.Path, g.MorePaths, g.Protocol, g.Source = paths[0], paths[1:], scenarios.HTTP1, ""
	g.Assumed = without(g.Assumed, scenarios.AssumedPath)
}
