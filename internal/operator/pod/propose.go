package pod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/plimsoll/plimsoll/internal/apply/gitops"
	"github.com/plimsoll/plimsoll/internal/display/redact"
	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
)

// proposalName is the file in the shared folder that says what became of the pull request.
const proposalName = "pull-request.txt"

// Propose runs in the user's image, without the token of the ServiceAccount. It does nothing unless Run has left a report.
func (p *Pod) Propose(ctx context.Context) error {
	report := filepath.Join(p.Shared, reportdir.ReportName)
	if _, err := os.Stat(report); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	outcome, err := p.propose(ctx, report)
	if err != nil {
		outcome = "not opened: " + fault.MessageWith(err, func(r fault.Remedy) string {
			if r.Flag != "--bind" { // a LoadTest has no flags, but anybody can bind the folder in a checkout
				return ""
			}
			return r.Text
		})
	}
	var tokens []string
	for _, name := range []string{"GITHUB_TOKEN", "GH_TOKEN", "GITLAB_TOKEN"} {
		if token, _ := p.LookupEnv(name); token != "" {
			tokens = append(tokens, token)
		}
	}
	outcome = redact.New(tokens).Foreign(outcome) // git repeats what its server says
	return cmp.Or(ctx.Err(), os.WriteFile(filepath.Join(p.Shared, proposalName), []byte(outcome), 0o644))
}

// propose returns the address of the pull request, or why none is needed.
func (p *Pod) propose(ctx context.Context, report string) (string, error) {
	to := p.Test.PullRequest
	dir, err := os.MkdirTemp("", "plimsoll-checkout-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }() // the Pod's end removes what stays
	clone := []string{"clone", "--quiet", "--depth=1", "--config=user.name=Plimsoll", "--config=user.email=plimsoll@localhost",
		`--config=credential.helper=!f() { echo username=plimsoll; echo "password=${GITHUB_TOKEN:-$GITLAB_TOKEN}"; }; f`}
	if to.Base != "" {
		clone = append(clone, "--branch="+to.Base)
	}
	if out, err := exec.CommandContext(ctx, "git", append(clone, "--", to.Repository, dir)...).CombinedOutput(); err != nil {
		return "", fmt.Errorf("git clone: %w: %s", err, out)
	}
	in := func(path string) string { return filepath.Join(dir, filepath.Clean("/"+path)) }
	where := render.Where{Path: in(to.Path), Release: to.Release}
	if to.Chart != "" {
		where.Chart = in(to.Chart)
	}
	for _, file := range to.Values {
		where.Values = append(where.Values, in(file))
	}
	var address strings.Builder
	var said string
	err = gitops.Apply(ctx, gitops.Config{Where: where, PullRequest: true, Remote: "origin", Base: to.Base, BranchPrefix: "plimsoll",
		BindCommand: "plimsoll apply report.json --to " + shell.Word(cmp.Or(to.Path, ".")) + " --bind",
		Noise:       gitops.DefaultNoise, LookupEnv: p.LookupEnv, Out: &address,
		Say: func(text string) { said = text; p.Log.Notice(text) }}, []string{report})
	return cmp.Or(strings.TrimSpace(address.String()), said), err
}

// Finish tells the verdict again, with what Propose has written.
func (p *Pod) Finish(ctx context.Context) error {
	if _, err := os.Lstat(filepath.Join(p.Shared, proposalName)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	f, err := os.OpenInRoot(p.Shared, proposalName) // follows no link to this container's token
	if err != nil {
		return err
	}
	outcome, err := io.ReadAll(io.LimitReader(f, api.MessageSize))
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	_, told, err := p.connect(ctx)
	if err != nil {
		return err
	}
	told.PullRequest = string(outcome)
	return p.tell(ctx, api.Told{Result: told.Result})
}
