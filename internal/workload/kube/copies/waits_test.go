package copies

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// waitingWith returns a release of web that has this init container, and whose test brings db and migrate along.
func waitingWith(container string) releaseInShop {
	r := withDatabase("env: [{name: DB_HOST, value: db}], volumeMounts: [{name: files, mountPath: /a}] | "+
		"volumes: [{name: files, emptyDir: {}}], initContainers: [{name: wait, "+container+"}]", migrationWith(""))
	r.manifests = append(r.manifests, r.with...)
	return r
}

// shellIn returns the keys of a container with this image that runs the script.
func shellIn(image, script string) string {
	return fmt.Sprintf("image: %s, command: [sh, -c, %q]", image, script)
}

func TestInitContainerThatAsksTheAPI(t *testing.T) {
	const wait = "kubectl wait --for=condition=complete job/migrate"
	for container, want := range map[string]string{
		"image: groundnuty/k8s-wait-for, args: [job-wr, migrate]":                           "removed",
		"image: groundnuty/k8s-wait-for, args: [pod, -lapp=db]":                             "removed",
		"image: kubectl, args: [wait, --for=condition=complete, job, -l, job-name=migrate]": "removed",
		"image: 'kubectl:1', args: [rollout, status, sts/db]":                               "removed",
		shellIn("alpine/k8s", "until kubectl get job migrate | grep 1/1; do sleep 1; done"): "removed",
		shellIn("web", wait+" && ./warm-up"):                                                "refused",
		shellIn("kubectl", wait) + ", volumeMounts: [{name: files, mountPath: /a}]":         "refused",
		shellIn("kubectl", wait+"-users"):                                                   "kept",
		shellIn("kubectl", "kubectl get secret db"):                                         "kept",
		shellIn("web", "until ./jobs migrate --check; do sleep 1; done"):                    "kept",
	} {
		got := "kept"
		if k, err := waitingWith(container).open(t); err != nil && strings.Contains(err.Error(), "container wait") {
			got = "refused"
		} else if err != nil {
			t.Fatal(err)
		} else if len(k.Pod().Spec.InitContainers) == 0 && len(k.sourceLacks) == 1 {
			got = "removed"
		}
		if got != want {
			t.Errorf("%s is %s, want %s", container, got, want)
		}
	}
}

func TestLookupsAskForTheTwin(t *testing.T) {
	const namespace = "$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace)"
	for script, want := range map[string]string{
		"until nslookup db; do echo db; done":             "until nslookup TWIN; do echo db; done",
		"nslookup db." + namespace + ".svc.cluster.local": "nslookup TWIN.shop.svc.cluster.local",
		`while ! host "${HOST}"; do :; done`:              `while ! host "TWIN"; do :; done`,
		"dig +short db.shop | grep . && nc -z db 5432":    "dig +short TWIN | grep . && nc -z db 5432",
		"nslookup cache; psql --host db":                  "nslookup cache; psql --host db",
	} {
		k := waitingWith(shellIn("busybox", script) + ", env: [{name: HOST, value: db}]").mustOpen(t)
		if got := k.Pod().Spec.InitContainers[0].Command[2]; got != strings.Replace(want, "TWIN", k.twins[0].name, 1) {
			t.Errorf("%s became %s", script, got)
		}
	}
	r := waitingWith(shellIn("busybox", "for name in db cache; do until nslookup $name; do sleep 1; done; done"))
	if _, err := r.open(t); err == nil || !strings.Contains(err.Error(), "Service db, for which container wait") {
		t.Errorf("a loop that can't be mended gives %v", err)
	}
	r.installed = append(r.installed, coreObject("Service", "shop", "db", "spec: {ports: [{port: 5432}]}"))
	r.mustOpen(t)
}

func TestWaitForSeveralReplicasIsRefused(t *testing.T) {
	r := waitingWith(shellIn("busybox", `until [ "$(nslookup db | grep Name | wc -l)" -ge 3 ]; do sleep 1; done`))
	r.mustOpen(t)
	r.with[0] = strings.Replace(r.with[0], "spec: {", "spec: {replicas: 3, ", 1)
	if _, err := r.open(t); err == nil || !strings.Contains(err.Error(), "further Pods behind Service db") {
		t.Errorf("a wait for three addresses gives %v", err)
	}
}

