package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/session/release"
)

const releaseHelp = `

MANIFESTS is a version that is not deployed yet: a file, a folder, a Kustomize overlay, a Helm chart, or - for
standard input. Only a temporary copy is created, and nothing is applied (docs/releases.md).`

// takeRelease lets c take manifests and --set-image. It moves the manifests from the arguments into config.Release.
func takeRelease(c *cobra.Command, config *session.Config) {
	next := &config.Release
	f := c.Flags()
	f.StringArrayVar(&next.Images, "set-image", nil,
		"test another `image` of the application, written as CONTAINER=IMAGE; can be repeated")
	f.StringArrayVar(&next.Values, "values", nil, "with a Helm chart: a `file` of values; can be repeated")
	f.StringVar(&next.HelmRelease, "release", "",
		"with a Helm chart: the `name` of its release (default: the name of its folder)")
	c.Long += releaseHelp
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		own := args[:len(args)-len(afterDash(c))]
		namesWorkload := slices.ContainsFunc(own, session.IsWorkloadName) || len(next.Images) > 0
		isManifests := func(path string) bool {
			isFleet := isFolder(path) && !namesWorkload && fleet.HasScenarioFiles(path)
			return !isFleet && release.IsManifests(path)
		}
		at := slices.IndexFunc(own, func(arg string) bool { return arg == input.Stdin || isManifests(arg) })
		if at >= 0 {
			next.Manifests = args[at]
			args = slices.Delete(slices.Clone(args), at, at+1)
		} else if isFolder(config.File) && isManifests(config.File) { // as with kubectl's -f
			next.Manifests = config.File
			config.File = ""
		}
		if missing, found := lists.Find(own, isMissingFolder); found && missing == own[0] {
			return usage(fmt.Errorf("there is no folder %s; name manifests, or a workload such as deploy/web", missing))
		}
		if next.Manifests == input.Stdin && config.File == input.Stdin {
			return usage(errors.New("standard input can hold the manifests or the scenario file, but not both"))
		}
		if c.Name() != "init" && len(args) > 1 {
			return usage(fmt.Errorf("%s given; name one file or folder of manifests, and one workload",
				strings.Join(args, " and ")))
		}
		return run(c, args)
	}
}

// isMissingFolder reports whether an argument is written like a folder that does not exist. "deploy/" is a workload
// without its name, and has an error of its own.
func isMissingFolder(arg string) bool {
	isKindOrURL := session.IsWorkloadName(arg+"name") || strings.Contains(arg, "://")
	return strings.HasSuffix(arg, "/") && !isKindOrURL && !isFolder(arg)
}

// afterDash returns the arguments that follow "--".
func afterDash(c *cobra.Command) []string {
	if dash := c.ArgsLenAtDash(); dash >= 0 {
		return c.Flags().Args()[dash:]
	}
	return nil
}

// describeRelease reads the manifests for init, and returns the name of their workload as the one argument.
func (a *app) describeRelease(ctx context.Context, config session.Config, args []string,
) (session.Config, []string, error) {
	if len(args) > 1 || (len(args) == 1 && !session.IsWorkloadName(args[0])) {
		return config, nil, usage(fmt.Errorf("%s given; name one workload, such as deploy/web",
			strings.Join(args, " ")))
	}
	if len(args) == 1 {
		config.Object = args[0]
	}
	config.Stdin = a.In
	config, err := config.ReadRelease(ctx, a.notice)
	return config, []string{config.Object}, err
}
