package release

import (
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// runnable returns a workload or a Job with one container.
func runnable(kind, metadata, container string) string {
	version := map[bool]string{true: "batch/v1", false: "apps/v1"}[kind == "Job"]
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {%s}, spec: {selector: {matchLabels: {app: db}}, "+
		"template: {metadata: {labels: {app: db}}, spec: {containers: [{name: main, %s}]}}}}\n",
		version, kind, metadata, container)
}

const (
	databaseService = "---\n{apiVersion: v1, kind: Service, metadata: {name: db}, " +
		"spec: {selector: {app: db}, ports: [{port: 5432}]}}\n"
	operatorsDatabase = "---\n{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: pg}}\n"
)

// repositoryWithDatabase has manifests in k8s, and files that only tests use in test.
func repositoryWithDatabase() map[string]string {
	return map[string]string{
		"k8s/web.yaml": web,
		"k8s/db.yaml":  runnable("StatefulSet", "name: db", "image: postgres") + databaseService + operatorsDatabase,
		"k8s/jobs.yaml": runnable("Job", "name: migrate, annotations: {helm.sh/hook: pre-upgrade}", "image: web") +
			runnable("Job", "generateName: seed-", "image: web") + runnable("Job", "name: web", "image: IMAGE"),
		"test/cache.yaml": runnable("Deployment", "name: cache", "image: redis") + "---\n" + settings,
		"test/pod.yaml": "{apiVersion: v1, kind: Pod, metadata: {name: fill}, " +
			"spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}",
		"test/pg.yaml":       operatorsDatabase,
		"test/settings.yaml": settings,
		"test/empty.yaml":    "",
		"test/small.yaml":    strings.Replace(runnable("Job", "name: a", "image: a"), "kind: Job", "kind: job", 1),
		"test/typo.yaml":     runnable("Jobs", "name: a", "image: a"),
		"test/group.yaml":    strings.Replace(runnable("Job", "name: a", "image: a"), "batch/v1", "v1", 1),
	}
}

func TestWithNamesWorkloadsAndJobs(t *testing.T) {
	inFolderWith(t, repositoryWithDatabase())
	for with, want := range map[string]string{
		"db":                               "[sts/db] []",
		"statefulset/db,db,sts/db":         "[sts/db] []",
		"seed,db,job/migrate":              "[sts/db] [job/seed job/migrate]",
		"k8s/db.yaml":                      "an operator",
		"db,test/pod.yaml,test/cache.yaml": "[sts/db deploy/cache] [pod/fill]",
		"dv":                               "no such workload or Job; the manifests have sts/db, job/migrate",
		"db,web":                           "the manifests have 2 of that name",
		"db,deploy/web":                    "names the workload that is to be tested",
		"db,job/web":                       `the image "IMAGE" of container main is a placeholder`,
		"pg":                               "--with pg: an operator creates the Pods of Cluster pg",
		"cluster/pg":                       "an operator creates the Pods of Cluster pg",
		"db,test/pg.yaml":                  "an operator creates the Pods of Cluster pg",
		"db,test/empty.yaml":               "holds no Kubernetes object",
		"db,test/small.yaml":               `there is no kind "job"; write Job`,
		"db,test/typo.yaml":                `a test can't run a "Jobs" of apps/v1`,
		"db,test/group.yaml":               `a test can't run a "Job" of v1`,
		"migrate":                          "there are 2 workloads",
	} {
		c := Config{Manifests: []string{"k8s"}, With: strings.Split(with, ",")}
		r, err := c.Read(t.Context(), Request{})
		got := fmt.Sprint(deployed.ThrowawayNames(r.Throwaways), deployed.ThrowawayNames(r.Jobs))
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) || (err == nil && r.Object != "deploy/web") {
			t.Errorf("--with %s: got %s for %s, want %s", with, got, r.Object, want)
		}
		if err != nil && fault.KindOf(err) != fault.KindOf(fault.BadInput(err)) {
			t.Errorf("--with %s: the error is not bad input", with)
		}
	}
}

func TestPathsOfAScenarioFileStartAtItsFolder(t *testing.T) {
	files := repositoryWithDatabase()
	files["service/test/queue.yaml"] = runnable("Deployment", "name: queue", "image: rabbitmq")
	files["service/db/unrelated.yaml"] = settings
	inFolderWith(t, files)
	request := Request{With: []string{"db", "test"}, Folder: "service"}
	r, err := Config{Manifests: []string{"k8s"}}.Read(t.Context(), request)
	if got := fmt.Sprint(deployed.ThrowawayNames(r.Throwaways)); err != nil || got != "[sts/db deploy/queue]" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestWithFindsAJobWithoutItsSuffix(t *testing.T) {
	jobs := ""
	for _, name := range []string{"migrate-vokfc", "db-seed-1.2.3", "fill-1", "fill-2"} {
		jobs += runnable("Job", "name: "+name, "image: web")
	}
	inFolderWith(t, map[string]string{"all.yaml": web + jobs})
	for with, want := range map[string]string{
		"job/migrate": "[job/migrate-vokfc]",
		"migrate":     "[job/migrate-vokfc]",
		"db-seed":     "[job/db-seed-1.2.3]",
		"job/fill-1":  "[job/fill-1]",
		"job/fill":    "the manifests have 2 of that name",
		"db":          "job/migrate, job/db-seed, job/fill-1, job/fill-2",
	} {
		r, err := Config{Manifests: []string{"all.yaml"}, With: []string{with}}.Read(t.Context(), Request{})
		if got := fmt.Sprint(deployed.ThrowawayNames(r.Jobs), err); !strings.Contains(got, want) {
			t.Errorf("--with %s: got %s, want %s", with, got, want)
		}
	}
}

func TestWithRefusesTooManyWorkloads(t *testing.T) {
	var many strings.Builder
	for n := range mostBrought + 1 {
		many.WriteString(runnable("Deployment", fmt.Sprint("name: db", n), "image: postgres"))
	}
	inFolderWith(t, map[string]string{"many.yaml": many.String()})
	_, err := Config{With: []string{"many.yaml"}}.Read(t.Context(), Request{Object: "deploy/web"})
	if err == nil || !strings.Contains(err.Error(), "at most 50") {
		t.Errorf("got %v", err)
	}
}

func TestWithNeedsNoManifestsForAFile(t *testing.T) {
	inFolderWith(t, repositoryWithDatabase())
	read := func(with ...string) (Release, error) {
		return Config{With: with}.Read(t.Context(), Request{Object: "deploy/web"})
	}
	one, err := read("test/cache.yaml")
	again, _ := read("test/cache.yaml")
	more, _ := read("test/cache.yaml", "test/pod.yaml")
	if err != nil || len(one.Throwaways) != 1 || len(one.ForTests) != 2 {
		t.Fatalf("got %+v, %v", one, err)
	}
	if one.ID != again.ID || one.ID == more.ID || one.CopyName("web") == again.CopyName("web") {
		t.Errorf("equal tests need one ID to resume, and two copies; got the IDs %s, %s and %s",
			one.ID, again.ID, more.ID)
	}
	for with, want := range map[string]string{"sts/db": "add its manifests", "test/settings.yaml": "no workload"} {
		if _, err := read(with); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--with %s: got %v, want %s", with, err, want)
		}
	}
	if got := (Config{With: []string{"db", "a b.yaml"}}).Arguments(); got != " --with 'db,a b.yaml'" {
		t.Errorf("a printed command has%s", got)
	}
}
