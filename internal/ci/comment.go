package ci

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"
)

// ErrNoChange is returned by Comment outside of a job for a pull request or a merge request.
var ErrNoChange = errors.New("this is not a job of GitHub Actions or GitLab CI for a pull request or merge request")

// NoResult is the comment if the check wrote none.
const NoResult = "## The load test did not finish\n\nThe log of the job says why."

// discussion is where the comments on a change are, and how one is written.
type discussion struct {
	api
	comments string // lists them, and takes a new one
	one      string // with an ID, one of them
	edit     string // the method that changes one
	mark     string // the first line of our comment: finds it again
	job      string // the page of the job
}

// changeRef is GITHUB_REF in a job for a pull request.
var changeRef = regexp.MustCompile(`^refs/pull/(\d+)/`)

// discussionOf reads the variables that the two hosts give to each job:
// https://docs.github.com/en/actions/reference/workflows-and-actions/variables,
// https://docs.gitlab.com/ci/variables/predefined_variables/
func discussionOf(lookupEnv func(string) (string, bool), key string) (discussion, error) {
	env := func(name string) string { value, _ := lookupEnv(name); return value }
	if number := changeRef.FindStringSubmatch(env("GITHUB_REF")); number != nil {
		issues := env("GITHUB_API_URL") + "/repos/" + env("GITHUB_REPOSITORY") + "/issues/"
		return discussion{comments: issues + number[1] + "/comments", one: issues + "comments/", edit: http.MethodPatch,
			api: gitHub(env("GITHUB_TOKEN")), mark: markOf(env("GITHUB_WORKFLOW")+"/"+env("GITHUB_JOB"), key),
			job: env("GITHUB_SERVER_URL") + "/" + env("GITHUB_REPOSITORY") + "/actions/runs/" + env("GITHUB_RUN_ID")}, nil
	}
	if number := env("CI_MERGE_REQUEST_IID"); number != "" {
		project := cmp.Or(env("CI_MERGE_REQUEST_PROJECT_ID"), env("CI_PROJECT_ID")) // the pipeline may run in a fork
		notes := env("CI_API_V4_URL") + "/projects/" + project + "/merge_requests/" + number + "/notes"
		return discussion{comments: notes, one: notes + "/", edit: http.MethodPut, api: gitLab(env("GITLAB_TOKEN")),
			mark: markOf(env("CI_JOB_NAME"), key), job: env("CI_JOB_URL")}, nil
	}
	return discussion{}, ErrNoChange
}

// markOf is a line that Markdown does not show. Each job has its own comment, and so has each key of a job.
func markOf(job, key string) string {
	if key != "" {
		job += "/" + key
	}
	return "<!-- plimsoll " + strings.NewReplacer("-", "_", ">", "", "\n", "").Replace(job) + " -->"
}

// Comment writes Markdown, with a link to the job, as the one comment of this job on its pull request or merge request:
// it changes the one that it wrote before. key tells apart jobs of one name, as a matrix of GitHub has them; it may be empty.
// Unless mayAdd is true, it writes nothing if the job has no comment yet.
func Comment(ctx context.Context, lookupEnv func(string) (string, bool), key, markdown string, mayAdd bool) error {
	d, err := discussionOf(lookupEnv, key)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	id, err := d.find(ctx)
	if err != nil {
		return fmt.Errorf("read the comments: %w", err)
	}
	head, foot := d.mark+"\n", "\n\n[Report and log]("+d.job+")\n"
	body := map[string]string{"body": head + shortened(asText(strings.TrimSpace(markdown)), longestComment-len(head)-len(foot)) + foot}
	if id > 0 {
		_, err = d.call(ctx, d.edit, fmt.Sprint(d.one, id), body, nil)
	}
	if (id == 0 && mayAdd) || errors.Is(err, errForbidden) { // another user wrote it
		_, err = d.call(ctx, http.MethodPost, d.comments, body, nil)
	}
	if err != nil {
		return fmt.Errorf("write the comment: %w", err)
	}
	return nil
}

// asText keeps GitLab from running a line such as /close as the token's user. GitLab drops carriage returns, and then
// looks for a slash in the first column. Its versions differ on what a code block is, so no line may begin with one.
// Markdown decodes no entity in a code block, so there such a line gets a space. No line of a diff needs that.
func asText(markdown string) string {
	var text strings.Builder
	fence := ""
	for line := range strings.Lines(strings.ReplaceAll(markdown, "\r", "")) {
		rest, hasSlash := strings.CutPrefix(line, "/")
		switch {
		case !hasSlash:
			text.WriteString(line)
		case fence == "":
			text.WriteString("&#47;" + rest)
		default:
			text.WriteString(" " + line)
		}
		fence = fenceAfter(line, fence)
	}
	return text.String()
}

// fenceAfter returns the backticks that have opened the code block that goes on after the line, or "" if there is none.
// fence is the same for the line before.
func fenceAfter(line, fence string) string {
	ticks := line[:len(line)-len(strings.TrimLeft(line, "`"))]
	switch {
	case fence == "" && len(ticks) >= 3:
		return ticks
	case len(ticks) >= len(fence):
		return ""
	}
	return fence
}

// longestComment is GitHub's limit. It counts characters, so this many bytes always fit.
const longestComment = 65536

// shortened keeps the first lines that fit into most bytes, closes the code block that they end in, and says that more follows.
func shortened(markdown string, most int) string {
	const more = "\n\nThis comment is cut short. The report has the rest."
	if len(markdown) <= most {
		return markdown
	}
	kept, fence := 0, ""
	for line := range strings.Lines(markdown) {
		open := fenceAfter(line, fence)
		if kept+len(line)+len(open)+len(more) > most {
			break
		}
		kept, fence = kept+len(line), open
	}
	return markdown[:kept] + fence + more
}

// find returns the ID of the newest comment with our mark; 0 if there is none.
func (d discussion) find(ctx context.Context) (newest int64, err error) {
	type comment struct {
		ID   int64  `json:"id"`
		Body string `json:"body"`
	}
	all, err := matching(ctx, d.api, d.comments+"?", func(c comment) bool { return strings.HasPrefix(c.Body, d.mark) })
	for _, c := range all {
		newest = max(newest, c.ID)
	}
	return newest, err
}
