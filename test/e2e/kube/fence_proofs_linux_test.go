package kube

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// ledgerSite is a namespace with the live PostgreSQL ledger, and the live service web that uses it.
type ledgerSite struct {
	site
	// address is that of the Service ledger.
	address string
}

// postgres returns a Deployment and a Service of PostgreSQL. init are the init containers of its Pod.
func postgres(name, init string) string {
	return fmt.Sprintf(`---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}},
  template: {metadata: {labels: {app: %[1]s}}, spec: {terminationGracePeriodSeconds: 1, initContainers: [%[3]s],
    containers: [{name: db, image: %[2]s, env: [{name: POSTGRES_HOST_AUTH_METHOD, value: trust}],
      readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 1}}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: %[1]s}, spec: {selector: {app: %[1]s}, ports: [{port: 5432}]}}
`, name, kube.PostgresImage, init)
}

func newLedgerSite(t *testing.T) ledgerSite {
	t.Helper()
	shared.Start(t).Postgres(t)
	s := newSite(t, "deploy/ledger", postgres("ledger", "")).asEditor(t)
	s.loadPlimsoll(t)
	s.object = "deploy/web"
	s.Apply(t, s.ns, ordersOn("ledger"))
	s.awaitReady(t)
	return ledgerSite{s, s.Kubectl(t, "-n", s.ns, "get", "service/ledger", "-o", "jsonpath={.spec.clusterIP}")}
}

// strangers returns how often others than the live service have connected to the live database.
func (s ledgerSite) strangers(t *testing.T) int {
	t.Helper()
	own := s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].status.podIP}")
	log := s.Kubectl(t, "-n", s.ns, "logs", "deploy/ledger")
	return len(regexp.MustCompile(`connection received: host=\d`).FindAllString(log, -1)) -
		strings.Count(log, "connection received: host="+own+" ")
}

// hiddenWay is a release that names the live database. Each field but the name is a piece of YAML, and may be empty.
type hiddenWay struct {
	name string
	// program has the keys that replace the image and the command of the service.
	program string
	// init, beside, job and ofDatabase are containers: before the service, beside it, of a Job, and before the
	// database.
	init, beside, job, ofDatabase string
	// pod has more keys for the spec of the service's Pod, annotations are that Pod's, and objects are more manifests.
	pod, annotations, objects string
	// compares is true if the deployed version gets a second copy.
	compares bool
}

// withoutFence returns the word of --allow with which the release starts if it has no fence.
func (w hiddenWay) withoutFence() string {
	if w.compares { // only the deployed version names the live database
		return "unfenced"
	}
	return "host=ledger"
}

// shell returns a container whose first instruction is the script. keys are more keys of the container.
func shell(script, keys string) string {
	return fmt.Sprintf(`{name: hidden, image: %s, command: [/bin/sh, -c, %q], %s}`,
		kube.PostgresImage, "export PGCONNECT_TIMEOUT=2 PGUSER=postgres; "+script+" -c 'select 1'; true", keys)
}

// loadVictimWith loads an image that starts the victim with these arguments, which no setting of a Pod then shows.
func (s site) loadVictimWith(t *testing.T, image string, args ...string) {
	t.Helper()
	files := filepath.Join(t.TempDir(), "files.tar")
	pack := exec.Command("tar", "-C", filepath.Dir(built.Program(t, "test/kube/victim")), "-cf", files, "victim")
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("tar: %v\n%s", err, out)
	}
	s.LoadFiles(t, image, files, "1000:1000", append([]string{"/victim"}, args...)...)
}

// hiddenWays returns the releases, and loads the image of the first.
func (s ledgerSite) hiddenWays(t *testing.T) []hiddenWay {
	t.Helper()
	const builtIn = "localhost/built-in:test"
	s.loadVictimWith(t, builtIn, "-calls", "http://"+s.address+":5432")
	number := binary.BigEndian.Uint32(netip.MustParseAddr(s.address).AsSlice())
	const mount = "volumeMounts: [{name: settings, mountPath: /settings}]"
	return []hiddenWay{
		{name: "built into the image", program: "image: " + builtIn},
		{name: "an unusual variable", job: shell(`psql -h "$PRIMARY"`, "env: [{name: PRIMARY, value: ledger}]")},
		{name: "joined to its flag", job: shell("psql -hledger", "")},
		{name: "in two parts", init: shell(`psql -h "$A$B"`, "env: [{name: A, value: led}, {name: B, value: ger}]")},
		{name: "an address as one number",
			job: shell(`psql -h "$N"`, fmt.Sprintf("env: [{name: 'N', value: '%d'}]", number))},
		{name: "percent-encoded", init: shell("psql postgres://%6c%65%64%67%65%72/postgres", "")},
		{name: "a variable of the kubelet", job: shell(`eval host=\$LEDGER_SERVICE_HO''ST; psql -h "$host"`, "")},
		{name: "an annotation", annotations: "peer: ledger",
			init: shell(`psql -h "$P"`,
				`env: [{name: P, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['peer']"}}}]`)},
		{name: "a binary file", pod: "volumes: [{name: settings, configMap: {name: settings}}]",
			objects: "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, binaryData: {blob: bGVkZ2Vy}}",
			init:    shell(`read host </settings/blob; psql -h "$host"`, mount)},
		{name: "the primary of the throwaway database", ofDatabase: shell(`psql -h "$(printf '\154edger')"`, "")},
		{name: "the Secret of the deployed version", compares: true},
	}
}

