package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// These proofs run services and databases that others wrote, with the role edit.
const throwawayProofs = "make throwaway"

// needyService is a service with the dependencies that its test brings along.
type needyService struct {
	// name is that of its manifests in testdata/with. apps are the folders in test/oracle/apps that make its images.
	name, apps string
	// flags are those of its one command.
	flags string
}

// To add a service, put its manifests into testdata/with and add a row. Its images are localhost/app-NAME:test.
var needyServices = []needyService{
	{"gitea", "gitea postgresql redis", "--with postgresql,redis,migrate --path /explore/users --rate 10/s"},
	{"wordpress", "wordpress mariadb", "--with mariadb,wordpress-posts.yaml --path /wp-json/wp/v2/users --rate 5/s"},
	{"mediawiki", "mediawiki postgresql", "deploy/mediawiki --with postgresql --path /wiki/Main_Page --rate 2/s"},
}

// prepare returns an empty namespace, and a folder that has the manifests of the service.
func (n needyService) prepare(t *testing.T) site {
	t.Helper()
	chart.NeedHelm(t)
	s := newEmptySite(t)
	s.object = "deploy/" + n.name
	for app := range strings.FieldsSeq(n.apps) {
		s.App(t, app)
	}
	return s.inNewFolder(t)
}

// inNewFolder returns the site with a folder of its own, as another checkout of the same commit would be.
func (s site) inNewFolder(t *testing.T) site {
	t.Helper()
	s.dir = t.TempDir()
	base := os.CopyFS(filepath.Join(s.dir, "base"), os.DirFS("../../oracle/apps/kustomize/base"))
	if err := errors.Join(base, os.CopyFS(s.dir, os.DirFS("testdata/with"))); err != nil {
		t.Fatal(err)
	}
	return s
}

// arguments returns the whole command line that tests the service in the namespace of s.
func (n needyService) arguments(s site, command string, more ...string) []string {
	flags := " --metrics sidecar --load-from job --yes --image " + kube.PlimsollImage + " -n " + s.ns
	return append(strings.Fields(command+" ./"+n.name+" "+n.flags+flags), more...)
}

func TestThrowawayInAnEmptyNamespace(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	for _, n := range needyServices {
		t.Run(n.name, func(t *testing.T) {
			s := n.prepare(t)
			code, printed := s.run(t, n.arguments(s, "tune", "--allow", "unfenced")...)
			t.Log(printed)
			r := s.report(t, printed)
			if code != 0 || !r.Result.Verified || !strings.Contains(printed, "The test used a throwaway") {
				t.Errorf("exit code %d, want 0 and a confirmed result: %s", code, brief(r))
			}
			for _, l := range r.Goal.Limits {
				before := r.Goal.Before
				after := r.Result.Settings
				if after.Request(l.Limit) < before.Request(l.Limit) || after.Limit(l.Limit) < before.Limit(l.Limit) {
					t.Errorf("%v was lowered from %v to %v", l.Limit, before, after)
				}
			}
			kube.Await(t, "an empty namespace", func(context.Context) bool { return s.everything(t) == "" })
		})
	}
}

// deployGitea installs the chart as the version that everybody shares, with another password than any test gets.
func deployGitea(t *testing.T) (needyService, site) {
	t.Helper()
	gitea := needyServices[0]
	s := gitea.prepare(t)
	s.script(t, "helm template gitea gitea --no-hooks --set persistence=false -n "+s.ns+
		" | kubectl apply -f - -n "+s.ns)
	s.Kubectl(t, "-n", s.ns, "rollout", "status", "deploy/gitea", "--timeout=5m")
	return gitea, s
}

// visitGitea gets a page of the live Gitea that reads the table of users, five times a second until stop is called.
func (s site) visitGitea(t *testing.T) (stop func() (visits, failed int)) {
	t.Helper()
	return s.visitService(t, "gitea", "/explore/users")
}

// visitService gets a path of a live Service five times a second, until stop is called.
func (s site) visitService(t *testing.T, service, path string) (stop func() (visits, failed int)) {
	t.Helper()
	address := s.Kubectl(t, "-n", s.ns, "get", "service/"+service, "-o", "jsonpath={.spec.clusterIP}")
	client := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{}}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	var visitor sync.WaitGroup
	var visits, failed int
	visitor.Go(func() {
		for ; sleep.For(ctx, time.Second/5); visits++ {
			reply, err := client.Get("http://" + address + path)
			if err == nil {
				err = reply.Body.Close()
			}
			if err == nil && reply.StatusCode != http.StatusOK {
				err = errors.New(reply.Status)
			}
			if err != nil {
				t.Logf("a visit to the live version failed at %s: %v", time.Now().Format(time.TimeOnly), err)
				failed++
			}
		}
	})
	return func() (int, int) {
		cancel()
		visitor.Wait()
		return visits, failed
	}
}

// sharedDatabase returns the columns of the live database, and how often others than the live Gitea have connected.
func (s site) sharedDatabase(t *testing.T) (columns string, strangers int) {
	t.Helper()
	const psql = `PGPASSWORD=$POSTGRES_PASSWORD /usr/lib/postgresql/*/bin/psql -h /tmp -U gitea -Atc "$0"`
	columns = s.Kubectl(t, "-n", s.ns, "exec", "postgresql-0", "--", "sh", "-c", psql,
		"SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = 'public' ORDER BY 1, 2")
	own := s.Kubectl(t, "-n", s.ns, "get", "pods", "-l", "app=gitea,!job-name",
		"-o", "jsonpath={.items[0].status.podIP}")
	log := s.Kubectl(t, "-n", s.ns, "logs", "postgresql-0")
	return columns, len(regexp.MustCompile(`connection received: host=\d`).FindAllString(log, -1)) -
		strings.Count(log, "connection received: host="+own+" ")
}

