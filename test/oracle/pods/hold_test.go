package pods

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var length = flag.Duration("hold", 0, "how long a live Pod carries the tested load")

// held is a service as its owner runs it.
type held struct {
	service
	owned
	// hits replace the traffic of its file. More keys of the traffic may follow them.
	hits string
}

// modest requests leave the node room for the copies.
const modest = "{requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 512Mi}}"

const (
	forTomcat = "{requests: {cpu: 100m, memory: 512Mi}, limits: {memory: 1Gi}}"
	// newSessions have no cookie, so each hit makes a session, which lives for 30 minutes.
	newSessions = "[{name: page, path: /examples/jsp/jsp2/el/basic-arithmetic.jsp, expect: {body_contains: Basic Arithmetic}}]"
)

// Any four of them fit on two cores.
var heldServices = []held{
	{service: service{name: "tomcat", rate: 150, slo: "p95 < 500ms"},
		owned: owned{resources: forTomcat, env: ", {name: JAVA_TOOL_OPTIONS, value: -XX:MaxRAMPercentage=75}"}, hits: newSessions},
	{service: service{name: "tomcat-g1-17", rate: 150, slo: "p95 < 500ms"}, owned: owned{resources: forTomcat}, hits: newSessions},
	{service: service{name: "tomcat-g1-25", rate: 150, slo: "p95 < 500ms"}, owned: owned{resources: forTomcat}, hits: newSessions},
	{service: service{name: "dotnet", rate: 20, slo: "p95 < 500ms"}, owned: owned{resources: modest}},
	{service: service{name: "nodejs", rate: 5, slo: "p90 < 500ms"},
		owned: owned{resources: modest, env: ", {name: NODE_ENV, value: production}", command: "node, server.mjs"}},
	{service: service{name: "radicale", rate: 5, slo: "p90 < 500ms"}, owned: owned{resources: modest}},
	{service: service{name: "httpbin", rate: 15, slo: "p95 < 500ms"}, owned: owned{resources: modest}},
	{service: service{name: "pushgateway", rate: 10, slo: "p95 < 500ms"}, owned: owned{resources: modest}},
	{service: service{name: "caddy", rate: 5, slo: "p90 < 500ms"}, owned: owned{resources: modest}},
}

func TestHold(t *testing.T) {
	tier.Proof(t, "make hold")
	t.Cleanup(func() { writeHoldTable(t, os.Stdout) })
	start := newProofs(t)
	for i, h := range chosenServices(t) {
		t.Run(h.name, func(t *testing.T) {
			t.Parallel()
			p := start(t, h, "hold")
			if p.due("tune") {
				p.wait(time.Duration(i%4) * searchesApart)
			}
			p.prove()
		})
	}
}

// searchesApart keeps the short trials of one service, which start Pods all the time, from those of the next.
const searchesApart = 90 * time.Second

func chosenServices(t *testing.T) []held {
	for name := range strings.SplitSeq(*names, ",") {
		if name != "" && !slices.ContainsFunc(heldServices, func(h held) bool { return h.name == name }) {
			t.Fatalf("-services: %q is not among those of hold_test.go", name)
		}
	}
	return slices.DeleteFunc(slices.Clone(heldServices), func(h held) bool { return !chosen(*names, h.name) })
}

// starter returns a proof whose namespace begins with purpose.
type starter func(t *testing.T, h held, purpose string) *proof

// newProofs share one program, and end with an interrupt.
func newProofs(t *testing.T) starter {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	program := keep(t, built.Program(t, "cmd/plimsoll"))
	return func(t *testing.T, h held, purpose string) *proof {
		b := bench{service: h.service, t: t, program: program, namespace: purpose + "-" + h.name}
		return &proof{bench: b, owned: h.owned, hits: h.hits, workload: "web", ctx: ctx}
	}
}

// keep copies the program, so that a build during these hours does not change what is tested.
func keep(t *testing.T, program string) string {
	text, err := os.ReadFile(program)
	must(t, err)
	own := filepath.Join(t.TempDir(), "plimsoll")
	must(t, os.WriteFile(own, text, 0o755))
	return own
}

