package ci

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"os"
	"regexp"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// Change is what the host tells a job about the pull request that it runs for.
type Change struct {
	// Base is the commit of the target branch. It is empty in the job of a push.
	Base string
	// Commit is the one that is checked out. Head is the last commit of the pull request, which Commit may merge.
	Commit, Head string
	Labels       []string
	// ByLabel is true if only a change of the labels has started the job.
	ByLabel bool
}

// pullRef is GITHUB_REF for a pull request, or in a merge queue.
var pullRef = regexp.MustCompile(`(?:^refs/pull/|/pr-)(\d+)(?:/merge|-[^/]*)$`)

type label struct{ Name string }

// labelled is a pull request of GitHub, as an event and the API describe it.
type labelled struct {
	Head   side
	Labels []label
}

// ReadChange reads the variables of this job, and on GitHub its event.
func ReadChange(ctx context.Context) (Change, error) {
	env := os.Getenv
	if env("GITLAB_CI") != "" {
		return Change{
			Base:   cmp.Or(env("CI_MERGE_REQUEST_TARGET_BRANCH_SHA"), env("CI_MERGE_REQUEST_DIFF_BASE_SHA")),
			Commit: env("CI_COMMIT_SHA"),
			Head:   cmp.Or(env("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA"), env("CI_COMMIT_SHA")),
			Labels: strings.Split(env("CI_MERGE_REQUEST_LABELS"), ","),
		}, nil
	}
	var event struct {
		Action string
		Pull   labelled `json:"pull_request"`
		Queue  struct {
			Base string `json:"base_sha"`
		} `json:"merge_group"`
	}
	text, err := os.ReadFile(env("GITHUB_EVENT_PATH"))
	if err := cmp.Or(err, json.Unmarshal(text, &event)); err != nil {
		return Change{}, err
	}
	base := event.Queue.Base
	if base == "" && event.Pull.Head.SHA != "" {
		base = "HEAD^1" // a pull request is checked out merged
	}
	// The event of a queue has no labels, and that of a repeated job has those of the first attempt.
	isFirst := env("GITHUB_RUN_ATTEMPT") == "1"
	if number := pullRef.FindStringSubmatch(env("GITHUB_REF")); number != nil && (event.Queue.Base != "" || !isFirst) {
		var now labelled
		url := env("GITHUB_API_URL") + "/repos/" + env("GITHUB_REPOSITORY") + "/pulls/" + number[1]
		_, _ = gitHub(env("GITHUB_TOKEN")).call(ctx, http.MethodGet, url, nil, &now) // or nothing is accepted
		event.Pull = labelled{Head: cmp.Or(event.Pull.Head, now.Head), Labels: now.Labels}
	}
	return Change{
		Base:    base,
		Commit:  env("GITHUB_SHA"),
		Head:    cmp.Or(event.Pull.Head.SHA, env("GITHUB_SHA")),
		Labels:  lists.Map(event.Pull.Labels, func(l label) string { return l.Name }),
		ByLabel: strings.HasSuffix(event.Action, "labeled") && isFirst,
	}, nil
}
