package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// webWithDatabase has a service that ends unless its database answers, both in an init container and at its start. A
// second victim stands in for the database.
const webWithDatabase = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      initContainers:
        - name: wait
          image: ` + kube.VictimImage + `
          args: [-needs, "http://$(DB_SERVICE_HOST)", -last-mib, "1", -takes, 1ms]
      containers:
        - name: app
          image: ` + kube.VictimImage + `
          args: [-needs, "http://db-0.pods:8080", -calls, "http://db"]
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1}
          resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {memory: 64Mi}}
` + withService

const victimAsDatabase = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: pods
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: ` + kube.VictimImage + `, args: [], ports: [{containerPort: 8080}]}]}
---
{apiVersion: v1, kind: Service, metadata: {name: db},
  spec: {selector: {app: db}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: pods}, spec: {selector: {app: db}, clusterIP: None}}
`

// skipFence accepts a host that no test here names. The copy then needs no fence, whose proof takes time, and fails in
// the test cluster unless startEnforcer runs.
const skipFence = "host=unused"

// victimJob returns a Job that runs the victim once, with these arguments.
func victimJob(name, args string) string {
	return "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + "}, " +
		"spec: {backoffLimit: 0, template: {spec: " +
		"{restartPolicy: Never, containers: [{name: job, image: " + kube.VictimImage + ", args: [" + args + "]}]}}}}\n"
}

// newEmptySite returns a namespace without objects, in which the user has the role edit.
func newEmptySite(t *testing.T) site {
	t.Helper()
	c := shared.Start(t)
	s := site{Cluster: c, ns: c.Namespace(t, nil), dir: t.TempDir(), object: "deploy/web"}.asEditor(t)
	s.loadPlimsoll(t)
	return s
}

// everything lists the objects of all kinds that a test may create.
func (s site) everything(t *testing.T) string {
	t.Helper()
	return s.Kubectl(t, "-n", s.ns, "get", "pods,services,deployments,replicasets,statefulsets,jobs,leases,secrets,"+
		"configmaps,persistentvolumeclaims,networkpolicies",
		"--field-selector=metadata.name!=kube-root-ca.crt", "-o", "name")
}

// wantTexts runs plimsoll without questions, and fails unless it prints all the texts.
func (s site) wantTexts(t *testing.T, args string, texts ...string) (code int, printed string) {
	t.Helper()
	code, printed = s.run(t, append(strings.Fields(args), "-n", s.ns, "--yes", "--image", kube.PlimsollImage)...)
	if slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(printed, text) }) {
		t.Fatalf("%s: exit code %d, want %q:\n%s", args, code, texts, printed)
	}
	return code, printed
}

// wantEnd is wantTexts for a run that has to end with this exit code.
func (s site) wantEnd(t *testing.T, args string, want int, texts ...string) {
	t.Helper()
	if code, printed := s.wantTexts(t, args, texts...); code != want {
		t.Fatalf("%s: exit code %d, want %d:\n%s", args, code, want, printed)
	}
}

// wantAnswers is wantTexts for a check whose copy has to answer every request. A busy machine may spoil its verdict.
func (s site) wantAnswers(t *testing.T, args string, texts ...string) saved {
	t.Helper()
	code, printed := s.wantTexts(t, args, texts...)
	r := s.report(t, printed)
	load := r.Trials[0].Observation.Load
	if (code != 0 && !tooBusy(r)) || load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
		t.Fatalf("%s: exit code %d, and the load was %+v:\n%s", args, code, load, printed)
	}
	return r
}

func TestReleaseBringsItsDatabase(t *testing.T) {
	tier.Integration(t)
	s := newEmptySite(t)
	s.Victim(t)
	s.write(t, file{Trials: 1, Rate: 20, For: 3 * time.Second, SLOs: "[restarts <= 0]"})
	s.writeAll(t, map[string]string{
		"k8s/web.yaml": webWithDatabase, "k8s/db.yaml": victimAsDatabase,
		"k8s/jobs.yaml": victimJob("migrate", `-needs, "http://db.`+s.ns+`.svc", -last-mib, "1", -takes, 1ms`) +
			victimJob("broken", "-no-such-flag, -user, x"),
	})
	const check = "check k8s -f scenarios.yaml "
	s.wantEnd(t, check+"deploy/web", 2, "Service db, which", "check k8s --with sts/db,job/migrate deploy/web")
	s.wantEnd(t, check+"--with db,broken --allow "+skipFence, 3, "job/broken failed", "how long that Job waits")
	r := s.wantAnswers(t, check+"--with db,migrate --allow unfenced", "the cluster enforces no NetworkPolicies",
		"The test used a throwaway sts/db")
	if got := slices.Concat(r.Goal.Release.Throwaway, r.Goal.Release.Jobs); len(got) != 2 ||
		strings.Contains(fmt.Sprint(r.Warnings), "throwaway") {
		t.Errorf("the report has %q, and the warnings %q", got, r.Warnings)
	}
	kube.Await(t, "an empty namespace", func(context.Context) bool { return s.everything(t) == "" })
}

// The scenario file brings a database for the deployed version, whose other dependency stays shared.
func TestWhatStaysSharedHasToBeAccepted(t *testing.T) {
	tier.E2E(t)
	cache := strings.NewReplacer("name: web", "name: cache", "app: web", "app: cache").Replace(small() + withService)
	web := strings.Replace(webWithDatabase, `"http://db"`, `"http://db,http://cache"`, 1)
	s := newSite(t, "sts/db", victimAsDatabase+cache).asEditor(t)
	s.Apply(t, s.ns, web)
	s.object = "deploy/web"
	s.awaitReady(t)
	s.loadPlimsoll(t)
	s.write(t, file{Trials: 1, Rate: 20, For: 10 * time.Second, SLOs: "[restarts <= 0]"})
	s.writeAll(t, map[string]string{
		"test/db.yaml":    victimAsDatabase,
		"test/job.yaml":   victimJob("seed", `-last-mib, "1"`),
		"test/crash.yaml": strings.Replace(victimAsDatabase, "args: []", "args: [-crash-after, 12s]", 1),
	})
	s.wantEnd(t, "check deploy/web -f scenarios.yaml --with test/crash.yaml --allow host=cache", 3,
		"sts/db ended during the test", "exit code 3")
	s.script(t, `sed 's|port: 8080,|port: 8080, with: [db.yaml],|' scenarios.yaml >test/scenarios.yaml`)
	const check = "check deploy/web -f test/scenarios.yaml"
	s.wantEnd(t, check+" --with test/job.yaml", 2, "add --allow host=cache\n")
	s.wantEnd(t, check+" --live", 2, "leave out --live")
	s.wantEnd(t, check+" --allow unfenced", 2, "add --allow host=cache\n") // that word accepts no host
	if r := s.wantAnswers(t, check+" --allow host=cache"); strings.Contains(fmt.Sprint(r.Warnings), "not accepted") {
		t.Errorf("the copy has only the accepted host, and the warnings are %q", r.Warnings)
	}
}