// proof runs the steps of one held service.
type proof struct {
	bench
	owned owned
	hits  string
	// workload is the name of its Deployment, and the label "app" of its Pods.
	workload string
	// ctx ends with an interrupt.
	ctx context.Context
}

func (p *proof) prove() {
	t := p.t
	if *steps != "" && p.due("check") { // a quick way to see that a service works
		p.search("check", "check")
	}
	if p.due("tune") {
		for _, step := range []string{"apply", "hold"} { // they were of other values
			must(t, os.RemoveAll(p.folder(step)))
		}
		p.search("tune", "tune")
	}
	tuned := p.result(t, "tune")
	if tuned == nil {
		return
	}
	if tuned.Exit != 0 {
		t.Fatalf("tune ended with exit code %d: %s", tuned.Exit, tuned.Result.Why)
	}
	if p.due("apply") || p.due("hold") { // each run has a new Deployment
		p.apply("tune", "apply")
	}
	if p.due("hold") {
		p.hold("hold", tuned.Result.Settings)
	}
	if r := p.result(t, "hold"); r != nil {
		if faults := r.faults(); len(faults) > 0 {
			t.Errorf("it did not hold: %s", strings.Join(faults, "; "))
		}
	}
}

func (p *proof) due(step string) bool { return chosen(*steps, step) && p.result(p.t, step) == nil }

// wait is part of what is tested, such as the time at which a rollout comes.
func (p *proof) wait(length time.Duration) {
	select {
	case <-p.ctx.Done():
		p.t.Fatal(p.ctx.Err())
	case <-time.After(length):
	}
}

// begin deploys the service, once, and returns the folder of the step.
func (p *proof) begin(step string) (dir string) {
	t := p.t
	must(t, p.ctx.Err())
	if p.cluster == nil {
		p.cluster = shared.Start(t)
		p.loadProgram()
		remove := func() {
			p.cluster.Kubectl(t, "delete", "namespace", p.namespace, "--ignore-not-found", "--timeout=5m")
		}
		remove() // that of a run that was killed
		p.cluster.Kubectl(t, "create", "namespace", p.namespace)
		t.Cleanup(remove)
		if strings.HasPrefix(p.namespace, holdPrefix) {
			t.Cleanup(machine.Every(time.Second, p.makeRoom))
		}
		p.deploy(t, p.cluster, p.namespace, p.owned)
	}
	t.Logf("%s %s: %s", time.Now().Format(time.TimeOnly), p.name, step)
	return p.emptyFolder(step)
}

// plimsoll ends the test if it is interrupted, so that the step is run again.
func (p *proof) plimsoll(dir string, args ...string) (result, []byte) {
	r, printed := run(p.t, p.command(args...), dir)
	must(p.t, p.ctx.Err())
	p.t.Logf("%s %s: %s ended with exit code %d", time.Now().Format(time.TimeOnly), p.name, args[0], r.Exit)
	return r, printed
}

func (p *proof) command(args ...string) *exec.Cmd {
	command := slices.Concat(ahead(), []string{p.program}, args)
	return exec.CommandContext(p.ctx, command[0], command[1:]...)
}

// ahead is a command that gives a program real-time priority; nil where that is not allowed. The load generator shares the node's
// cores, and drops hits that are late. So it goes first, at the services' expense. nice does not reach beyond an autogroup.
func ahead() []string {
	if exec.Command("chrt", "--rr", "1", "true").Run() != nil {
		return nil
	}
	return []string{"chrt", "--rr", "1"}
}

func (p *proof) asDeveloper(args ...string) []string {
	return slices.Concat(args, p.where(), []string{"--yes", "--as", developer})
}