func TestThrowawayTakesTheMigration(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	const dropColumn = `migration=ALTER TABLE "user" DROP COLUMN visibility`
	gitea, s := deployGitea(t)
	before := s.everything(t)
	columns, _ := s.sharedDatabase(t)
	stop := s.visitGitea(t)
	var releases sync.WaitGroup
	for range 2 {
		check := gitea.arguments(s, "check", "--set", dropColumn, "--allow", "unfenced")
		cmd, printed := s.inNewFolder(t).command(t, check...)
		releases.Go(func() {
			err := cmd.Run()
			t.Log(printed)
			if code := cmd.ProcessState.ExitCode(); code != 0 && code != 1 {
				t.Errorf("one of two releases at once has no verdict: %v", err)
			}
		})
	}
	releases.Wait()
	visits, failed := stop()
	after, strangers := s.sharedDatabase(t)
	t.Logf("%d of %d visits failed; the shared database had %d connections of others", failed, visits, strangers)
	if visits == 0 || failed > 0 || strangers > 0 || after != columns {
		t.Errorf("the deployed version was disturbed; its columns are the same: %v", after == columns)
	}
	kube.Await(t, "the namespace as it was", func(context.Context) bool { return s.everything(t) == before })

	// The same migration in a real deploy must show in all three figures, or they prove nothing.
	stop = s.visitGitea(t)
	s.script(t, fmt.Sprintf("helm template gitea gitea -s templates/migrate.yaml --set '%s' | "+
		"kubectl apply -n %s -f - && "+
		"kubectl wait -n %[2]s --for=condition=Complete job/migrate --timeout=2m && sleep 2", dropColumn, s.ns))
	_, failed = stop()
	if after, strangers = s.sharedDatabase(t); failed == 0 || strangers == 0 || after == columns {
		t.Errorf("a real migration shows as %d failed visits and %d connections", failed, strangers)
	}
}

// Each run has a namespace of its own, so the next run need not wait for the deadline of the last.
func TestThrowawayGoesAfterAKill(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	gitea := needyServices[0]
	chosen := cmp.Or(*seed, time.Now().UnixNano())
	t.Logf("seed %d", chosen)
	random := rand.New(rand.NewPCG(uint64(chosen), 0))
	var checks sync.WaitGroup
	defer checks.Wait()
	for n := range 10 {
		s := gitea.prepare(t)
		cmd, printed := s.command(t, gitea.arguments(s, "check", "--allow", "unfenced")...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		kube.Await(t, "the first object of the run", func(context.Context) bool { return s.everything(t) != "" })
		after := time.Duration((float64(n) + random.Float64()) * float64(4*time.Second)) // the start and the first load
		time.Sleep(after)
		if err := cmd.Process.Kill(); err != nil || cmd.Wait() == nil || cmd.ProcessState.Exited() {
			t.Fatalf("the run had ended before the kill: %v\n%s", err, printed)
		}
		killed := time.Now()
		made := strings.Count(s.everything(t), "\n")
		checks.Go(func() {
			left := s.everything(t)
			for ; left != "" && time.Since(killed) < 2*time.Minute; left = s.everything(t) {
				time.Sleep(3 * time.Second)
			}
			t.Logf("killed after %.1f s with %d objects; %.0f s later, %d are left",
				after.Seconds(), made, time.Since(killed).Seconds(), strings.Count(left, "\n"))
			if left != "" {
				t.Errorf("2 minutes after the kill there are:\n%s", left)
			}
		})
	}
}

// timeOneTrial returns how long a check of Gitea takes up to the end of its first trial, and what it prints.
func (s site) timeOneTrial(t *testing.T, n needyService, more ...string) (time.Duration, string) {
	t.Helper()
	s = s.inNewFolder(t)
	s.write(t, file{Trials: 1, Containers: "[{name: gitea}]", Startup: time.Minute, SLOs: "[restarts <= 0]"})
	began := time.Now()
	code, printed := s.run(t, n.arguments(s, "check", append(more, "-f", "scenarios.yaml")...)...)
	took := time.Since(began)
	r := s.report(t, printed)
	if code > 1 && !tooBusy(r) {
		t.Fatalf("exit code %d:\n%s", code, printed)
	}
	for _, repeated := range r.Trials[1:] { // a busy machine decides how many follow the first
		took -= repeated.Elapsed
	}
	return took, printed
}

// The same check runs with the shared database and with its own. The start of the database and the Job are what the
// run says of them.
func TestThrowawayAddsLittleTime(t *testing.T) {
	tier.Proof(t, throwawayProofs)
	gitea, s := deployGitea(t)
	sharing := gitea
	_, sharing.flags, _ = strings.Cut(gitea.flags, "migrate")
	hosts := "host=postgresql-0.postgresql." + s.ns + ".svc.cluster.local,host=redis"
	without, _ := s.timeOneTrial(t, sharing, "deploy/gitea", "--allow", hosts)
	with, printed := s.timeOneTrial(t, gitea, "--allow", skipFence)
	var own time.Duration
	step := regexp.MustCompile(`(redis is Ready|is complete) after (\S+)`)
	for _, m := range step.FindAllStringSubmatch(printed, -1) {
		took, err := time.ParseDuration(m[2]) // redis is the last of the workloads, which start together
		if err != nil {
			t.Fatal(err)
		}
		own += took
	}
	t.Logf("a check of one trial takes %.0f s with the shared database, and %.0f s with its own; start and Job: %v",
		without.Seconds(), with.Seconds(), own)
	if with-without-own > 45*time.Second {
		t.Error("the database adds more than 45 s")
	}
}
