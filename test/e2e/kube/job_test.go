package kube

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

const jobImage, jobSidecar = "localhost/victim:job", "localhost/plimsoll:job"

// jobSpec fails unless copy_patch gives it other arguments.
const jobSpec = `{suspend: true, template: {spec: {restartPolicy: OnFailure, containers: [{name: app, image: ` + jobImage + `,
  args: [-no-such-flag], resources: {requests: {cpu: 50m}, limits: {memory: 256Mi}}}]}}}`

// newJobSite has a user with the role edit. Its copy takes 60Mi in its last instant. tune are the arguments of a search.
func newJobSite(t *testing.T, object, manifest string) (s site, tune []string) {
	t.Helper()
	c := shared.Start(t)
	s = site{Cluster: c, ns: c.Namespace(t, nil), dir: t.TempDir(), object: object}.asEditor(t)
	s.PlimsollAs(t, built.Program(t, "test/kube/victim"), jobImage)
	s.PlimsollAs(t, built.Program(t, "cmd/plimsoll"), jobSidecar)
	s.Apply(t, s.ns, manifest)
	file := fmt.Sprintf(`workload: {kind: kubernetes, object: %s, namespace: %s, containers: [{name: app}],
  copy_patch: {spec: {containers: [{name: app, args: [-last-mib, "60"]}]}}}
job: {max_duration: 1m, confirm_runs: 2}
tuning: {limits: [memory], budget: {trials: 7}}`, object, s.ns)
	if err := errors.Join(os.WriteFile(filepath.Join(s.dir, "report.plimsoll.yaml"), []byte(file), 0o644),
		os.Mkdir(filepath.Join(s.dir, "git"), 0o755),
		os.WriteFile(filepath.Join(s.dir, "git", "job.yaml"), []byte(manifest), 0o644)); err != nil {
		t.Fatal(err)
	}
	return s, []string{"tune", object, "-n", s.ns, "--metrics", "sidecar", "--image", jobSidecar, "--yes",
		"--allow", "unfenced", "--allow", "repeat"}
}

const (
	jobHead         = "apiVersion: batch/v1\nmetadata: {name: report}\n"
	jobManifest     = jobHead + "kind: Job\nspec: " + jobSpec + "\n"
	cronJobManifest = jobHead + "kind: CronJob\nspec: {schedule: '@daily', suspend: true, jobTemplate: {spec: " + jobSpec + "}}\n"
)

func TestJobTunedThenApplied(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for _, c := range []struct{ object, manifest, applied string }{
		{"cronjob/report", cronJobManifest, "cronjob/report"}, {"job/report", jobManifest, "job/report-tuned"},
	} {
		t.Run(c.object, func(t *testing.T) {
			s, tune := newJobSite(t, c.object, c.manifest)
			run := func(want int, says string, args ...string) string {
				t.Helper()
				code, printed := s.run(t, args...)
				if code != want || !strings.Contains(printed, says) {
					t.Fatalf("%v: exit code %d, want %d and %q:\n%s", args, code, want, says, printed)
				}
				return printed
			}
			state := func() string {
				return s.Kubectl(t, "-n", s.ns, "get", "cronjobs,jobs,pods,leases", "-o", "jsonpath={.items[*].metadata['name','generation']}")
			}
			before := state()
			run(0, c.object, "scan", "-n", s.ns)
			run(2, "--allow repeat", tune[:len(tune)-2]...)
			r := s.report(t, run(0, "2 runs in a row passed", tune...))
			if after := state(); after != before {
				t.Errorf("before %s, after %s", before, after)
			}
			first := r.Trials[slices.IndexFunc(r.Trials, func(x trial.Trial) bool { return x.Verdict.Judgement == trial.Pass })]
			peak, limit := first.Observation.Containers[0].WorkingSet, r.Result.Settings[0].MemoryLimit
			if peak == nil || *peak < 55*scenarios.MiB || limit < 64*scenarios.MiB || limit > 128*scenarios.MiB {
				t.Errorf("limit %v after %s", limit, brief(r))
			}
			toGit := exec.CommandContext(t.Context(), built.Program(t, "cmd/plimsoll"), "apply", "--to", "git",
				"--bind", "--dry-run")
			toGit.Dir = s.dir
			if out, err := toGit.CombinedOutput(); err != nil || !strings.Contains(string(out), "limits: {memory: "+limit.String()) {
				t.Errorf("apply --to: %v\n%s", err, out)
			}
			run(0, "has the new values", "apply", "--yes")
			if got := s.Kubectl(t, "-n", s.ns, "get", c.applied, "-o", "jsonpath={.spec..limits.memory}"); got != limit.String() {
				t.Errorf("%s has %s, want %v", c.applied, got, limit)
			}
		})
	}
}

// The real run takes 30 s, and the copy less than two.
func TestJobIsComparedWithItsLastRun(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s, tune := newJobSite(t, "job/report", strings.NewReplacer("suspend: true, ", "", "-no-such-flag", `-last-mib, "60", -takes, 30s`).Replace(jobManifest))
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Complete", s.object, "--timeout=5m")
	for flag, want := range map[string]int{"--ignore-production=false": 3, "--ignore-production": 0} {
		code, printed := s.run(t, append(tune, flag)...)
		t.Logf("it printed:\n%s", printed)
		if r := s.report(t, printed); code != want || r.Goal.Job.LastRun >= 29*time.Second != (want == 3) {
			t.Errorf("%s: exit code %d after a last run of %v", flag, code, r.Goal.Job.LastRun)
		}
	}
}

// The copy does the same work, but nothing shows how much memory the real run took.
func TestAJobWhoseRunWasNotMeasuredKeepsItsValues(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	manifest := strings.NewReplacer("suspend: true, ", "", "-no-such-flag", `-last-mib, "60"`).Replace(jobManifest)
	s, tune := newJobSite(t, "job/report", manifest)
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Complete", s.object, "--timeout=5m")
	r := s.confirmed(t, tune...)
	if e := r.Result.Evidence[0]; e.Recommended != 256<<20 || !strings.Contains(e.LimitReason, "were not measured") {
		t.Errorf("%+v", e)
	}
}

func TestJobOfAKilledRunIsRemoved(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s, tune := newJobSite(t, "cronjob/report", cronJobManifest)
	cmd, _ := s.command(t, tune...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	left := func() string { return s.Kubectl(t, "-n", s.ns, "get", "jobs,pods,leases", "-o", "name") }
	kube.Await(t, "the Pod of the copy", func(context.Context) bool { return strings.Contains(left(), "pod/report-plimsoll") })
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // it was killed
	kube.Await(t, "an empty namespace", func(context.Context) bool { return left() == "" })
}
