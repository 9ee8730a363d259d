package kube

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/expect"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// These are short runs, each of another kind of workload.

// confirmed runs a search, which must end with exit code 0.
func (s site) confirmed(t *testing.T, args ...string) saved {
	t.Helper()
	code, printed := s.run(t, args...)
	r := s.report(t, printed)
	if code == 3 && len(r.Trials) > 0 && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 || !r.Result.Verified {
		t.Fatalf("exit code %d\n%s", code, printed)
	}
	return r
}

// tuneCopy writes shopScenarios with these replacements, and returns the arguments of a search.
func (s site) tuneCopy(t *testing.T, replacements ...string) []string {
	t.Helper()
	s.loadPlimsoll(t)
	s.writeAll(t, map[string]string{"web.plimsoll.yaml": strings.NewReplacer(replacements...).Replace(shopScenarios("web", s.ns))})
	return []string{"tune", s.object, "-n", s.ns, "--yes", "--metrics", "sidecar", "--image", kube.PlimsollImage}
}

// oracleService is deploy/web with a service of test/oracle, for a user with the role edit.
func oracleService(t *testing.T, name, probe string) site {
	t.Helper()
	c, files, image := shared.Start(t), filepath.Join(t.TempDir(), "files.tar"), "localhost/"+name+":1"
	pack := exec.CommandContext(t.Context(), "sh", "-c", `"test/oracle/services/$0/install.sh" && test/oracle/pods/image.sh "$0" "$1"`, name, files)
	pack.Dir = "../../.."
	if out, err := pack.CombinedOutput(); err != nil {
		t.Skipf("no image of %s: %s", name, out)
	}
	c.LoadFiles(t, image, files, "1000:1000")
	return newSite(t, "deploy/web", strings.NewReplacer("/ready", probe, kube.VictimImage, image+`
          command: [./start.sh]
          workingDir: /test/oracle/services/`+name+`
          env: [{name: PORT, value: "8080"}, {name: ADDRESS, value: 0.0.0.0}]`,
	).Replace(shopService("web", "shop", " {requests: {cpu: 50m, memory: 256Mi}, limits: {memory: 1Gi}}"))).asEditor(t)
}

// A task has held 100Mi for a moment. Only the kernel remembers it.
func TestKindServiceWithALivePeak(t *testing.T) {
	tier.Integration(t)
	s := oracleService(t, "pushgateway", "/-/ready")
	s.Kubectl(t, "-n", s.ns, "exec", s.object, "--", "bash", "-c", `printf -v held '%104857600s' ''`)
	r := s.confirmed(t, s.tuneCopy(t, "/orders", "/-/healthy", "64Mi", "1Gi")...)
	e := expect.KeptLimit(t, r.Result, 256*scenarios.MiB, scenarios.GiB)
	isPeak := func(f trial.Floor) bool { return f.Source == trial.FromProduction && f.Amount >= 120<<20 }
	if !slices.ContainsFunc(e.Floors, isPeak) || e.Safe.Least < 120*scenarios.MiB || e.Request > 80<<20 {
		t.Errorf("want a lowest safe limit above the peak, and a request below it: %+v, %+v", e.Safe, e)
	}
}

func TestKindApplication(t *testing.T) {
	tier.Integration(t)
	// The limit of cart is above its request, and that of web equals it.
	cart := strings.Replace(caller("cart", ""), "10m, memory: 128Mi", "10m, memory: 96Mi", 1)
	s := newApplication(t, cart+caller("web", "-calls=http://cart/"))
	wider := strings.Replace(shopScenarios("cart", s.ns), "64Mi", "128Mi", 1)
	s.writeAll(t, map[string]string{"cart.plimsoll.yaml": wider})
	s.awaitAnswer(t, "web", "/orders")
	r := s.confirmed(t, s.asApplication("tune")...)
	if calls := r.Trials[len(r.Trials)-1].Observation.Calls; len(r.Result.Parts) != 2 || len(calls) != 1 || calls[0] != (trial.Call{From: "web", To: "cart"}) {
		t.Errorf("%d workloads, with the calls %v", len(r.Result.Parts), calls)
	}
	kept, lowered := 0, 0
	for _, part := range r.Result.Parts {
		for _, c := range part.Settings {
			switch {
			case c.MemoryLimit == 128*scenarios.MiB && c.MemoryRequest < 96*scenarios.MiB:
				kept++
			case c.MemoryLimit <= 64*scenarios.MiB && c.MemoryRequest == c.MemoryLimit:
				lowered++
			}
		}
	}
	if kept != 1 || lowered != 1 {
		t.Errorf("want one limit that stays, and one that falls with its request: %+v", r.Result.Parts)
	}
	s.awaitNoCopies(t)
}

func TestKindJob(t *testing.T) {
	tier.Integration(t)
	manifest := strings.Replace(cronJobManifest, "{cpu: 50m}", "{cpu: 50m, memory: 200Mi}", 1)
	s, tune := newJobSite(t, "cronjob/report", manifest)
	e := expect.KeptLimit(t, s.confirmed(t, tune...).Result, 200*scenarios.MiB, 256*scenarios.MiB)
	if e.Request < 64<<20 || e.Request > 128<<20 || e.Safe.Stall != nil {
		t.Errorf("want a request for a Job that takes 60Mi, and no stall: %+v, %+v", e.Safe, e)
	}
}

// The image sets the heap's share of the limit, so only the running process shows it.
// That heap would fill any limit, so the limit is searched although it is above the request.
func TestKindJVM(t *testing.T) {
	tier.E2E(t)
	const page = "/examples/servlets/servlet/HelloWorldExample"
	s := oracleService(t, "tomcat-g1-17", page)
	r := s.confirmed(t, s.tuneCopy(t, "/orders", page, "64Mi", "2Gi", "for: 5s", "for: 14s")...)
	if e := r.Result.Evidence[0]; e.Floors[0].Source != trial.FromHeap || len(r.Trials) > 8 {
		t.Errorf("want a limit for a full heap, within 8 trials; %d trials gave %+v", len(r.Trials), e)
	}
}

// The copy takes its messages from a broker of its own, while the live worker goes on.
func TestKindWorker(t *testing.T) {
	tier.E2E(t)
	s, file := newWorkerSite(t).of(t, "sidekiq", "sidekiq", sidekiqJob)
	stop := s.feed(t, "sidekiq")
	code, printed := s.tuneWith(t, file, 1, "--max-time", "8m")
	s.handledOnce(t, stop())
	if load := s.shortSearch(t, 1, code, printed).Trials[0].Observation.Load; load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
		t.Errorf("not all messages are done: %+v", load)
	}
}
