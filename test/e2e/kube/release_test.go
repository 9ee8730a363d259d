package kube

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// cachingService takes as many MiB at its start as the ConfigMap "web" says, and has a memory limit of 48Mi.
const cachingService = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      initContainers:
        - {name: migrate, image: ` + kube.VictimImage + `, args: [-last-mib, "1", -takes, 1ms]}
      containers:
        - name: app
          image: ` + kube.VictimImage + `
          args: [-start-mib, $(CACHE_MIB)]
          envFrom: [{configMapRef: {name: web}}, {secretRef: {name: database}}]
          ports: [{containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1}
          resources:
            requests: {cpu: 100m, memory: 48Mi}
            limits: {memory: 48Mi}
`

const (
	databaseSecret = "{apiVersion: v1, kind: Secret, metadata: {name: database}, stringData: {PASSWORD: for-tests}}"
	// neverApplied are objects of a release that a test must not create.
	neverApplied = `{apiVersion: batch/v1, kind: Job, metadata: {name: hook}, spec: {template: {spec: {
  restartPolicy: Never, containers: [{name: hook, image: ` + kube.VictimImage + `}]}}}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web},
  spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}`
)

// cacheOf returns the ConfigMap that gives cachingService a cache of this size.
func cacheOf(mebibytes int) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {CACHE_MIB: \"%d\"}}\n",
		mebibytes)
}

// shortTraffic is a scenario file with the shortest trials that confirm a memory limit.
func shortTraffic() file {
	return file{
		Trials: 10, Rate: 60, Start: "ample", For: 5 * time.Second, SLOs: "[p90 < 4s]", Startup: time.Minute,
		Time: 10 * time.Minute, Tuning: "limits: [memory], bounds: {memory: {min: 24Mi, max: 256Mi}}",
	}
}

// objectsIn lists the objects that a deploy of the tests' manifests could create or change.
func (s site) objectsIn(t *testing.T) string {
	t.Helper()
	return s.Kubectl(t, "-n", s.ns, "get", "deployments,configmaps,secrets,services,ingresses,jobs", "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.generation} {.data}{"\n"}{end}`)
}

func TestManifestsAreTestedWithoutADeploy(t *testing.T) {
	tier.Integration(t)
	s := newUnreadySite(t, "deploy/web", cacheOf(1)).asEditor(t)
	s.loadPlimsoll(t)
	s.write(t, shortTraffic())
	s.writeAll(t, map[string]string{
		"k8s/web.yaml": cachingService + withService, "k8s/cache.yaml": cacheOf(64), "k8s/others.yaml": neverApplied,
	})
	check := []string{"check", "k8s", "-f", "scenarios.yaml", "-n", s.ns, "--yes", "--image", kube.PlimsollImage}
	wantEnd := func(code int, text string, more ...string) {
		t.Helper()
		if got, printed := s.run(t, append(check, more...)...); got != code || !strings.Contains(printed, text) {
			t.Fatalf("exit code %d, want %d and %q:\n%s", got, code, text, printed)
		}
	}
	wantEnd(2, "lacks:\n  Secret database\n", "--allow", "host=db")
	s.Apply(t, s.ns, strings.Replace(databaseSecret, "PASSWORD:", "DB_HOST: db, PASSWORD:", 1))
	before := s.objectsIn(t)
	wantEnd(2, "add --allow host=db\n")
	wantEnd(2, "--allow migration is gone", "--allow", "migration")
	if created := s.created(t); created != "" {
		t.Errorf("the refused runs have created:\n%s", created)
	}

	// Only the ConfigMap of the manifests makes the service too large for its limit.
	wantEnd(1, "This version does not fit its requests and limits", "--allow", "host=db")
	kube.Await(t, "the namespace as it was", func(context.Context) bool { return s.objectsIn(t) == before })
}

