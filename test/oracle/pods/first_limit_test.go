package pods

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var withCPURequest = flag.Bool("cpu-request", false,
	"the services of TestFirstLimits keep their CPU requests, so that a busy machine need not search a CPU limit")

// The steps of TestFirstLimits.
const tuneAsNew, lockTables = "tune-new", "stall-new"

// TestFirstLimits tunes each service as a new one, beside a live version that shares its database. It then deploys the
// service with its first values, and lets the database itself lock its tables.
func TestFirstLimits(t *testing.T) {
	tier.Proof(t, "make first-limits")
	t.Cleanup(func() { writeFirstLimits(t, os.Stdout) })
	start := newProofs(t)
	all := slices.DeleteFunc(catalog.AllNew(), func(s catalog.Stalled) bool { return !chosen(*names, s.Name) })
	if len(all) == 0 {
		t.Fatalf("-services: %q is not among those of AllNew in test/oracle/apps/catalog/stalled.go", *names)
	}
	name := func(s catalog.Stalled) string { return s.Name }
	together(t, *lanes, all, name, func(t *testing.T, s catalog.Stalled) {
		site := newStallSite(t, start, s)
		if site.due(t, tuneAsNew) {
			must(t, os.RemoveAll(site.folder(lockTables))) // it was of other values
			site.startDatabase()
			t.Run(tuneAsNew, site.tuneAsNew)
		}
		if tuned := site.result(t, tuneAsNew); tuned != nil {
			site.stallIfDue(t, []stallSide{{lockTables, tuned.Result.Settings}})
		}
	})
}

// liveShare is how many times fewer visitors the live version has than the copy. The node can't carry both in full.
const liveShare = 5

func (s *stallSite) tuneAsNew(t *testing.T) {
	live := s.open(t)
	s.deploy(live, nil, "")
	endVisits := s.visit(live, s.awaitReady(live), liveShare)

	p := s.open(t)
	p.loadProgram()
	p.cluster.Kubectl(t, "-n", p.namespace, "create", "rolebinding", developer,
		"--clusterrole=edit", "--user="+developer)
	p.cluster.Apply(t, p.namespace, s.databaseService())
	dir := p.begin(tuneAsNew)
	manifest, err := yaml.Marshal(s.withoutValues(p))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "service.yaml"), manifest, 0o644))
	args := []string{"tune", "service.yaml", "--allow", "migration", "--image", p.image,
		"--rate", fmt.Sprintf("%v/s", s.app.Rate)}
	paths := s.app.UsualPaths()
	if len(paths) == 0 { // it has only one route
		paths = []string{s.app.Path()}
	}
	for _, path := range paths {
		args = append(args, "--path", path)
	}
	if s.app.Restricted { // the load comes from Pods then, which have to pass too
		p.cluster.Kubectl(t, "label", "namespace", p.namespace, "pod-security.kubernetes.io/enforce=restricted")
	} else {
		args = append(args, "--load-from", "here")
	}
	r, printed := p.plimsoll(dir, p.asDeveloper(append(args, strings.Fields(*tuneFlags)...)...)...)
	if err := r.readReport(dir); err != nil || len(r.Result.Settings) == 0 {
		t.Fatalf("tune ended with exit code %d, and without values: %v\n%s", r.Exit, err, printed)
	}
	r.LiveVisits = new(endVisits())
	r.save(t, dir)
}

// databaseService returns a Service that leads to the database, which is in another namespace.
func (s *stallSite) databaseService() string {
	port := map[string]int{"mariadb": 3306, "postgresql": 5432, "redis": 6379}[s.app.Database]
	return fmt.Sprintf(`{apiVersion: v1, kind: Service, metadata: {name: %[1]s}, spec: {ports: [{port: %[2]d}]}}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4,
  metadata: {name: %[1]s, labels: {kubernetes.io/service-name: %[1]s}},
  ports: [{name: "", port: %[2]d}], endpoints: [{addresses: [%[3]s]}]}
`, s.app.Database, port, s.address)
}

