package kube

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// shopService is a Deployment and its Service. resources follows the key, and may have lines of its own.
func shopService(name, team, resources string) string {
	return strings.NewReplacer("NAME", name, "TEAM", team, "RESOURCES", resources).Replace(`apiVersion: apps/v1
kind: Deployment
metadata:
  name: NAME
  labels: {team: TEAM}
spec:
  replicas: 1
  selector: {matchLabels: {app: NAME}}
  template:
    metadata:
      labels:
        app: NAME
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: app
          image: ` + kube.VictimImage + `
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1}
          resources:RESOURCES
---
apiVersion: v1
kind: Service
metadata:
  name: NAME
spec: {selector: {app: NAME}, ports: [{port: 80, targetPort: 8080}]}
`)
}

// shopScenarios has narrow bounds, so that a search takes few trials. They have no room for a stall.
func shopScenarios(name, namespace string) string {
	return fmt.Sprintf(`version: 1
workload: {kind: kubernetes, object: deploy/%s, namespace: %s, port: 8080, startup: 60s, containers: [{name: app}]}
traffic: {hits: [{name: orders, path: /orders}]}
scenarios:
  - {name: ramp, kind: ramp, warmup: 1s, stages: [{to: 60/s, for: 1s}, {to: 60/s, for: 5s}]}
  - {name: soak, kind: soak, rate: 60/s, warmup: 1s, for: 6s}
slos: [p90 < 4s]
tuning: {limits: [memory], bounds: {cpu: {min: 50m, max: 1}, memory: {min: 60Mi, max: 64Mi}},
  pile_up: {stall: 0s}, budget: {trials: 12, time: 10m}}
`, name, namespace)
}

// shopRepository deploys three services that ask for far too much memory: cart by Helm, web by Kustomize and api by a plain manifest, the
// most wasteful first. mail has no scenario file, and ledger belongs to another team.
func shopRepository(namespace string) map[string]string {
	const small = " {requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: 500m, memory: 64Mi}}"
	return map[string]string{
		"plain/api.yaml": shopService("api", "shop", `
            requests:
              cpu: 20m
              memory: 512Mi # a guess
            limits:
              cpu: "1"
              memory: 512Mi`),
		"plain/mail.yaml":             shopService("mail", "shop", small),
		"plain/ledger.yaml":           shopService("ledger", "money", small),
		"web/base/web.yaml":           shopService("web", "shop", ` {requests: {cpu: 20m, memory: 768Mi}, limits: {cpu: "1", memory: 768Mi}}`),
		"web/base/kustomization.yaml": "resources:\n  - web.yaml\n",
		"web/live/kustomization.yaml": "namespace: " + namespace + "\nresources:\n  - ../base\n",
		"web/test/kustomization.yaml": "namespace: test\nresources:\n  - ../base\n",
		"cart/Chart.yaml":             "apiVersion: v2\nname: cart\nversion: 1.0.0\n",
		"cart/templates/cart.yaml":    shopService("cart", "shop", " {{- toYaml .Values.resources | nindent 12 }}"),
		"cart/values.yaml":            "# Nobody has measured these.\nresources:\n  requests: {cpu: 20m, memory: 1Gi}\n  limits: {cpu: \"1\", memory: 1Gi}\n",
		"load-tests/api.yaml":         shopScenarios("api", namespace),
		"load-tests/web.yaml":         shopScenarios("web", namespace),
		"load-tests/cart.yaml":        shopScenarios("cart", namespace),
		"load-tests/ledger.yaml":      shopScenarios("ledger", namespace),
		".gitignore":                  "plimsoll-report/\n",
	}
}

// inFolder runs a program in the folder of s, and returns its output.
func (s site) inFolder(t *testing.T, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	var problems strings.Builder
	cmd.Dir, cmd.Stderr = s.dir, &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, &problems)
	}
	return string(out)
}

