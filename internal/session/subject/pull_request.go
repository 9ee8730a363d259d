package subject

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// PullRequest is the change that a job in CI tests. Its author can edit the scenario file, so the hosts in that file
// count only once a maintainer has accepted them. The zero value is no pull request.
type PullRequest struct {
	// Target is the commit of the target branch.
	Target string
	// Labels are those of the pull request, with commas between them.
	Labels string
	// HostsLabel is the label with which a maintainer accepts the hosts of this commit. It may be empty.
	HostsLabel string
}

// acceptedHosts returns the hosts that count for s, in place of those of its own scenario file.
func (p PullRequest) acceptedHosts(s Subject) ([]string, error) {
	own := s.File.Workload.Hosts
	if p == (PullRequest{}) || (!s.InCluster() && s.File.Workload.Kind != scenarios.Docker) {
		return own, nil
	}
	hosts, err := hostsInCommit(p.Target, s.Path)
	if p.HostsLabel != "" && slices.Contains(strings.Split(p.Labels, ","), p.HostsLabel) {
		hosts = lists.AppendNew(hosts, own...) // the base version still needs the hosts that the change drops
	}
	return hosts, err
}

// hostsInCommit returns the key workload.hosts of the scenario file at path, as a commit has it. It returns no host if
// there is no commit, or if it lacks the file. No other key is read, because that commit's data files may be gone.
func hostsInCommit(commit, path string) ([]string, error) {
	if commit == "" {
		return nil, nil
	}
	git := func(args ...string) ([]byte, error) {
		return exec.Command("git", append([]string{"-C", filepath.Dir(path)}, args...)...).Output()
	}
	id, err := git("rev-parse", "--verify", "--end-of-options", commit+"^{commit}")
	if err != nil {
		return nil, fault.BadInput(fmt.Errorf("--target-branch: Git finds no commit %q in the repository of %s (%w); "+
			"fetch the target branch first", commit, path, err))
	}
	text, _ := git("cat-file", "blob", strings.TrimSpace(string(id))+":./"+filepath.Base(path)) // or there is none
	var file struct{ Workload struct{ Hosts []string } }
	if text, err := input.Decode(text, input.MaxScenarioFile); err != nil || yaml.Unmarshal(text, &file) != nil {
		return nil, nil // a broken file accepts nothing, and a pull request must be able to mend it
	}
	return file.Workload.Hosts, nil
}

// ForPullRequest returns err with the remedy that the author of a pull request has, if its remedy is a flag that
// accepts hosts. Otherwise, and outside the job of a pull request, it returns err. path is the scenario file.
func (r *Reader) ForPullRequest(err error, path string) error {
	if err == nil || r.PullRequest == (PullRequest{}) || fault.KindOf(err) == fault.Restore {
		return err
	}
	namesHosts := false
	text := fault.MessageWith(err, func(remedy fault.Remedy) string {
		hosts := allow.NewList(nil, strings.Split(remedy.Value, ",")).Hosts
		if len(hosts) == 0 {
			return remedy.Text
		}
		namesHosts = true
		return r.waysToAccept(hosts, path)
	})
	switch {
	case !namesHosts:
		return err
	case fault.KindOf(err) == fault.Input:
		return fault.BadInput(errors.New(text))
	}
	return errors.New(text)
}

// waysToAccept returns the lines that say how these hosts come to count for a pull request.
func (r *Reader) waysToAccept(hosts []string, path string) string {
	text := fmt.Sprintf("\nA pull request can't accept a host for itself. If the test may use and migrate %s:\n"+
		"  - Add these names to workload.hosts of %s on the target branch, and update this branch.",
		strings.Join(hosts, ", "), path)
	if r.PullRequest.HostsLabel == "" {
		return text
	}
	text += "\n  - Or add them in this pull request. A maintainer then adds the label of the newest commit"
	if _, onGitLab := r.LookupEnv("GITLAB_CI"); onGitLab {
		text += ",\n    and runs a new pipeline"
	}
	return text + ".\n    The label of this commit is " + r.PullRequest.HostsLabel
}
