package pipeline

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/reports"
)

// The host keeps the folder of the report, and gives it to the job that comments.
const (
	reportFolder = "plimsoll-report"
	commentFile  = reportFolder + "/comment.md"
	skippedFile  = reportFolder + "/skipped"
	baselineFile = reportFolder + "/baseline.json"
)

// Job is Plimsoll within a pipeline. The pipeline also gives it the variables BUILD, IMAGE and CHECK, and on GitHub
// TRUSTED. Only the variables of the host tell GitHub from GitLab.
type Job struct {
	ci.Test
	ci.Change
	// Say gets the job's own lines. The programs that it runs print to the log themselves.
	Say func(string)
	// private has the variables that no build and no service may inherit.
	private map[string]string
}

// result is the outcome of a check, before any label has accepted it.
type result struct {
	Code    int
	Comment string
}

// Run does what the mode of the job asks, and returns the job's exit code. An error comes in place of a result.
func (j *Job) Run(ctx context.Context) (code int, err error) {
	if j.Mode == ci.Weekly {
		return j.weekly(ctx)
	}
	if j.Change, err = ci.ReadChange(ctx); err != nil {
		return 0, fault.BadInput(fmt.Errorf("this command is for the pipeline of \"plimsoll init --ci\": %w", err))
	}
	j.private = map[string]string{}
	for _, name := range []string{"GITHUB_TOKEN", "GITLAB_TOKEN", "SUBMODULE_TOKEN", "KUBECONFIG_TEXT"} {
		j.private[name] = os.Getenv(name)
		_ = os.Unsetenv(name) // the name is valid
	}
	if j.private["GITLAB_TOKEN"] != "" {
		j.Say("WARNING: your build can read GITLAB_TOKEN. Set its environment scope to plimsoll-publish.")
	}
	r, err := j.result(ctx)
	if err != nil {
		var comment strings.Builder
		_ = reports.CommentOnError(&comment, fault.Message(err)) // a builder takes all
		r.Comment = comment.String()
	}
	r = j.withLabels(r)
	if summary := os.Getenv("GITHUB_STEP_SUMMARY"); summary != "" {
		_ = os.WriteFile(summary, []byte(r.Comment), 0o644) // the comment and the log have the result too
	}
	return r.Code, errors.Join(err, os.WriteFile(commentFile, []byte(r.Comment), 0o644))
}

// result returns the result of this commit: the one that the host has kept, that of a skip, or that of a new test.
func (j *Job) result(ctx context.Context) (r result, err error) {
	// The name has the commit in it. So it holds for no later push, and no committed file can have it.
	kept := reportFolder + "/result" + j.Suffix() + "-" + j.Head
	if j.has("hosts") { // a test with other hosts is another test
		kept += "-hosts"
	}
	text, _ := os.ReadFile(kept) // mostly there is none
	if json.Unmarshal(text, &r) == nil && (j.ByLabel || (r.Code == 1 && j.has("accept"))) {
		j.Say("Only the labels have changed, so the result of this commit holds.")
		return r, nil
	}
	if err := cmp.Or(os.RemoveAll(reportFolder), os.Mkdir(reportFolder, 0o755)); err != nil {
		return result{}, err
	}
	if j.Base != "" && j.canSkip() {
		const why = "Not tested: this change cannot affect the service\n\n" +
			"It has only documentation, or files outside the folders of ci.paths.\n"
		j.Say(why)
		return result{Comment: "## " + why}, os.WriteFile(skippedFile, nil, 0o644)
	}
	if err := j.refusal(); err != nil {
		return result{}, fault.BadInput(err)
	}
	if r, err = j.test(ctx); err != nil {
		return r, err
	}
	text, _ = json.Marshal(r) // a number and a string
	return r, os.WriteFile(kept, text, 0o644)
}

