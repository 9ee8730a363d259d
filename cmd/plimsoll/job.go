package main

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/session/pipeline"
)

func (a *app) jobCommand() *cobra.Command {
	job := pipeline.Job{Say: a.notice}
	c := &cobra.Command{
		Use:       "job MODE",
		Short:     "Run a step of the pipeline that init --ci has written",
		Hidden:    true,
		ValidArgs: []string{ci.Cluster, ci.Kind, ci.Runner, ci.Weekly, "comment"},
		Args:      usageArgs(cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs)),
		RunE: func(c *cobra.Command, args []string) error {
			if job.Mode = args[0]; job.Mode == "comment" {
				return pipeline.Comment(c.Context())
			}
			code, err := job.Run(c.Context())
			return cmp.Or[error](err, exitCode(code))
		},
	}
	f := c.Flags()
	f.StringVar(&job.File, "file", "", "the scenario `file`")
	f.StringArrayVar(&job.Inputs, "input", nil, "a `path` whose change is always tested; can be repeated")
	f.StringVar(&job.Container, "container", "", "the `container` that gets $IMAGE")
	f.StringVar(&job.Namespace, "namespace", "", "the `namespace` to create in kind")
	f.StringArrayVar(&job.Secrets, "secret", nil, "a `variable` that the test needs; can be repeated")
	return c
}
