package pods

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	apps "k8s.io/api/apps/v1"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var heldLanes = flag.Int("held-lanes", 0, "how many deployed services of TestFirstLimits run at once; 0: as -lanes")

// The steps of TestFirstLimits.
const tuneAsNew, lockTables = "tune-new", "stall-new"

// TestFirstLimits tunes each service as a new one, beside a live version that shares its database, if it has one. When
// all are tuned, it deploys each service with its first values, and sends visitors for the time of -hold. The database
// then locks its tables, and the service gets its heavy action. Each step has a database of its own.
func TestFirstLimits(t *testing.T) {
	tier.Proof(t, "make first-limits")
	if *length <= 0 {
		t.Fatal("-hold must say how long a deployed service has visitors before the lock")
	}
	t.Cleanup(func() { writeFirstLimits(t, os.Stdout) })
	start := newProofs(t)
	all := slices.DeleteFunc(catalog.AllNew(), func(s catalog.Stalled) bool { return !chosen(*names, s.Name) })
	if len(all) == 0 {
		t.Fatalf("-services: %q is not among those of AllNew in test/oracle/apps/catalog/stalled.go", *names)
	}
	name := func(s catalog.Stalled) string { return s.Name }
	t.Run("tuned", func(t *testing.T) {
		together(t, *lanes, all, name, func(t *testing.T, s catalog.Stalled) {
			if site := newStallSite(t, start, s); site.due(t, tuneAsNew) {
				must(t, os.RemoveAll(site.folder(lockTables))) // it was of other values
				site.startDatabase()
				t.Run(tuneAsNew, site.tuneAsNew)
			}
		})
	})
	t.Run("deployed", func(t *testing.T) {
		for _, members := range groupsToDeploy(t, start, all) {
			var g group
			g.starting.Add(len(members))
			together(t, len(members), members, name, func(t *testing.T, s catalog.Stalled) {
				hold := &steadyHold{group: &g, started: sync.OnceFunc(g.starting.Done)}
				defer hold.started() // the others must not wait for a service that has failed
				site := newStallSite(t, start, s)
				tuned := site.result(t, tuneAsNew).Result
				hold.standard = tuned.Standard
				site.stallIfDue(t, []stallSide{{step: lockTables, settings: tuned.Settings, hold: hold}})
			})
		}
	})
}

// groupsToDeploy divides the tuned services that still await their lock into groups that run one after the other.
// A group has at most -held-lanes services, and fewer if their CPU requests don't fit on the node. Databases request
// nothing, and visitors are not Pods.
func groupsToDeploy(t *testing.T, start starter, all []catalog.Stalled) (groups [][]catalog.Stalled) {
	var free scenarios.MilliCPU
	for _, app := range all {
		site := newStallSite(t, start, app)
		tuned := site.result(t, tuneAsNew)
		if tuned == nil || !site.due(t, lockTables) {
			continue
		}
		request := max(tuned.Result.Settings[0].CPURequest, seedCPURequest)
		full := len(groups) == 0 || len(groups[len(groups)-1]) >= cmp.Or(*heldLanes, *lanes)
		if !full && request > free {
			t.Logf("%s requests %v and the node has %v left, so it begins the next group", app.Name, request, free)
		}
		if full || request > free {
			groups = append(groups, nil)
			free = allocatableCPU(t)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], app)
		free -= request
	}
	return groups
}

// allocatableCPU returns what Pods may request in all on the first node.
func allocatableCPU(t *testing.T) scenarios.MilliCPU {
	nodes, err := shared.Start(t).Clients.CoreV1().Nodes().List(t.Context(), meta.ListOptions{})
	must(t, err)
	return scenarios.MilliCPU(nodes.Items[0].Status.Allocatable.Cpu().MilliValue())
}

// liveShare is how many times fewer visitors the live version has than the copy. The node can't carry both in full.
const liveShare = 5

func (s *stallSite) tuneAsNew(t *testing.T) {
	p := s.open(t)
	args := []string{"tune", "service.yaml", "--rate", fmt.Sprintf("%v/s", s.app.Rate)}
	endVisits := func() visits { return visits{} }
	if s.app.Database != "" {
		live := s.open(t)
		s.deploy(live, nil, "")
		endVisits = s.visit(live, s.awaitReady(live), liveShare, nil)
		p.cluster.Apply(t, p.namespace, s.databaseService())
		args = append(args, "--allow", "host="+s.app.Database)
	} else {
		args = append(args, "--allow", "unfenced") // the test cluster enforces no NetworkPolicies
	}
	p.loadProgram()
	p.cluster.Kubectl(t, "-n", p.namespace, "create", "rolebinding", developer,
		"--clusterrole=edit", "--user="+developer)
	dir := p.begin(tuneAsNew)
	manifest, err := yaml.Marshal(s.withoutValues(p))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "service.yaml"), manifest, 0o644))
	args = append(args, "--image", p.image, "--path", s.app.Path())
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
	c.Resources = core.ResourceRequirements{}
	if s.app.Restricted {
		c.SecurityContext = &core.SecurityContext{
			AllowPrivilegeEscalation: new(false),
			Capabilities:             &core.Capabilities{Drop: []core.Capability{"ALL"}},
			SeccompProfile:           &core.SeccompProfile{Type: core.SeccompProfileTypeRuntimeDefault},
		}
	}
	return d
}