// release writes the manifests of the release into a new folder, and returns its site and the command that checks it.
func (s ledgerSite) release(t *testing.T, w hiddenWay) (site, string) {
	t.Helper()
	at := s.site
	at.dir = t.TempDir()
	at.write(t, file{Trials: 1, Hit: "/orders", Rate: 2, For: 3 * time.Second, SLOs: "[restarts <= 0]"})
	program := cmp.Or(w.program, "image: "+kube.PostgresImage+", command: [/orders]")
	manifests := fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {
  selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}, annotations: {%s}}, spec: {
    securityContext: {runAsUser: 999, runAsGroup: 999},
    initContainers: [%s], containers: [{name: app, %s, ports: [{containerPort: 8080}],
      env: [{name: DATABASE_URL, value: "postgres://postgres@db/postgres"}],
      resources: {requests: {cpu: 200m, memory: 128Mi}, limits: {memory: 128Mi}}}, %s], %s}}}}
`, w.annotations, w.init, program, w.beside, w.pod) + postgres("db", w.ofDatabase) + "---\n" + w.objects + "\n"
	check := "check k8s deploy/web -f scenarios.yaml --max-time 30s --with db" // a busy machine repeats no trial
	if w.job != "" {
		manifests += "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: migrate}, spec: {template: {spec: " +
			"{restartPolicy: Never, containers: [" + w.job + "]}}}}\n"
		check += ",migrate"
	}
	if !w.compares {
		check += " --before none"
	}
	at.writeAll(t, map[string]string{"k8s/all.yaml": manifests})
	return at, check
}

// Without a fence that holds, each release has to reach the live database, or its zero behind the fence shows nothing.
func TestThrowawayFenceStopsHiddenHosts(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	for _, cluster := range []string{"enforcing", "not enforcing", "allowing all egress"} {
		t.Run(cluster, func(t *testing.T) {
			s := newLedgerSite(t)
			if cluster != "not enforcing" {
				s.startEnforcer(t, toAnyPort)
			}
			if cluster == "allowing all egress" {
				s.Apply(t, s.ns, allEgress)
			}
			isFenced := cluster == "enforcing"
			stop := s.visitService(t, "web", "/orders")
			for _, way := range s.hiddenWays(t) {
				at, check := s.release(t, way)
				before := s.strangers(t)
				if !isFenced {
					if at.wantEnd(t, check, 2, "add --allow "); s.strangers(t) > before {
						t.Errorf("%s: a refused test has reached the live database", way.name)
					}
					check += " --allow " + way.withoutFence()
				}
				code, printed := at.wantTexts(t, check)
				reached := s.strangers(t) - before
				says := strings.Contains(printed, "no dependency")
				t.Logf("%s: %d connections, says \"no dependency\": %t, exit code %d", way.name, reached, says, code)
				mayReach := !isFenced && !way.compares // a second copy with other hosts is left out
				hasRun := at.report(t, printed).Trials[0].Observation.Load != nil
				if says != isFenced || (reached > 0) != mayReach || !hasRun {
					t.Errorf("%s:\n%s", way.name, printed)
				}
			}
			visits, failed := stop()
			t.Logf("%d of %d visits to the live version failed", failed, visits)
			if visits == 0 || failed > 0 {
				t.Error("the live version was disturbed")
			}
		})
	}
}

// The copy never stops trying, so it reaches the live database if the fence falls before the copy has ended.
func TestThrowawayFenceOutlastsAKilledRun(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	s := newLedgerSite(t)
	s.startEnforcer(t, toAnyPort)
	before := s.everything(t)
	keepsTrying := strings.Replace(shell("while :; do psql -h ledger", ""), "; true", "; done", 1)
	at, check := s.release(t, hiddenWay{beside: keepsTrying})
	for _, object := range []string{"networkpolicy", "pod/db-plimsoll", "pod/web-"} {
		cmd, printed := at.command(t, strings.Fields(check+" --yes --image "+kube.PlimsollImage+" -n "+s.ns)...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		kube.Await(t, object, func(context.Context) bool {
			return strings.Count(s.everything(t), object) > strings.Count(before, object)
		})
		time.Sleep(3 * time.Second)
		if err := cmd.Process.Kill(); err != nil || cmd.Wait() == nil || cmd.ProcessState.Exited() {
			t.Fatalf("the run had ended before the kill: %v\n%s", err, printed)
		}
		killed := time.Now()
		policies := strings.Count(s.everything(t), "networkpolicy")
		kube.Await(t, "the namespace as it was", func(context.Context) bool { return s.everything(t) == before })
		t.Logf("killed 3 s after the first %s, with %d policies; nothing is left after %.0f s", object, policies,
			time.Since(killed).Seconds())
	}
	if n := s.strangers(t); n > 0 {
		t.Errorf("%d connections have reached the live database", n)
	}
}

// Any verdict will do, because the manifests of Redmine have no requests, which fails its check.
func TestThrowawayFenceNeedsNoFlag(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	newEmptySite(t).startEnforcer(t, toAnyPort)
	redmine := needyService{"redmine", "redmine mariadb", "deploy/redmine --with mariadb --path /login --rate 2/s"}
	for _, n := range []needyService{needyServices[0], needyServices[1], redmine} {
		t.Run(n.name, func(t *testing.T) {
			s := n.prepare(t)
			code, printed := s.run(t, n.arguments(s, "check")...)
			t.Log(printed)
			if code > 1 || !strings.Contains(printed, "the test shares no dependency") {
				t.Fatalf("exit code %d, want a verdict and a proven fence", code)
			}
			load := s.report(t, printed).Trials[0].Observation.Load
			if load == nil || load.Hits == 0 || load.Outcomes["ok"] != load.Hits {
				t.Errorf("the service has to answer every request, and the load was %+v", load)
			}
			kube.Await(t, "an empty namespace", func(context.Context) bool { return s.everything(t) == "" })
		})
	}
}

// The same check of two copies runs with and without the fence, each with a database, a cache and a Job.
func TestThrowawayFenceAddsLittleTime(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	gitea, s := deployGitea(t)
	s.startEnforcer(t, toAnyPort)
	began := time.Now()
	without, _ := s.timeOneTrial(t, gitea, "--allow", skipFence)
	between := time.Now()
	with, printed := s.timeOneTrial(t, gitea)
	t.Logf("without the fence, a check takes %.0f s, or %.0f s with only its first trial; with it %.0f s or %.0f s",
		between.Sub(began).Seconds(), without.Seconds(), time.Since(between).Seconds(), with.Seconds())
	if with-without > 15*time.Second || !strings.Contains(printed, "the test shares no dependency") {
		t.Errorf("the fence is not proven, or adds more than 15 s:\n%s", printed)
	}
}

// The connections of the gate to the listener must not pass for a dependency that bypasses the relay.
func TestThrowawayFenceAllowsAStall(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	s := newEmptySite(t)
	s.startEnforcer(t, toAnyPort)
	if printed := s.survivesAStall(t, ""); !strings.Contains(printed, "the test shares no dependency") {
		t.Errorf("the fence was not proven:\n%s", printed)
	}
}

// The copy ends or hangs at its start, because it needs a live Service. The namespace denies all incoming connections
// but those within the test and of the load, and those to that Service.
func TestThrowawayFenceExplainsACopyThatDoesNotStart(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	s := newLedgerSite(t)
	s.startEnforcer(t, toAnyPort)
	s.Apply(t, s.ns, denied+`---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: tests}, spec: {ingress: [{}],
  podSelector: {matchExpressions: [{key: plimsoll.dev/copy, operator: Exists}]}}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: ledger}, spec: {ingress: [{}],
  podSelector: {matchLabels: {app: ledger}}}}`)
	for name, init := range map[string]string{
		"ends":  strings.Replace(shell("psql -h ledger", ""), "; true", "", 1),
		"hangs": shell("PGCONNECT_TIMEOUT=0 psql -h ledger", ""),
	} {
		at, check := s.release(t, hiddenWay{init: init})
		code, printed := at.wantTexts(t, check)
		t.Logf("it %s: exit code %d\n%s", name, code, printed)
		words := strings.Join(strings.Fields(printed), " ")
		if !strings.Contains(words, s.address+":5432") ||
			!strings.Contains(words, "add --allow host=ledger") {
			t.Errorf("it %s, and the result does not name the address and the flag", name)
		}
	}
}