// refusal returns why nothing of this pull request is built or run, or nil.
func (j *Job) refusal() error {
	if j.NeedsSecrets() && os.Getenv("TRUSTED") == "false" {
		return errors.New("a fork and Dependabot get none of the secrets that this test needs. " +
			"Review the change, and open a pull request of your own with it, from a branch of this repository")
	}
	for _, name := range j.Secrets {
		if os.Getenv(name) == "" {
			return fmt.Errorf("the job needs the secret %s", name)
		}
	}
	s, err := readScenario(j.File) // check reports a mistake
	if err == nil && !j.OnRunner() && (!s.exists || len(s.guessed(os.Getenv("CHECK"))) > 0) {
		return fmt.Errorf("%s has no real traffic yet. Set its paths and its peak rate, and commit it", j.File)
	}
	return nil
}

// has reports whether the pull request has this commit's label that begins with the word "accept" or "hosts".
func (j *Job) has(word string) bool { return slices.Contains(j.Labels, j.Label(word, j.Head)) }

// withLabels returns the verdict of the job. Only the exit code 1 stands for findings, so no label covers a failed
// measurement or clean-up.
func (j *Job) withLabels(r result) result {
	if r.Code != 1 {
		return r
	}
	label := "the label `" + j.Label("accept", j.Head) + "`"
	line := "To accept these findings once, a maintainer adds " + label + "."
	if j.has("accept") {
		r.Code = 0
		line = "**These findings were accepted** for this commit, with " + label + "."
	} else if os.Getenv("GITLAB_CI") != "" {
		line += " Then run a new pipeline."
	}
	j.Say(line)
	r.Comment += "\n" + line + "\n"
	return r
}

// Comment posts the result that the job of the test has left. After a skip, it only updates an earlier comment. The
// pull request may have made the report, so no link there is followed to a file that has the token.
func Comment(ctx context.Context) error {
	text := ci.NoResult
	if file, err := os.OpenInRoot(reportFolder, "comment.md"); err == nil {
		content, _ := io.ReadAll(io.LimitReader(file, 1<<20)) // a folder has none
		text = cmp.Or(string(content), text)
		file.Close()
	}
	return ci.Comment(ctx, os.LookupEnv, "", text, !input.Exists(skippedFile))
}

// weekly runs the commands in the variables VERIFY, SCAN and APPLY, whatever the one before has found. After a scan
// that has failed, apply changes nothing.
func (j *Job) weekly(ctx context.Context) (int, error) {
	remove, err := useKubeconfig(os.Getenv("PLIMSOLL_KUBECONFIG"), "PLIMSOLL_KUBECONFIG")
	if err != nil {
		return 0, err
	}
	defer remove()
	_, _ = git("config", "user.name", "Plimsoll") // apply reports a folder without a repository
	_, _ = git("config", "user.email", "plimsoll@localhost")
	var failed []string
	for _, name := range []string{"VERIFY", "SCAN", "APPLY"} {
		code := codeOf(program(ctx, "sh", "-c", "exec "+os.Getenv(name)))
		if mayWait := name == "VERIFY" && code == notMeasured && isTooEarly(ctx); code != 0 && !mayWait {
			failed = append(failed, strings.ToLower(name))
		}
	}
	if len(failed) > 0 {
		j.Say("Read the output of: " + strings.Join(failed, " ") + ". Add a flag that it names in the pipeline.")
	}
	return min(len(failed), 1), nil
}

// isTooEarly reports whether verify has exited with 3 only because a change is too young to be judged. Any other cause,
// such as a Prometheus that is down, has to turn the job red.
func isTooEarly(ctx context.Context) bool {
	verify := exec.CommandContext(ctx, "sh", "-c", "exec "+os.Getenv("VERIFY")+" --output json")
	printed, _ := verify.Output() // the error is the exit code
	type workload struct{ Verdict string }
	var batch struct {
		Workloads []workload
		Unread    []string
	}
	return json.Unmarshal(printed, &batch) == nil && len(batch.Unread) == 0 &&
		!slices.Contains(batch.Workloads, workload{"not_known"})
}