// withoutValues returns the Deployment of the service without requests and limits, and applies its settings.
func (s *stallSite) withoutValues(p *proof) (d apps.Deployment) {
	must(p.t, yaml.Unmarshal([]byte(s.applyBeside(p, s.name)), &d))
	c := &d.Spec.Template.Spec.Containers[0]
	useImage(p, c)
	cpu := c.Resources.Requests.Cpu()
	c.Resources = core.ResourceRequirements{}
	if *withCPURequest {
		c.Resources.Requests = core.ResourceList{core.ResourceCPU: *cpu}
	}
	if s.app.Restricted {
		c.SecurityContext = &core.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			Capabilities:             &core.Capabilities{Drop: []core.Capability{"ALL"}},
			SeccompProfile:           &core.SeccompProfile{Type: core.SeccompProfileTypeRuntimeDefault},
		}
	}
	return d
}

// harmedIn returns how many requests of the live version failed or were blocked during these trials, or just after.
func harmedIn(stalls []trial.Trial, live *visits) int {
	return lists.Count(live.Harmed, func(at time.Time) bool {
		return slices.ContainsFunc(stalls, func(t trial.Trial) bool {
			o := t.Observation
			return at.After(o.Start) && at.Before(o.Start.Add(o.Warmup+o.Window+2*blockedFrom))
		})
	})
}

// writeFirstLimits has all services with results. It fails the test for each target that a service misses.
func writeFirstLimits(t *testing.T, w io.Writer) {
	writeHead(w, "service", "kind", "exit code", "minutes", "stalls", "machine's load", "memory limit", "why",
		"failed or blocked live requests", "peak under the lock", "limit ÷ peak",
		"kills, restarts and heap errors")
	var minutes []float64
	stalled := 0
	for _, app := range catalog.AllNew() {
		s := service{name: app.Name}
		tuned := s.result(t, tuneAsNew)
		if tuned == nil {
			continue
		}
		e := tuned.Result.Evidence[len(tuned.Result.Evidence)-1]
		if e.Safe != nil && e.Safe.Stall != nil && e.Safe.Stall.Trial > 0 {
			stalled++
		}
		minutes = append(minutes, tuned.Took.Minutes())
		stalls := slices.DeleteFunc(tuned.Trials, func(t trial.Trial) bool { return t.Step.Purpose != trial.Stalled })
		harmed := harmedIn(stalls, tuned.LiveVisits)
		if e.Recommended == 0 || tuned.Exit != 0 || harmed > 0 {
			t.Errorf("%s: exit code %d, a memory limit of %d, and %d harmed requests of the live version",
				app.Name, tuned.Exit, e.Recommended, harmed)
		}
		row := []string{app.Name, app.Kind, strconv.Itoa(tuned.Exit), fmt.Sprintf("%.1f", tuned.Took.Minutes()),
			strconv.Itoa(len(stalls)), fmt.Sprintf("%.1f", tuned.Load), inMi(scenarios.Bytes(e.Recommended)),
			e.LimitReason, strconv.Itoa(harmed)}
		writeRow(w, append(row, underTheLock(t, app, s.result(t, lockTables))...)...)
	}
	if n := len(minutes); n > 0 {
		slices.Sort(minutes)
		_, _ = fmt.Fprintf(w, "\n%d of %d services had a real stall. The median time of tune was %.1f minutes.\n",
			stalled, n, (minutes[(n-1)/2]+minutes[n/2])/2)
	}
}

// underTheLock returns the columns about the database's own stall. They are empty if r is nil.
func underTheLock(t *testing.T, app catalog.Stalled, r *result) []string {
	if r == nil {
		return make([]string, 3)
	}
	use := r.Hold.Containers[0]
	limit, peak := use.Applied.MemoryLimit, r.Stall.Peaks.Held
	harm := int(use.kills()) + int(use.Restarts) + r.Stall.HeapErrors
	switch {
	case harm > 0:
		t.Errorf("%s did not survive the database's own stall", app.Name)
	case r.Stall.Visits.Longest < r.Stall.Length*2/3:
		t.Errorf("%s: no request has waited for the lock; the longest took %v", app.Name, r.Stall.Visits.Longest)
	case !app.Heap && limit > max(2*peak, peak+64*scenarios.MiB):
		t.Errorf("%s: its limit of %s is far above its peak of %s", app.Name, inMi(limit), inMi(peak))
	}
	return []string{inMi(peak), ratioText(limit, peak), strconv.Itoa(harm)}
}
