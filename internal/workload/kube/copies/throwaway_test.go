package copies

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// databaseWith returns the StatefulSet db. pod holds keys of its container, and after a | those of the Pod.
func databaseWith(pod string) string {
	container, spec, _ := strings.Cut(pod, " | ")
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {serviceName: pods,
  selector: {matchLabels: {app: db}}, volumeClaimTemplates: [{metadata: {name: data}}],
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: postgres, %s}], %s}}}}`,
		container, spec)
}

// migrationWith returns the Job migrate, which has the image and the labels of web, and these keys in its container.
func migrationWith(container string) string {
	return `{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}},
  spec: {template: {metadata: {labels: {app: web}}, spec: {restartPolicy: OnFailure,
  containers: [{name: migrate, image: web, ` + container + `}]}}}}`
}

var (
	databaseService = coreObject("Service", "", "db", "spec: {selector: {app: db}, ports: [{port: 5432}]}")
	headlessService = coreObject("Service", "", "pods",
		"spec: {selector: {app: db}, clusterIP: None, ports: [{port: 5432}]}")
	liveCache = coreObject("Service", "shop", "cache",
		"spec: {selector: {app: cache}, clusterIPs: [10.0.0.2], ports: [{port: 6379}]}")
)

// withDatabase returns a release of web with these settings, whose test brings db and the others along.
func withDatabase(web string, others ...string) releaseInShop {
	return releaseInShop{
		manifests: []string{webIn("", web), databaseService, headlessService},
		installed: []string{liveCache},
		with:      append([]string{databaseWith("")}, others...),
	}
}

// linked returns the Pod template of the manifest as it is once the twins have addresses.
func linked(t *testing.T, k *Copy, manifest objects.Object, settings deployed.PodSettings, index int,
) core.PodTemplateSpec {
	t.Helper()
	for i, w := range k.twins {
		w.address = fmt.Sprintf("10.9.9.%d", i)
	}
	e := objects.NewEdit(manifest.Object)
	template, err := manifest.Template()
	err = errors.Join(err, writeLinks(e, template, settings, k.twins, index))
	if template, _ = objects.Of(e.Object).Template(); err != nil {
		t.Fatal(err)
	}
	return template
}

func TestEveryNameOfAServiceLeadsToItsThrowaway(t *testing.T) {
	for _, host := range []string{
		"db", "db.shop", "db.shop.svc", "db.shop.svc.cluster.local", "db.shop.svc.corp.example", "pods",
		"db-0.pods", "db-0.pods.shop.svc.cluster.local", "db-2.pods.shop",
	} {
		setting := "env: [{name: DB_HOST, value: " + host + "}]"
		own := " | hostAliases: [{ip: 127.0.0.1, hostnames: [db]}]"
		k := withDatabase(setting+own, migrationWith(setting)).mustOpen(t)
		pods := []core.PodTemplateSpec{linked(t, k, k.manifest, k.podSettings, deployed.TheCopy)}
		for _, w := range k.throwaways {
			pods = append(pods, linked(t, k, w.manifest, w.settings, w.index))
		}
		for i, pod := range pods {
			aliases := slices.DeleteFunc(pod.Spec.HostAliases, func(a core.HostAlias) bool {
				return !slices.Contains(a.Hostnames, host)
			})
			if len(aliases) != 1 || !strings.HasPrefix(aliases[0].IP, "10.9.9.") {
				t.Errorf("%s leads to %v in Pod %d", host, aliases, i)
			}
			if isSelected := pod.Labels[k.twins[0].label] == k.twins[0].name; isSelected != (i == 1) {
				t.Errorf("the twin of db selects Pod %d: %v", i, isSelected)
			}
		}
		if len(k.Shared()) > 0 {
			t.Errorf("with %s the test shares %q", host, k.hosts.Shared())
		}
	}
}

func TestWhatATestWithADatabaseStillShares(t *testing.T) {
	for _, c := range []struct{ web, job, want string }{
		{"env: [{name: DB_HOST, value: $(DB_SERVICE_HOST)}]", "", ""},
		{"env: [{name: REDIS_HOST, value: cache}]", "", "cache"},
		{"env: [{name: REDIS_HOST, value: $(CACHE_SERVICE_HOST)}]", "", "cache"},
		{"env: [{name: DB_HOST, value: db.shop.svc.cluster.local.}]", "", "db.shop.svc.cluster.local"},
		{"env: [{name: DB_URL, value: 'mongodb+srv://pods.shop.svc/a'}]", "", "pods.shop.svc"},
		{"env: [{name: DB_HOST, value: db}]", "env: [{name: PGHOST, value: pg.example.com}]", "pg.example.com"},
		{"env: [{name: DB_HOST, value: db}]", "env: [{name: PGHOST, value: db.production}]", "db.production"},
	} {
		if got := sharedNames(withDatabase(c.web, migrationWith(c.job)).mustOpen(t)); got != c.want {
			t.Errorf("%+v: it shares %q", c, got)
		}
	}
}

func TestVariablesOfAServiceLeadToItsTwin(t *testing.T) {
	r := withDatabase(fromConfigMap)
	r.manifests = append(r.manifests, coreObject("ConfigMap", "", "web", "data: {DB_PORT: '5432'}"))
	k := r.mustOpen(t)
	got := map[string]string{}
	for _, v := range linked(t, k, k.manifest, k.podSettings, deployed.TheCopy).Spec.Containers[0].Env {
		got[v.Name] = v.Value
	}
	if got["DB_SERVICE_HOST"] != "10.9.9.0" || got["DB_PORT_5432_TCP"] != "tcp://10.9.9.0:5432" ||
		got["DB_PORT"] != "" {
		t.Errorf("the variables are %v; DB_PORT of the ConfigMap has to stay", got)
	}
}

func TestThrowawayPodsTouchNothingLive(t *testing.T) {
	r := withDatabase("", migrationWith(""))
	r.images = map[string]string{"app": "web:2"}
	r.with[0] = databaseWith(`ports: [{containerPort: 5432, hostPort: 5432}],
  env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}],
  volumeMounts: [{name: node, mountPath: /a}, {name: share, mountPath: /b}, {name: claim, mountPath: /c}] | volumes: [
  {name: node, hostPath: {path: /a}}, {name: share, nfs: {server: localhost, path: /b}},
  {name: claim, persistentVolumeClaim: {claimName: db}}]`)
	k := r.mustOpen(t)
	database, _ := k.throwaways[0].manifest.Template()
	job := k.throwawayObject(k.throwaways[1], k.throwaways[1].manifest)
	migration, _ := job.Template()
	for _, pod := range []core.PodTemplateSpec{database, migration} {
		for _, live := range []labels.Set{{"app": "db"}, {"app": "web"}, {deployed.CopyLabel: k.Target().Object}} {
			if live.AsSelector().Matches(labels.Set(pod.Labels)) || *pod.Spec.AutomountServiceAccountToken {
				t.Errorf("a Pod with the labels %v has a token, or is selected by %v", pod.Labels, live)
			}
		}
	}
	if volumes := database.Spec.Volumes; len(volumes) != 4 ||
		slices.ContainsFunc(volumes, func(v core.Volume) bool { return v.EmptyDir == nil }) {
		t.Errorf("the volumes are %+v", volumes)
	}
	if c := database.Spec.Containers[0]; c.Env[0].Value != "db-0" || c.ReadinessProbe.TCPSocket.Port.IntVal != 5432 {
		t.Errorf("the database is %+v", c)
	}
	if migration.Spec.Containers[0].Image != "web:2" || len(job.GetAnnotations()) > 0 {
		t.Errorf("the Job needs the new image, and must be no hook: %v", job.Object)
	}
}

func TestThrowawayDatabaseHasThePasswordOfTheManifests(t *testing.T) {
	r := withDatabase(fromSecret)
	r.with[0] = databaseWith("envFrom: [{secretRef: {name: db}}]")
	r.manifests = append(r.manifests,
		coreObject("Secret", "", "db", "stringData: {PASSWORD: generated, ROOT_PASSWORD: changeme}"),
		coreObject("Secret", "", "web", `stringData: {SAME: generated, INSIDE: "x=generated",
  URL: "postgres://a:b@db/c", API_TOKEN: dummy}`))
	const live = "bGl2ZQ=="
	r.installed = append(r.installed,
		coreObject("Secret", "shop", "db", fmt.Sprintf("data: {PASSWORD: %s, ROOT_PASSWORD: %[1]s}", live)),
		coreObject("Secret", "shop", "web",
			fmt.Sprintf("data: {SAME: %s, INSIDE: %[1]s, URL: %[1]s, API_TOKEN: %[1]s}", live)))
	k := r.mustOpen(t)
	dataOf := func(manifest objects.Object) string {
		pod, _ := manifest.Template()
		at := slices.IndexFunc(k.temporary, func(o objects.Object) bool {
			return o.GetName() == pod.Spec.Containers[0].EnvFrom[0].SecretRef.Name
		})
		return fmt.Sprint(deployed.DataOf(k.temporary[at]))
	}
	const want = "map[API_TOKEN:live INSIDE:x=generated SAME:generated URL:postgres://a:b@db/c]"
	if got := dataOf(k.manifest); got != want {
		t.Errorf("the copy gets %s", got)
	}
	if got := dataOf(k.throwaways[0].manifest); got != "map[PASSWORD:generated ROOT_PASSWORD:live]" {
		t.Errorf("the database gets %s", got)
	}
}

func TestMissingServiceNamesItsWorkload(t *testing.T) {
	_, err := releaseInShop{
		manifests: []string{webIn("", "env: [{name: DB_HOST, value: db}]"), databaseService, databaseWith("")},
	}.open(t)
	if missing, _ := errors.AsType[MissingServicesError](err); !slices.Equal(missing.Workloads, []string{"sts/db"}) {
		t.Errorf("got %q from %v", missing.Workloads, err)
	}
}

func TestThrowawayThatCannotWorkIsRefused(t *testing.T) {
	onNode := withDatabase("")
	onNode.with[0] = databaseWith("args: [] | hostNetwork: true")
	portless := withDatabase("")
	portless.manifests[2] = coreObject("Service", "", "pods", "spec: {selector: {app: db}, clusterIP: None}")
	for want, r := range map[string]releaseInShop{
		"hostNetwork": onNode, "Service pods has no port": portless,
		"lacks:\n  Secret web": withDatabase("", migrationWith(fromSecret)),
	} {
		if _, err := r.open(t); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOutsidePeers(t *testing.T) {
	r := withDatabase("")
	r.installed = append(r.installed, `{apiVersion: v1, kind: Service, spec: {clusterIPs: [10.0.0.1]},
  metadata: {name: twin, namespace: shop, labels: {plimsoll.dev/copy: web-plimsoll}}}`)
	var peers []netip.AddrPort
	for peer := range strings.FieldsSeq("10.0.0.1:5432 10.0.0.2:0 10.0.0.3:0 10.0.0.4:443 10.0.0.5:53 127.0.0.1:80") {
		peers = append(peers, netip.MustParseAddrPort(peer))
	}
	resolved := map[string][]netip.Addr{"db.example.com": {netip.MustParseAddr("10.0.0.6")}}
	peers = append(peers, netip.MustParseAddrPort("10.0.0.6:5432"))
	d, err := r.mustOpen(t).ReadDirectory(t.Context(), resolved)
	got := lists.Map(d.Outside(peers), allow.Dependency.String)
	want := []string{"cache (a Service)", "10.0.0.4 (10.0.0.4:443)", "db.example.com (10.0.0.6:5432)"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}

func TestThePodOfTheLoadIsNoDependency(t *testing.T) {
	var load core.Pod
	load.Labels = map[string]string{"app.kubernetes.io/managed-by": "plimsoll"}
	load.Status = core.PodStatus{Phase: core.PodRunning, PodIP: "198.18.1.9"}
	d := Directory{pods: []core.Pod{load}}
	peers := []netip.AddrPort{netip.MustParseAddrPort("198.18.1.9:52542")}
	if relayed, others := d.sort(peers); len(relayed)+len(others)+len(d.Outside(peers)) > 0 {
		t.Errorf("it is relayed as %v, forbids a stall as %q, or is outside as %v", relayed, others, d.Outside(peers))
	}
}