func TestPipelineStopsAReleaseUntilItHasItsValues(t *testing.T) {
	tier.E2E(t)
	for _, host := range []string{"github", "gitlab"} {
		t.Run(host, func(t *testing.T) {
			deployed := cacheOf(8) + "---\n" + databaseSecret + "\n---\n" + cachingService + withService
			s := newSite(t, "deploy/web", deployed).asEditor(t)
			s.loadPlimsoll(t)
			s.write(t, shortTraffic())
			s.writeAll(t, map[string]string{"k8s/web.yaml": cachingService, "k8s/cache.yaml": cacheOf(8)})
			s.script(t, "git init -q && mv scenarios.yaml web.plimsoll.yaml && git add k8s web.plimsoll.yaml && "+
				"git -c user.name=a -c user.email=a@example.test commit -qm target")
			s.writeAll(t, map[string]string{"k8s/cache.yaml": cacheOf(64)})
			runner := forge.Runner{
				Checkout: s.dir, Program: built.Program(t, "cmd/plimsoll"), Commit: "1", Before: "HEAD",
				Kubeconfig: kube.KubeconfigAs(t, s.Kubeconfig, s.user, s.ns),
			}
			untagged, _, _ := strings.Cut(kube.VictimImage, ":")
			pipeline := s.inFolder(t, runner.Program, "init", "--ci", host, "k8s", "--set-image", "app="+untagged,
				"--image", kube.PlimsollImage, "--kubeconfig", runner.Kubeconfig, "--allow", "unfenced",
				"--install-from", forge.Source)
			wantJob := func(code int, inComment ...string) {
				t.Helper()
				job := runner.Command(t, []byte(pipeline))
				printed, _ := job.CombinedOutput() // the exit code tells
				if job.ProcessState.ExitCode() == 3 && tooBusy(s.report(t, string(printed))) {
					tier.SkipBusy(t, string(printed))
				}
				comment, err := os.ReadFile(filepath.Join(s.dir, "plimsoll-report", "comment.md"))
				for _, want := range inComment {
					if job.ProcessState.ExitCode() != code || !strings.Contains(string(comment), want) {
						t.Fatalf("%v, want exit code %d and %q in the comment (%v):\n%s\n%s",
							job.ProcessState, code, want, err, comment, printed)
					}
				}
			}
			wantJob(1, "-            limits: {memory: 48Mi}")
			s.script(t, "git apply plimsoll-report/values.diff")
			wantJob(0, "CPU per request")
		})
	}
}

func TestStagingOnlyRaisesProduction(t *testing.T) {
	tier.E2E(t)
	rest := "---\n" + databaseSecret + "\n---\n"
	production := newSite(t, "deploy/web", cacheOf(8)+rest+cachingService).asEditor(t)
	roomy := strings.ReplaceAll(cachingService, "48Mi", "200Mi")
	larger := newSite(t, "deploy/web", cacheOf(8)+rest+roomy).asEditor(t)
	tested := strings.ReplaceAll(cachingService, "48Mi", "128Mi") + withService
	staging := newSite(t, "deploy/web", cacheOf(64)+rest+tested).asEditor(t)
	staging.loadPlimsoll(t)
	staging.write(t, shortTraffic())
	code, printed := staging.run(t, "tune", "deploy/web", "-f", "scenarios.yaml", "--yes",
		"--metrics", "sidecar", "--image", kube.PlimsollImage)
	r := staging.report(t, printed)
	if !r.Result.Verified && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 {
		t.Fatalf("tune: exit code %d\n%s", code, printed)
	}
	if code, printed := staging.run(t, "apply", "-n", larger.ns, "--yes"); code != 3 ||
		!strings.Contains(printed, "only raises values") {
		t.Errorf("lower values: exit code %d\n%s", code, printed)
	}
	if code, printed := staging.run(t, "apply", "-n", production.ns, "--yes"); code != 0 ||
		!strings.Contains(printed, "memory limit 48Mi → ") {
		t.Errorf("higher values: exit code %d\n%s", code, printed)
	}
}
