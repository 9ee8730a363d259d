package main

import (
	"cmp"
	"context"
	"regexp"
	"runtime/debug"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/pipeline"
)

// initPipeline writes a pipeline to out. build are the last of the arguments, which follow "--".
func (a *app) initPipeline(ctx context.Context, o pipeline.Options, c session.Config, out string,
	args, build []string) error {
	o.Output = out
	o.Words = args
	o.Build = build
	o.Commit = cmp.Or(stampedCommit(), commitIn(version()))
	c.Version = version()
	return pipeline.Write(ctx, o, c, a.Out, a.notice)
}

// stampedCommit is the commit that Go has noted in this program; empty if it has noted none.
func stampedCommit() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return ""
}

// commitIn is the commit at the end of a version that "git describe" or "go install" has made; empty if there is none.
func commitIn(version string) string {
	found := regexp.MustCompile(`(?:^|-g?)([0-9a-f]{7,})(?:[-+]dirty)?$`).FindStringSubmatch(version)
	if found == nil {
		return ""
	}
	return found[1]
}
