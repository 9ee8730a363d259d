package main

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/input"
)

func (a *app) commentCommand() *cobra.Command {
	var key string
	var onlyUpdate bool
	c := &cobra.Command{
		Use:   "comment FILE.md",
		Short: "Post a Markdown file as a comment on the pull request of a CI job",
		Long: `Writes the file as a comment on the pull request or merge request that this job of GitHub Actions or GitLab CI runs for. It
updates the comment that the job wrote before, so there is never more than one. If there is no such file, the comment says that
the load test did not finish.

It needs GITHUB_TOKEN (permission pull-requests: write) or GITLAB_TOKEN (a project access token with the scope api).`,
		Example: `  plimsoll check -f scenarios.yaml -o markdown=comment.md
  plimsoll comment comment.md`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := input.ReadText(args[0], a.In, input.MaxSmallFile)
			if errors.Is(err, fs.ErrNotExist) {
				text, err = []byte(ci.NoResult), nil
			}
			if err != nil {
				return usage(err)
			}
			err = ci.Comment(c.Context(), a.lookupEnv, key, string(text), !onlyUpdate)
			if errors.Is(err, ci.ErrNoChange) {
				return usage(fmt.Errorf("comment: %w", err))
			}
			return err
		},
	}
	c.Flags().StringVar(&key, "key", "", "unique `name` for this comment, so that the jobs of a CI matrix do not overwrite each other's comments")
	c.Flags().BoolVar(&onlyUpdate, "only-update", false, "write nothing if this job has no comment yet")
	return c
}
