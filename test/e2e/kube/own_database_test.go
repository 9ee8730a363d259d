package kube

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const liveDatabase = `
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  terminationGracePeriodSeconds: 1
  containers:
  - name: db
    image: ` + kube.PostgresImage + `
    env: [{name: POSTGRES_HOST_AUTH_METHOD, value: trust}]
    readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 2}
`

// ordersOn is a service that has the address of its database from a Secret.
func ordersOn(host string) string {
	return strings.NewReplacer("replicas: 2", "replicas: 1", "image: "+kube.VictimImage+", args: []",
		"image: "+kube.PostgresImage+", command: [/orders], env: [{name: DATABASE_URL, valueFrom: {secretKeyRef: {name: db, key: url}}}]",
	).Replace(workloadOf("Deployment", "")) + withService +
		"---\napiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {url: 'postgres://postgres@" + host + "/postgres'}\n"
}

// The example of docs/safety.md, with other names for image and namespace, and a shorter load: the copy writes to a PostgreSQL of its own.
func TestCopyHasItsOwnDatabase(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	shared.Start(t).Postgres(t)
	s := newUnreadySite(t, "deploy/web", liveDatabase)
	s.Kubectl(t, "-n", s.ns, "wait", "--for=condition=Ready", "pod/db", "--timeout=180s")
	s.Apply(t, s.ns, ordersOn(s.Kubectl(t, "-n", s.ns, "get", "pod/db", "-o", "jsonpath={.status.podIP}")))
	s.awaitReady(t)
	page, err := os.ReadFile("../../../docs/safety.md")
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile("(?s)```yaml\n(workload:.*?)```").FindSubmatch(page)
	if example == nil {
		t.Fatal("docs/safety.md has no scenario file")
	}
	text := strings.NewReplacer("postgres:17", kube.PostgresImage, "namespace: shop", "namespace: "+s.ns,
		"p99 < 500ms, errors < 0.1%", "restarts <= 0", // ten requests are too few to judge the others
		"rate: 50/s, warmup: 30s, for: 5m", "rate: 2/s, warmup: 1s, for: 6s").Replace(string(example[1]))
	if err := os.WriteFile(filepath.Join(s.dir, "scenarios.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	connections := func() int { // those of its probe come from [local]
		return len(regexp.MustCompile(`connection received: host=\d`).FindAllString(s.Kubectl(t, "-n", s.ns, "logs", "db"), -1))
	}
	before := s.snapshot(t)
	code, printed := s.run(t, "tune", "deploy/web", "-f", "scenarios.yaml", "--yes", "--max-trials", "1",
		"--allow", "unfenced")
	r := s.shortSearch(t, 1, code, printed)
	if load := r.Trials[0].Observation.Load; load == nil || load.Throughput == 0 || load.Outcomes["ok"] != load.Hits {
		t.Errorf("the writes did not all succeed: %+v", load)
	}
	if _, tuned := r.Trials[0].Step.Settings.Of("postgres"); tuned {
		t.Error("the database is in the settings")
	}
	for _, line := range []string{"replaces variable DATABASE_URL of container app", "adds container postgres, which is not tuned"} {
		if !strings.Contains(printed, line) {
			t.Errorf("the plan lacks %q", line)
		}
	}
	if code, printed := s.run(t, "tune", "deploy/web", "-f", "scenarios.yaml", "--yes", "--live"); code != 2 || !strings.Contains(printed, "copy_patch") {
		t.Errorf("--live: code %d\n%s", code, printed)
	}
	if n := connections(); n > 0 {
		t.Errorf("the live database saw %d connections", n)
	}
	s.unchanged(t, before, printed)

	reply, err := http.Post("http://"+s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].status.podIP}")+":8080/orders", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK || connections() == 0 {
		t.Errorf("a write to the live Pod (%s) does not show in the live database's log: the test tests nothing", reply.Status)
	}
}