// jobWith returns a Job with this metadata and these keys in its container.
func jobWith(metadata, container string) string {
	return fmt.Sprintf("{apiVersion: batch/v1, kind: Job, metadata: {%s}, spec: {template: {spec: {containers: "+
		"[{name: run, %s}]}}}}", metadata, container)
}

func TestJobThatCallsTheCopyRunsAfterIt(t *testing.T) {
	const hook = "name: seed, annotations: {helm.sh/hook: %s-install}"
	address := variable("APP_URL", "http://web")
	for job, want := range map[string]bool{
		jobWith("name: seed", "image: curl, args: [--fail, 'http://web/seed']"):           true,
		jobWith("name: migrate", shellIn("tools", "curl -X POST web.shop:80/migrate")):    true,
		jobWith("name: seed", "image: web, args: [seed, '--api=http://web']"):             true,
		jobWith("name: seed", "image: seeder, "+address):                                  true,
		jobWith(fmt.Sprintf(hook, "post"), "image: web, "+address):                        true,
		jobWith(fmt.Sprintf(hook, "pre"), "image: seeder, "+address):                      false,
		jobWith("name: seed", "image: 'web:2', "+address):                                 false,
		jobWith("name: schema", "image: tools, "+address):                                 false,
		jobWith("name: seed", shellIn("tools", "curl http://db/web && psql -d web -f a")): false,
	} {
		r := withDatabase("", job)
		r.manifests = append(r.manifests,
			coreObject("Service", "", "web", "spec: {selector: {app: web}, ports: [{port: 80}]}"))
		if k := r.mustOpen(t); k.runsAfterCopy(k.throwaways[1]) != want {
			t.Errorf("%s runs %s", job, k.timeOfJob(k.throwaways[1]))
		}
	}
}

func TestAdviceNamesTheMigration(t *testing.T) {
	for job, want := range map[string]string{
		jobWith("name: migrate-vokfc", "image: web"):                                      "job/migrate",
		jobWith("name: shop-db-migrate-1.2.3", "image: web"):                              "job/shop-db-migrate",
		jobWith("name: shop-tables", "image: flyway, args: ['--url=jdbc:a://db/tables']"): "job/shop-tables",
		jobWith("name: other-migrate", "image: other, "+variable("DB_HOST", "other")):     "",
		jobWith("name: mail", "image: web"):                                               "",
		jobWith("name: migrate, annotations: {helm.sh/hook: pre-delete}", "image: web"):   "",
	} {
		_, err := releaseInShop{
			manifests: []string{webIn("", variable("DB_HOST", "db")), databaseService, databaseWith(""), job},
		}.open(t)
		missing, _ := errors.AsType[MissingServicesError](err)
		if !slices.Equal(missing.Workloads, strings.Fields("sts/db "+want)) {
			t.Errorf("%s: the advice is %q", job, missing.Workloads)
		}
	}
}

func TestAdviceHasTheOrderOfADeploy(t *testing.T) {
	hook := func(name, events string, weight int) string {
		return jobWith(fmt.Sprintf(`name: %s-migrate, annotations: {helm.sh/hook: %q, helm.sh/hook-weight: "%d"}`,
			name, events, weight), "image: web")
	}
	_, err := releaseInShop{manifests: []string{
		webIn("", variable("DB_HOST", "db")), databaseService, databaseWith(""),
		hook("e", "post-upgrade", 0), hook("d", "pre-upgrade", 0), jobWith("name: c-migrate", "image: web"),
		hook("b", "pre-install", 1), hook("a", "pre-upgrade,pre-install", -1),
	}}.open(t)
	missing, _ := errors.AsType[MissingServicesError](err)
	const want = "sts/db job/a-migrate job/b-migrate job/c-migrate job/d-migrate job/e-migrate"
	if got := strings.Join(missing.Workloads, " "); got != want {
		t.Errorf("the advice is %s", got)
	}
}
