package subject

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/fault"
)

// withHosts returns a scenario file that accepts these hosts, and whose saved flags accept all.
func withHosts(hosts string) string {
	return `workload: {kind: kubernetes, object: deploy/web, port: 80, containers: [{name: app}],
  hosts: [` + hosts + `]}
traffic: {hits: [{name: main, path: /}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, for: 1m}]
slos: [p90 < 4s]
ci: {flags: [--allow=shared, --allow=host=saved]}
`
}

// inPullRequest changes to a repository whose last commit has this text as shop/web.yaml, unless the text is empty.
// The file in the checkout accepts the host "own".
func inPullRequest(t *testing.T, target string) {
	t.Helper()
	t.Chdir(t.TempDir())
	commit := exec.Command("sh", "-ec", `git init -q; mkdir shop; if [ -n "$0" ]; then echo "$0" >shop/web.yaml; fi
		git add .; git -c user.name=a -c user.email=a@example.test commit -q --allow-empty -m target
		echo "$1" >shop/web.yaml`, target, withHosts("own"))
	commit.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
	if printed, err := commit.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, printed)
	}
}

func TestAPullRequestAcceptsNoHostForItself(t *testing.T) {
	const label = "hosts-web-123"
	labelled := func(labels string) PullRequest {
		return PullRequest{Target: "HEAD", Labels: labels, HostsLabel: label}
	}
	for name, c := range map[string]struct {
		target string
		pull   PullRequest
		want   string
	}{
		"no pull request":             {withHosts("db"), PullRequest{}, "own"},
		"the target branch's list":    {withHosts("db, mq"), labelled(""), "db mq"},
		"an empty list":               {withHosts(""), labelled(""), ""},
		"no file":                     {"", labelled(""), ""},
		"a broken file":               {"workload: [", labelled(""), ""},
		"the label":                   {withHosts("db"), labelled("bug," + label), "db own"},
		"the label of another commit": {withHosts("db"), labelled(label + "4,hosts-web-12"), "db"},
		"the label for findings":      {withHosts("db"), labelled("accept-web-123"), "db"},
		"no target branch":            {withHosts("db"), PullRequest{HostsLabel: label}, ""},
		"a job without labels":        {withHosts("db"), PullRequest{Target: "HEAD"}, "db"},
	} {
		t.Run(name, func(t *testing.T) {
			inPullRequest(t, c.target)
			r := NewReader(Config{File: "shop/web.yaml", PullRequest: c.pull}, nil)
			s, err := r.Read(t.Context())
			accepted := allow.NewList(s.File.Workload.Hosts, r.Cluster.Allow)
			if got := strings.Join(accepted.Hosts, " "); err != nil || got != c.want || accepted.All {
				t.Errorf("got %+v and %v, want %q", accepted, err, c.want)
			}
		})
	}
}

func TestAnUnknownTargetBranchIsAnError(t *testing.T) {
	inPullRequest(t, withHosts("db"))
	_, err := NewReader(Config{File: "shop/web.yaml", PullRequest: PullRequest{Target: "gone"}}, nil).Read(t.Context())
	if fault.KindOf(err) != fault.Input || !strings.Contains(err.Error(), "--target-branch") {
		t.Errorf("got %v", err)
	}
}

func TestARefusedPullRequestLearnsBothWaysOut(t *testing.T) {
	r := NewReader(Config{PullRequest: PullRequest{Target: "HEAD", HostsLabel: "hosts-web-123"}}, nil)
	refusal := allow.Refusal("a copy", []allow.Dependency{{Name: "db"}, {Name: "secret/mq"}}, "Bring a database")
	err := r.ForPullRequest(refusal, "web.yaml")
	text := fault.Message(err)
	for _, want := range []string{"db, secret/mq", "workload.hosts of web.yaml on the target branch", "hosts-web-123"} {
		if !strings.Contains(text, want) || strings.Contains(text, "--allow") || fault.KindOf(err) != fault.Input {
			t.Errorf("want bad input with %q, and no flag:\n%s", want, text)
		}
	}
	other := fault.WithRemedy(errors.New("it takes real messages"), fault.Allow("anyway,", allow.Consumer))
	if got := fault.Message(r.ForPullRequest(other, "web.yaml")); got != fault.Message(other) {
		t.Errorf("another remedy has become %q", got)
	}
}
