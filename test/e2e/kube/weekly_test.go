package kube

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/past"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// team merges the weekly pull request, and the real Argo CD deploys it.
type team struct {
	site
	t                         *testing.T
	argo, kubeconfig, metrics string
	host                      *forge.Forge
	pipeline                  []byte
}

// TestLongWeeklyPipeline has a made-up history before its first round. From then on, Prometheus scrapes the real
// kubelet and kube-state-metrics.
func TestLongWeeklyPipeline(t *testing.T) {
	tier.Proof(t, "make e2e-long")
	for _, kind := range []forge.Kind{forge.GitHub, forge.GitLab} {
		t.Run(string(kind), func(t *testing.T) {
			m := newTeam(t, kind)
			m.round(0, "Nothing to verify", "Opened the pull request")
			m.merge("api 30m 128Mi, cart 30m 128Mi, mail 30m 128Mi, web 30m 128Mi")

			m.restart("api", "/crash", 1)
			m.restart("api", "/crash", 2)
			m.push(`sed -i '0,/^metadata:/s,,&\n  annotations: {plimsoll.dev/min-requests: cpu=50m},' mail.yaml &&
				git commit -qam minimum`)
			printed := m.round(1, "4 changed workloads: 1 to undo", "Read the output of: verify", "Opened")
			m.merge("api 30m 128Mi, cart 30m 128Mi, mail 50m 128Mi, web 30m 128Mi")

			m.push(regexp.MustCompile(`git revert \w+`).FindString(printed) + " --no-edit")
			m.restart("cart", "/eat?mib=300", 1)
			m.round(1, "raise the memory limit of deployment/cart", "was undone or not merged", "Opened")
			if body := m.host.Pulls()[2].Body; !strings.Contains(body, "OOM-killed") {
				t.Errorf("the pull request lacks the kill:\n%s", body)
			}
			m.merge("api 350m 128Mi, cart 30m 256Mi, mail 50m 128Mi, web 30m 128Mi")
			kube.Await(t, "enough samples for the saving", func(context.Context) bool {
				time.Sleep(10 * time.Second) // each look asks Prometheus a hundred times
				_, table := m.run(t, "verify", "-l", "team=shop", "-n", m.ns, "--prometheus-url", m.metrics)
				return regexp.MustCompile(`deployment/web +too early +\$\d`).MatchString(table)
			})
			m.round(0, "No branch is made", "The Pods that ran cost")
		})
	}
}

func newTeam(t *testing.T, kind forge.Kind) team {
	s := newUnreadySite(t, "deploy/web", "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}")
	m := team{site: s, t: t, argo: s.startArgoCD(t), host: forge.Start(t, kind, filepath.Join(s.dir, "remote.git"))}
	names := []string{"api", "cart", "mail", "web"}
	for _, name := range names {
		const generous = " {requests: {cpu: 350m, memory: 64Mi}, limits: {memory: 128Mi}}"
		s.writeAll(t, map[string]string{"deploy/" + name + ".yaml": shopService(name, "shop", generous)})
	}
	s.writeAll(t, map[string]string{"deploy/.plimsoll-folders": s.Binding(t, ".", s.ns)})
	s.script(t, "git init --bare -b main remote.git")
	s.deployByArgoCD(t, m.argo)
	m.push(`git init -b main && git remote add origin ../remote.git && git config user.name Test &&
		git config user.email test@example.com && git add . && git commit -qm first`)

	s.Kubectl(t, "create", "clusterrolebinding", s.ns, "--clusterrole=system:kubelet-api-admin",
		"--serviceaccount="+s.ns+":default")
	m.metrics = "http://" + s.ScrapeWithState(t, s.ns, "default", eightDays(s.ns, names))
	program := built.Program(t, "cmd/plimsoll")
	s.script(t, fmt.Sprintf(`tar -I 'gzip -1' -chf plimsoll.tar.gz -C %s plimsoll &&
		%s init --ci %s --weekly -n %s --prometheus-url %s --install-from "$PWD/plimsoll.tar.gz" -o weekly.yml`,
		filepath.Dir(program), program, strings.ToLower(string(kind)), s.ns, m.metrics))
	var err error
	if m.pipeline, err = os.ReadFile(filepath.Join(s.dir, "weekly.yml")); err != nil {
		t.Fatal(err)
	}
	m.kubeconfig = m.readOnly()
	return m
}

