package main

import (
	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session"
)

const releaseHelp = `

MANIFESTS are a version that is not deployed yet: files, folders, a Kustomize overlay, a Helm chart, or - for
standard input. Only a temporary copy is created, and nothing is applied (docs/releases.md).`

// takeRelease adds the flags that describe a version that is not deployed. takeArguments finds its manifests.
func takeRelease(c *cobra.Command, config *session.Config) {
	next := &config.Release
	f := c.Flags()
	f.StringArrayVar(&next.Images, "set-image", nil,
		"test another `image` of the application, written as CONTAINER=IMAGE; can be repeated")
	f.StringArrayVar(&next.Values, "values", nil, "with a Helm chart: a `file` of values; can be repeated")
	f.StringArrayVar(&next.SetFlags.Set, "set", nil,
		"with a Helm chart: a value as `KEY=VALUE`, as in Helm; can be repeated")
	f.StringArrayVar(&next.SetFlags.SetString, "set-string", nil,
		"with a Helm chart: like --set, but the value in `KEY=VALUE` stays a string")
	f.StringVar(&next.HelmRelease, "release", "",
		"with a Helm chart: the `name` of its release (default: the installed release, or the name of its folder)")
	c.Long += releaseHelp
}
