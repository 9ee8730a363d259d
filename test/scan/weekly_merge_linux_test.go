package scan

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/past"
)

// mergeOneWeek gives each life its next values. The clock can't be moved, so the past is: each week has a Prometheus
// whose history ends now, and a repository whose commits are a week older. history is from "git fast-export".
func mergeOneWeek(t *testing.T, lives []life, history string) string {
	workloads := lists.Map(lives, life.lately)
	s := newSite(t, past.StartPrometheus(t), 2*time.Minute, workloads)
	host := s.cloneOf(forge.GitHub, aWeekOlder(history), workloads)
	propose := func() (branches string, applied ran) {
		s.plimsoll(0, "scan", "-A", "--prometheus-url", s.metrics)
		applied = s.plimsoll(0, strings.Fields("apply plimsoll-report/scan/latest --to . --pull-request --allow untested")...)
		return s.git("ls-remote origin plimsoll/*"), applied
	}
	first, applied := propose()
	if again, r := propose(); again != first {
		t.Errorf("a second run has pushed:\n%s", r.printed)
	}
	if first != "" {
		s.git("pull -q --ff-only origin plimsoll/all-workloads")
		s.git("push -q origin main")
		host.Close(1)
	}
	changed := 0
	for i, w := range workloads {
		if s.deploy(&w) {
			changed++
		}
		lives[i].values = append(lives[i].values, w.today)
	}
	if again, r := propose(); again != first {
		t.Errorf("a run after the merge has pushed:\n%s", r.printed)
	}
	t.Logf("%d rollouts; apply took %.1f s; load of the machine: %s", changed, applied.took.Seconds(), machineLoad())
	return s.git("fast-export main")
}

var commitTime = regexp.MustCompile(`(?m)> \d{10} \+0000$`)

func aWeekOlder(history string) string {
	return commitTime.ReplaceAllStringFunc(history, func(end string) string {
		seconds, _ := strconv.ParseInt(strings.Fields(end)[1], 10, 64)
		return fmt.Sprintf("> %d +0000", time.Unix(seconds, 0).Add(-7*day).Unix())
	})
}

// cloneOf makes s.dir a checkout with that history, or else with a manifest for each workload.
func (s *site) cloneOf(kind forge.Kind, history string, workloads []workload) *forge.Forge {
	bare := s.t.TempDir()
	host := forge.Start(s.t, kind, bare)
	s.env = []string{"TZ=UTC"}
	for name, value := range host.Env {
		s.env = append(s.env, name+"="+value)
	}
	for _, line := range []string{"init -q --bare -b main " + bare, "init -q -b main", "remote add origin " + bare,
		"config user.name Test", "config user.email test@example.com"} {
		s.git(line)
	}
	if history == "" {
		for _, w := range workloads {
			text, err := yaml.Marshal(w.deployment())
			must(s.t, err)
			must(s.t, os.WriteFile(filepath.Join(s.dir, w.name+".yaml"), text, 0o600))
		}
		s.git("add .")
		s.git("commit -qm first")
	} else {
		command := exec.CommandContext(s.t.Context(), "git", "-C", s.dir, "fast-import", "--quiet")
		command.Stdin = strings.NewReader(history)
		must(s.t, command.Run())
		s.git("reset -q --hard main")
	}
	s.bind() // each week has a new cluster
	s.git("add .plimsoll-folders")
	s.git("commit -qm bound")
	s.git("push -q origin main")
	return host
}

// deploy gives w and its objects the values of its manifest.
func (s site) deploy(w *workload) (changed bool) {
	text, err := os.ReadFile(filepath.Join(s.dir, w.name+".yaml"))
	must(s.t, err)
	var d apps.Deployment
	must(s.t, yaml.Unmarshal(text, &d))
	before := w.today
	if w.today = kubernetes.Resources(d.Spec.Template.Spec.Containers[0].Resources); w.today == before {
		return false
	}
	ctx, atOnce := s.t.Context(), meta.DeleteOptions{GracePeriodSeconds: new(int64)}
	own := meta.ListOptions{LabelSelector: "app=" + w.name}
	must(s.t, s.clients.CoreV1().Pods(w.namespace).DeleteCollection(ctx, atOnce, own))
	must(s.t, s.clients.AppsV1().Deployments(w.namespace).Delete(ctx, w.name, atOnce))
	must(s.t, w.create(ctx, s.clients))
	return true
}
