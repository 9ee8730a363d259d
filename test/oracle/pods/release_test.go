package pods

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/forge"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

var releases = flag.Bool("releases", false, "run TestReleases; visitors stay for as long as -hold says")

// TestReleases tests each case of release_cases_test.go before it is deployed. It then deploys the case with the tested
// values, and sends visitors. -days chooses cases by their IDs.
func TestReleases(t *testing.T) {
	if *state == "" || !*releases {
		t.Skip("it takes hours: make releases")
	}
	t.Cleanup(func() { writeReleaseTables(t, os.Stdout) })
	chart.NeedHelm(t)
	start := newProofs(t)
	for _, n := range newServices {
		if chosen(*dayIDs, n.id) && n.result(t, n.step("visitors")) == nil {
			t.Run(n.id, func(t *testing.T) { n.prove(start(t, held{service: n.service}, "new")) })
		}
	}
	for _, r := range pullRequests {
		if chosen(*dayIDs, r.id) {
			t.Run(r.id, func(t *testing.T) { r.prove(t, start) })
		}
	}
	for _, l := range plannedLaunches {
		if chosen(*dayIDs, l.id) && l.result(t, l.step(launchSteps[len(launchSteps)-1])) == nil {
			t.Run(l.id, func(t *testing.T) { l.prove(start(t, held{service: l.service}, "launch")) })
		}
	}
}

// emptyNamespace gives the proof a new namespace, in which the developer has the role edit.
func (p *proof) emptyNamespace() {
	p.cluster = shared.Start(p.t)
	p.namespace = p.cluster.Namespace(p.t, nil)
	p.cluster.Kubectl(p.t, "-n", p.namespace, "create", "rolebinding", developer, "--clusterrole=edit",
		"--user="+developer)
}

// developerConfig returns a kubeconfig that acts as the developer, in the proof's namespace.
func (p *proof) developerConfig(administrators string) string {
	return kube.KubeconfigAs(p.t, administrators, developer, p.namespace)
}

// succeed runs plimsoll in dir, and ends the test unless its exit code is 0.
func (p *proof) succeed(dir string, args ...string) result {
	r, printed := p.plimsoll(dir, args...)
	if r.Exit != 0 {
		p.t.Fatalf("%s ended with exit code %d:\n%s", args[0], r.Exit, printed)
	}
	return r
}

// prove confirms the service with one command, writes the values back, and deploys the files.
func (n newService) prove(p *proof) {
	p.emptyNamespace()
	p.loadProgram()
	dir := p.begin(n.step("tune"))
	p.writeRepository(dir, n.layout, n.manifests(p, n.today(), n.env))
	tuned := p.succeed(dir, p.asDeveloper("tune", n.layout.folder, "--path", n.path,
		"--rate", fmt.Sprintf("%d/s", n.rate), "--allow", "migration", "--image", p.image)...)
	must(p.t, tuned.readReport(dir))
	tuned.save(p.t, dir)
	p.shell(dir, p.program+" apply --to "+n.layout.folder+" && "+n.layout.deploy)
	n.carry(p, n.step("visitors"), tuned.Result.Settings)
}

// releaseSets are the values with which a harmful release meets its visitors.
var releaseSets = []valueSet{
	{"comment", func(_ *testing.T, r *result) trial.Settings { return r.Result.Settings }},
	{"today", func(_ *testing.T, r *result) trial.Settings { return r.Goal.Before }},
	{"scan", func(_ *testing.T, r *result) trial.Settings { return r.Scan.Settings() }},
}

// prove sends the release through the pipeline. If the pipeline stops it with values, each set of values gets visitors.
func (r pullRequest) prove(t *testing.T, start starter) {
	if r.result(t, r.step("pipeline")) == nil {
		t.Run("pipeline", func(t *testing.T) { r.runPipeline(start(t, held{service: r.service}, "release")) })
	}
	job := r.result(t, r.step("pipeline"))
	next := r.next()
	if job == nil || job.Exit == 0 || !job.Result.Verified {
		return
	}
	for i, set := range releaseSets {
		if next.result(t, next.step(set.name)) != nil {
			continue
		}
		t.Run(set.name, func(t *testing.T) {
			t.Parallel()
			p := start(t, held{service: next.service}, "release")
			p.wait(time.Duration(i) * apart)
			next.live(p, next.step(set.name), set.values(t, job))
		})
	}
}

// runPipeline runs the job that "init --ci" writes, beside the deployed version and its visitors. If the job is red,
// the diff of its comment is committed, and the job runs again.
func (r pullRequest) runPipeline(p *proof) {
	t := p.t
	next := r.next()
	image := next.loadImage(t, shared.Start(t))
	h, _ := r.beginHistory(p, startPrometheus(t, shared.Start(t)))
	scanned := p.scan(p.begin(r.step("scan")), h)
	dir := p.begin(r.step("pipeline"))
	r.writeTraffic(p, dir)
	p.writeRepository(dir, plainFiles, next.manifests(p, r.today(), next.env))
	runner := forge.Runner{
		Checkout: dir, Program: p.program, Kubeconfig: p.developerConfig(p.cluster.Aged(t, 2*24*time.Hour)),
	}
	write := exec.CommandContext(p.ctx, p.program, "init", "--ci", "github", plainFiles.folder,
		"--set-image", "app="+image, "--image", p.image, "--kubeconfig", runner.Kubeconfig)
	write.Dir = dir
	pipeline, err := write.Output()
	must(t, err)

	job, printed := run(t, runner.Command(t, pipeline), dir)
	must(t, p.ctx.Err())
	if err := job.readReport(dir); err != nil {
		t.Fatalf("the job ended with exit code %d: %v\n%s", job.Exit, err, printed)
	}
	job.Scan = scanned
	if job.Exit == 1 && job.Result.Verified {
		must(t, os.Rename(filepath.Join(dir, "printed.txt"), filepath.Join(dir, "red.txt")))
		p.shell(dir, "cp plimsoll-report/comment.md red.md && git apply plimsoll-report/values.diff")
		again, _ := run(t, runner.Command(t, pipeline), dir)
		must(t, p.ctx.Err())
		again.save(t, p.emptyFolder(r.step("again")))
	}
	job.save(t, dir)
}

// medianTime returns the median of how long the results took, or 0 if there is none.
func medianTime(all []*result) time.Duration {
	var times []time.Duration
	for _, r := range all {
		times = append(times, r.Took)
	}
	if slices.Sort(times); len(times) == 0 {
		return 0
	}
	return (times[(len(times)-1)/2] + times[len(times)/2]) / 2
}