func (s site) writeAll(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(s.dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

// newShop writes the repository, and deploys it.
func newShop(t *testing.T) site {
	t.Helper()
	s := newUnreadySite(t, "", "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}")
	s.writeAll(t, shopRepository(s.ns))
	s.deployShop(t)
	return s
}

func (s site) deployShop(t *testing.T) {
	t.Helper()
	s.Kubectl(t, "-n", s.ns, "apply", "-f", filepath.Join(s.dir, "plain"))
	s.Kubectl(t, "apply", "-k", filepath.Join(s.dir, "web", "live"))
	s.inFolder(t, "helm", "upgrade", "--install", "cart", "./cart", "-n", s.ns, "--kubeconfig", s.Kubeconfig)
	s.Kubectl(t, "-n", s.ns, "wait", "deploy", "--all", "--for=condition=Available", "--timeout=120s")
}

// gatherByVPAs applies the VPAs that scan prints, and waits until scan knows usage and a recommendation of every workload.
func (s site) gatherByVPAs(t *testing.T) {
	t.Helper()
	s.AwaitVPA(t)
	code, vpas := s.run(t, "scan", "-n", s.ns, "-o", "vpa")
	if code != 0 {
		t.Fatalf("code %d\n%s", code, vpas)
	}
	s.Apply(t, s.ns, vpas)
	if modes := s.Kubectl(t, "-n", s.ns, "get", "vpa", "-o", "jsonpath={.items[*].spec.updatePolicy.updateMode}"); modes != "Off Off Off Off Off" {
		t.Fatalf("the VPAs have the modes %s", modes)
	}
	if _, again := s.run(t, "scan", "-n", s.ns, "-o", "vpa"); strings.Contains(again, "kind:") {
		t.Errorf("VPAs for workloads that have one:\n%s", again)
	}
	kube.Await(t, "the recommendations of the VPAs", func(context.Context) bool {
		return len(strings.Fields(s.Kubectl(t, "-n", s.ns, "get", "vpa", "-o", "jsonpath={.items[*].status.recommendation.containerRecommendations[0].target.cpu}"))) == 5
	})
	var table string
	kube.Await(t, "the usage of all Pods", func(context.Context) bool {
		_, table = s.run(t, "scan", "-n", s.ns)
		return !strings.Contains(table, "unknown")
	})
	if t.Log(table); !strings.Contains(table, "What VPAs recommend") {
		t.Error("scan shows no recommendations")
	}
}

const fleetReport = "plimsoll-report/fleet/latest/fleet.json"

// fleet reads the report of the latest fleet, and has its rows like "web passed". It skips the test if the machine spoilt a search.
func (s site) fleet(t *testing.T) (f reports.Fleet, rows []string) {
	t.Helper()
	path := filepath.Join(s.dir, fleetReport)
	text, err := os.ReadFile(path)
	if err == nil {
		f, err = reports.ReadFleet(text)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range f.Rows {
		rows = append(rows, row.Name+" "+string(row.State))
		var r saved
		text, _ := os.ReadFile(filepath.Join(filepath.Dir(path), row.Runs, "report.json")) // a row may have none
		if row.State == reports.FleetNotConfirmed && json.Unmarshal(text, &r) == nil && tooBusy(r) {
			tier.SkipBusy(t, row.Why)
		}
	}
	return f, rows
}

// tuneShop tunes the team's workloads by one command.
func (s site) tuneShop(t *testing.T) reports.Fleet {
	t.Helper()
	code, printed := s.run(t, append([]string{"tune", "load-tests", "-l", "team=shop", "-n", s.ns, "--max-time", "30m", "--yes"}, s.swiftly(t)...)...)
	t.Log(printed)
	f, rows := s.fleet(t)
	if want := []string{"cart passed", "web passed", "api passed", "mail not_tested"}; code != 3 || !slices.Equal(rows, want) {
		t.Fatalf("code %d and %q, want 3 and %q", code, rows, want)
	}
	for _, row := range f.Rows {
		if c := row.Containers[0]; c.UsedMemory == nil || c.VPAMemory == nil || row.Spare == nil || (row.Saving != nil) != row.Done {
			t.Errorf("a figure is missing: %+v", row)
		}
	}
	return f
}

// publish commits the repository, and pushes it to a bare one, whose folder it returns.
func (s site) publish(t *testing.T) (bare string) {
	t.Helper()
	bare = t.TempDir()
	for _, args := range [][]string{{"init", "-q", "--bare", "-b", "main", bare}, {"init", "-q", "-b", "main"}, {"remote", "add", "origin", bare},
		{"config", "user.name", "Test"}, {"config", "user.email", "test@example.com"}, {"config", "commit.gpgsign", "false"},
		{"add", "."}, {"commit", "-q", "-m", "Deploy the shop"}, {"push", "-q", "origin", "main"}} {
		s.inFolder(t, "git", args...)
	}
	return bare
}

// propose lets the report become pull requests, twice, and fails unless each workload has one.
func (s site) propose(t *testing.T, f reports.Fleet) {
	t.Helper()
	s.writeAll(t, map[string]string{".plimsoll-folders": s.Binding(t, ".", s.ns)})
	bare := s.publish(t)
	host := forge.Start(t, forge.GitHub, bare)
	for _, named := range [][]string{{fleetReport}, nil} { // the latest tune is the same
		cmd, out := s.command(t, append([]string{"apply", "--to", ".", "--pull-request"}, named...)...)
		cmd.Env = os.Environ()
		for name, value := range host.Env {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
		err := cmd.Run()
		if t.Log(out); err != nil {
			t.Fatal(err)
		}
	}
	pulls := host.Pulls()
	if refused, laterPages := host.Met(); len(pulls) != 3 || refused == 0 || laterPages == 0 {
		t.Fatalf("%d calls met the rate limit, and %d a later page; pull requests: %+v", refused, laterPages, pulls)
	}
	for i, folder := range []string{"cart/values.yaml", "web/live/", "plain/api.yaml"} {
		row, branch := f.Rows[i], pulls[i].Branch
		if want := "plimsoll/" + s.ns + "/deployment-" + row.Name; branch != want || !strings.Contains(pulls[i].Body, "a month") {
			t.Errorf("want the branch %s, and a saving: %+v", want, pulls[i])
		}
		for _, file := range strings.Fields(s.inFolder(t, "git", "-C", bare, "diff", "--name-only", "main", branch)) {
			if !strings.HasPrefix(file, folder) {
				t.Errorf("%s changes %s", branch, file)
			}
		}
	}
	if changed := s.inFolder(t, "git", "status", "--porcelain"); changed != "" {
		t.Errorf("the checkout has changed:\n%s", changed)
	}
	for _, pull := range pulls {
		s.inFolder(t, "git", "pull", "-q", "--no-rebase", "--no-edit", "origin", pull.Branch)
	}
	t.Log(s.inFolder(t, "git", "diff", "origin/main"))
}

// Three Deployments from one Git repository are tuned by one command, and end as three branches with a pull request each. Once those are
// merged and deployed, each has what was tested.
func TestFleetEndsAsThreeBranches(t *testing.T) {
	tier.E2E(t)
	chart.NeedHelm(t)
	s := newShop(t)
	s.gatherByVPAs(t)
	f := s.tuneShop(t)
	s.propose(t, f)
	s.deployShop(t)
	for _, row := range f.Rows[:3] {
		d, err := s.Clients.AppsV1().Deployments(s.ns).Get(t.Context(), row.Name, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := kubernetes.Resources(d.Spec.Template.Spec.Containers[0].Resources), *row.Containers[0].Tested; got != want {
			t.Errorf("%s has %+v, and tested was %+v", row.Name, got, want)
		}
	}
}

// A fleet goes on after a workload that is refused, and after kill -9 with the trials that it had.
func TestFleetResumes(t *testing.T) {
	tier.E2E(t)
	const resources = ` {requests: {cpu: 20m, memory: 64Mi}, limits: {cpu: "1", memory: 64Mi}}`
	s := newSite(t, "deploy/web", shopService("web", "shop", resources)+"---\n"+shopService("api", "shop", strings.ReplaceAll(resources, "64Mi", "256Mi")))
	s.writeAll(t, map[string]string{"web.yaml": shopScenarios("web", s.ns), "api.yaml": strings.Replace(shopScenarios("api", s.ns), "name: app", "name: gone", 1)})
	args := append([]string{"tune", "."}, s.swiftly(t)...)
	if code, printed := s.run(t, args...); code != 2 || !strings.Contains(printed, "add --yes") {
		t.Fatalf("nobody agreed: code %d\n%s", code, printed)
	}
	args = append(args, "--yes")
	if code, printed := s.run(t, append(args, "--dry-run", "server")...); code != 2 || !strings.Contains(printed, "2 workloads: 1 error, 1 not tested") {
		t.Fatalf("a dry run: code %d\n%s", code, printed)
	}
	var first runlog.Contents
	s.killOnce(t, "a saved trial", func() bool {
		if logs, _ := filepath.Glob(filepath.Join(s.dir, filepath.Dir(fleetReport), "web-*", "run.plimsoll")); len(logs) > 0 {
			first, _ = runlog.Open(logs[0]) // it is being written
		}
		return len(first.Trials) > 0
	}, args...)
	code, printed := s.run(t, append(args, "--resume")...)
	t.Log(printed)
	f, rows := s.fleet(t)
	if slices.Sort(rows); code != 2 || !slices.Equal(rows, []string{"api error", "web passed"}) {
		t.Fatalf("code %d, %q", code, rows)
	}
	confirmed := fleet.Confirmed(f, filepath.Join(s.dir, filepath.Dir(fleetReport)))
	if r, err := reportdir.ReadReport(confirmed[0]); err != nil || r.RunID != first.Header.RunID {
		t.Errorf("the search has started over: %v", err)
	}
	if left := strings.Fields(s.Kubectl(t, "-n", s.ns, "get", "deploy", "-o", "name")); len(left) != 2 {
		t.Errorf("a copy is left: %q", left)
	}
}