// search runs check or tune. Of the generated file only the traffic, the rate and two SLOs change.
func (p *proof) search(command, step string) {
	t, dir := p.t, p.begin(step)
	path := p.generate(dir)
	file := readKeys(t, path)
	file["traffic"] = readKeys(t, p.file())["traffic"]
	more := fmt.Sprintf("slos: [%s, errors < 1%%, throttled < 10%%]", p.slo)
	if p.hits != "" {
		more += "\ntraffic: {timeout: 5s, hits: " + p.hits + "}"
	}
	writeKeys(t, path, file, more)
	// Six load Pods would request 1.5 of the node's cores, and still be late beside services that start.
	args := p.asDeveloper(command, "deploy/web", "--rate", fmt.Sprintf("%d/s", p.rate), "--image", p.image,
		"--load-from", "here", "--allow", "stateful")
	if command == "tune" {
		args = append(args, tightestLimit()...)
	}
	r, printed := p.plimsoll(dir, args...)
	if err := r.readReport(dir); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, printed)
	}
	r.save(t, dir)
}

func (p *proof) apply(searched, step string) {
	dir := p.begin(step)
	// A cluster that ended with an earlier run had another address.
	r, printed := p.plimsoll(dir, p.asDeveloper("apply", reportIn(p.folder(searched)), "--allow", "cluster")...)
	if r.Exit != 0 {
		p.t.Fatalf("apply ended with exit code %d\n%s", r.Exit, printed)
	}
	r.save(p.t, dir)
}

// hold sends the tested traffic to the live Pod. SLOs are judged after the warm-up that the search's last soak had; kills count from
// the Pod's start.
func (p *proof) hold(step string, settings trial.Settings) {
	t, dir := p.t, p.begin(step)
	var warmup time.Duration
	for _, tried := range p.result(t, "tune").Trials {
		if tried.Step.Purpose == trial.Confirm && tried.Step.Scenario == "soak" {
			warmup = tried.Observation.Warmup.Round(time.Second)
		}
	}
	p.writeLoad(dir, "tune", "uniform", fmt.Sprintf("{name: hold, kind: soak, rate: %v/s, warmup: %v, for: %v}", p.rate, warmup, warmup+*length))
	w := watchLive(t, p.cluster, p.livePod(), settings, filepath.Join(dir, "use.csv"))
	r := p.startLoad(dir, "http://"+w.pod.Status.PodIP+":8080")()
	r.Hold = w.end(warmup)
	p.finish(r, dir)
}

// writeLoad gives dir the file of a search, with another scenario.
func (p *proof) writeLoad(dir, searched, arrivals, scenario string) {
	tested := readKeys(p.t, filepath.Join(p.folder(searched), generated))
	tested["tuning"] = map[string]any{"budget": map[string]any{"time": "100h"}} // a file must leave time for a search
	tested["traffic"].(map[string]any)["arrivals"] = arrivals
	writeKeys(p.t, filepath.Join(dir, generated), tested, "scenarios: ["+scenario+"]")
}

// startLoad sends the load of the file in dir.
func (p *proof) startLoad(dir, url string) (ended func() result) {
	wait := launch(p.t, p.command("load", "-f", generated, "-o", "load.json", url), dir)
	return func() result {
		r, _ := wait()
		must(p.t, p.ctx.Err())
		return r
	}
}

// finish adds what the load has written to r.Hold, and saves r.
func (p *proof) finish(r result, dir string) {
	text, err := os.ReadFile(filepath.Join(dir, "load.json"))
	if err == nil {
		err = json.Unmarshal(text, &r.Hold.Load)
	}
	if err != nil || !r.Hold.Load.Complete && !r.Hold.killed() {
		p.t.Fatalf("the load did not run to its end: %v; see printed.txt in %s", err, dir)
	}
	r.save(p.t, dir)
}

func (p *proof) livePod() (name string) {
	kube.Await(p.t, "one live Pod", func(context.Context) bool {
		name = p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "pods", "-l", "app="+p.workload,
			"-o", "jsonpath={.items[*].metadata.name}")
		return len(strings.Fields(name)) == 1
	})
	return p.namespace + "/" + name
}
