package pods

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// releaseHistory is how long a deployed version has visitors before its release or its launch is tested.
	releaseHistory = 5 * time.Minute
	// newServiceVisit is how long the visitors of a new service are judged.
	newServiceVisit = 10 * time.Minute
)

// freeLanes has room for as many runs of check or tune as the machine may carry at once.
var freeLanes = sync.OnceValue(func() chan struct{} { return make(chan struct{}, *lanes) })

// inLane calls test as soon as a lane is free.
func inLane(test func()) {
	freeLanes() <- struct{}{}
	defer func() { <-freeLanes() }()
	test()
}

// TestReleases tests each case of release_cases_test.go before it is deployed. It then deploys the case with the tested
// values, and sends visitors. -days chooses cases by their IDs.
func TestReleases(t *testing.T) {
	tier.Proof(t, "make releases")
	t.Cleanup(func() { writeReleaseTables(t, os.Stdout) })
	chart.NeedHelm(t)
	start := newProofs(t)
	// Most cases wait for their history or their visitors, so twice as many run as there are lanes.
	together(t, 2**lanes, sharingCases(t, start), func(c sharingCase) string { return c.id },
		func(t *testing.T, c sharingCase) { c.prove(t) })
	for _, l := range plannedLaunches {
		tuned := l.result(t, l.step("tune"))
		for _, step := range launchSteps { // each needs the node for itself
			if chosen(*dayIDs, l.id) && chosen(*steps, step) && tuned != nil && l.result(t, l.step(step)) == nil {
				t.Run(l.id+"-"+step, func(t *testing.T) {
					l.sendLaunch(start(t, held{service: l.service}, "launch"), step, tuned)
				})
			}
		}
	}
}

// sharingCase is a case that may share the node with others.
type sharingCase struct {
	id    string
	prove func(*testing.T)
}

// sharingCases returns the new services, the searches for launches and the releases that -days has chosen. It gives
// the node their images now, because that would disturb a test later.
func sharingCases(t *testing.T, start starter) (all []sharingCase) {
	for _, n := range newServices {
		if chosen(*dayIDs, n.id) && n.result(t, n.step("visitors")) == nil {
			n.loadImage(t, shared.Start(t))
			prove := func(t *testing.T) { n.prove(start(t, held{service: n.service}, "new")) }
			all = append(all, sharingCase{n.id, prove})
		}
	}
	for _, l := range plannedLaunches {
		if chosen(*dayIDs, l.id) && l.result(t, l.step("tune")) == nil {
			l.loadImage(t, shared.Start(t))
			tune := func(t *testing.T) { l.tuneAndApply(start(t, held{service: l.service}, "launch")) }
			all = append(all, sharingCase{l.id, tune})
		}
	}
	for _, r := range pullRequests {
		if chosen(*dayIDs, r.id) {
			r.loadImage(t, shared.Start(t))
			r.next().loadImage(t, shared.Start(t))
			all = append(all, sharingCase{r.id, func(t *testing.T) { r.prove(t, start) }})
		}
	}
	return all
}

// emptyNamespace gives the proof a new namespace, in which the developer has the role edit.
func (p *proof) emptyNamespace() {
	p.cluster = shared.Start(p.t)
	p.namespace = p.cluster.NamespaceOf(p.t, developer)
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
	if n.result(p.t, n.step("tune")) == nil {
		n.tuneAndWriteBack(p)
	}
	p.shell(n.folder(n.step("tune")), n.layout.deploy)
	n.visit = newServiceVisit
	n.carry(p, n.step("visitors"), n.result(p.t, n.step("tune")).Result.Settings)
}

// tuneAndWriteBack tunes the service from its manifests, and writes the confirmed values into those manifests.
func (n newService) tuneAndWriteBack(p *proof) {
	dir := p.begin(n.step("tune"))
	p.writeRepository(dir, n.layout, n.manifests(p, n.today(), n.env))
	args := p.asDeveloper("tune", n.layout.folder, "--path", n.path,
		"--rate", fmt.Sprintf("%d/s", n.rate), "--allow", "unfenced", "--image", p.image)
	var tuned result
	inLane(func() { tuned = p.succeed(dir, args...) })
	must(p.t, tuned.readReport(dir))
	p.shell(dir, p.program+" apply --allow cluster --to "+n.layout.folder) // its manifests have guessed values
	tuned.save(p.t, dir)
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
	var due []valueSet
	for _, set := range releaseSets {
		if chosen(*steps, set.name) && next.result(t, next.step(set.name)) == nil {
			due = append(due, set)
		}
	}
	name := func(set valueSet) string { return set.name }
	together(t, len(due), due, name, func(t *testing.T, set valueSet) {
		p := start(t, held{service: next.service}, "release")
		place := slices.IndexFunc(due, func(other valueSet) bool { return other.name == set.name })
		p.wait(time.Duration(place) * apart)
		next.live(p, next.step(set.name), set.values(t, job))
	})
}

// runPipeline runs the job that "init --ci" writes, beside the deployed version and its visitors. If the job is red,
// the diff of its comment is committed, and the job runs again.
func (r pullRequest) runPipeline(p *proof) {
	t := p.t
	next := r.next()
	image := next.loadImage(t, shared.Start(t))
	r.history = releaseHistory
	h := r.beginHistory(p, startPrometheus(t, shared.Start(t)))
	scanned := p.scan(p.begin(r.step("scan")), h)
	dir := p.begin(r.step("pipeline"))
	r.writeTraffic(p, dir)
	p.writeRepository(dir, plainFiles, next.manifests(p, r.today(), next.env))
	runner := forge.Runner{
		Checkout: dir, Program: p.program, Kubeconfig: p.developerConfig(p.cluster.Aged(t, 2*24*time.Hour)),
	}
	tag := strings.LastIndexByte(image, ':')
	runner.Commit = image[tag+1:] // the job takes the commit for the tag
	write := exec.CommandContext(p.ctx, p.program, "init", "--ci", "github", plainFiles.folder,
		"--set-image", "app="+image[:tag], "--image", p.image, "--kubeconfig", runner.Kubeconfig, "--allow", "unfenced",
		"--install-from", forge.Source)
	write.Dir = dir
	pipeline, err := write.Output()
	must(t, err)

	var job result
	var printed []byte
	inLane(func() { job, printed = run(t, runner.Command(t, pipeline), dir) })
	must(t, p.ctx.Err())
	if err := job.readReport(dir); err != nil {
		t.Fatalf("the job ended with exit code %d: %v\n%s", job.Exit, err, printed)
	}
	job.Scan = scanned
	if job.Exit == 1 && job.Result.Verified {
		must(t, os.Rename(filepath.Join(dir, "printed.txt"), filepath.Join(dir, "red.txt")))
		p.shell(dir, "cp plimsoll-report/comment.md red.md && git apply plimsoll-report/values.diff")
		var again result
		inLane(func() { again, _ = run(t, runner.Command(t, pipeline), dir) })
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