// readOnly is the kubeconfig of a user who has the role plimsoll-read in the namespace, and no other.
func (m team) readOnly() string {
	m.Kubectl(m.t, "-n", m.ns, "create", "rolebinding", "weekly", "--user=weekly",
		"--clusterrole="+roleOf(m.ns, "plimsoll-read").Name)
	config := clientcmd.GetConfigFromFileOrDie(m.Kubeconfig)
	for _, user := range config.AuthInfos {
		user.Impersonate = "weekly"
	}
	text, err := clientcmd.Write(*config)
	if err != nil {
		m.t.Fatal(err)
	}
	return string(text)
}

// eightDays are the samples of earlier Pods that used 25m and 40Mi.
func eightDays(namespace string, names []string) string {
	var text strings.Builder
	const length, scrape = 8 * past.Day, 2 * time.Minute
	began := time.Now().Add(-length - 10*time.Minute)
	for _, metric := range []string{"cpu_usage_seconds_total", "memory_working_set_bytes", "memory_rss"} {
		for _, name := range names {
			for passed := time.Duration(0); passed < length; passed += scrape {
				value := float64(40 << 20)
				if strings.HasPrefix(metric, "cpu") {
					value = 0.025 * passed.Seconds()
				}
				fmt.Fprintf(&text, "container_%s{namespace=%q,pod=\"%s-5d8f7c9b6-x7kqb\",container=\"app\"} %f %d\n",
					metric, namespace, name, value, began.Add(passed).Unix())
			}
		}
	}
	return text.String() + "# EOF\n"
}

// round runs the pipeline.
func (m team) round(code int, says ...string) string {
	m.t.Helper()
	got, printed := m.host.RunWeekly(m.t, m.pipeline, m.kubeconfig)
	m.t.Log("\n" + printed)
	for _, part := range says {
		if got != code || !strings.Contains(printed, part) {
			m.t.Fatalf("exit code %d; want %d, and %q", got, code, part)
		}
	}
	return printed
}

// push runs a script in the team's checkout, and waits until Argo CD has deployed its commits.
func (m team) push(script string) {
	m.t.Helper()
	m.script(m.t, "cd deploy && "+script+" && git push -q origin main")
	head, err := os.ReadFile(filepath.Join(m.dir, "deploy/.git/refs/heads/main"))
	if err != nil {
		m.t.Fatal(err)
	}
	m.Kubectl(m.t, "-n", m.argo, "annotate", "--overwrite", "applications/shop", "argocd.argoproj.io/refresh=hard")
	const state = "jsonpath={.status.sync.status} {.status.sync.revision}"
	kube.Await(m.t, "the sync", func(context.Context) bool {
		return m.Kubectl(m.t, "-n", m.argo, "get", "applications/shop", "-o", state)+"\n" == "Synced "+string(head)
	})
	m.Kubectl(m.t, "-n", m.ns, "rollout", "status", "deployment", "--timeout=5m")
}

// merge expects the name, the CPU request and the memory limit of each workload.
func (m team) merge(want string) {
	m.t.Helper()
	pulls := m.host.Pulls()
	last := pulls[len(pulls)-1]
	m.t.Log(last.Body)
	m.push("git pull -q --ff-only origin " + last.Branch)
	m.host.Close(last.Number)
	const values = "jsonpath={range .items[*]}, {.metadata.name} {.spec..requests.cpu} {.spec..limits.memory}{end}"
	if got := m.Kubectl(m.t, "-n", m.ns, "get", "deployments", "-o", values); got != ", "+want {
		m.t.Fatalf("got %s, want %s", got, want)
	}
}

// restart asks the Pod of a workload for a path that ends it, and waits until it is Ready after so many restarts.
func (m team) restart(name, path string, restarts int) {
	of := func(fields string) string {
		return m.Kubectl(m.t, "-n", m.ns, "get", "pods", "-l", "app="+name, "-o", "jsonpath="+fields)
	}
	await := func(count int) {
		kube.Await(m.t, "one Ready Pod of "+name, func(context.Context) bool {
			return of("{..containerStatuses[0].restartCount} {..containerStatuses[0].ready}") == fmt.Sprint(count, " true")
		})
	}
	await(restarts - 1)
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	_, _ = past.Call(ctx, http.MethodGet, "http://"+of("{.items[0].status.podIP}")+":8080"+path, nil) // it can't answer
	await(restarts)
}
