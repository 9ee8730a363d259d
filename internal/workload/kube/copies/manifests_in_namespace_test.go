package copies

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	dynamic "k8s.io/client-go/dynamic/fake"
	typed "k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/allow"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
)

// releaseInShop describes a test of manifests in the namespace shop. All objects are written in YAML.
type releaseInShop struct {
	// object is deploy/web if it is empty.
	object string
	// manifests begin with the workload. Without any, the deployed workload is tested.
	manifests []string
	// installed are the objects of the cluster.
	installed []string
	// forbidden is a resource that the user may not get, and patch is workload.copy_patch. Both may be empty.
	forbidden, patch string
	// with are the workloads and Jobs that the test brings along, and images are those of --set-image.
	with   []string
	images map[string]string
}

// webIn returns the Deployment web. pod holds keys of its container, and after a | those of the Pod.
func webIn(namespace, pod string) string {
	container, spec, _ := strings.Cut(pod, " | ")
	return fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: %q}, spec: {
  selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
  spec: {containers: [{name: app, image: web, %s}], %s}}}}`, namespace, container, spec)
}

// coreObject returns an object of the API group v1.
func coreObject(kind, namespace, name, fields string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: %s, metadata: {name: %s, namespace: %q}, %s}",
		kind, name, namespace, fields)
}

const (
	fromConfigMap = "envFrom: [{configMapRef: {name: web}}]"
	fromSecret    = "envFrom: [{secretRef: {name: web}}]"
)

// open plans the copy against a fake cluster.
func (r releaseInShop) open(t *testing.T) (*Copy, error) {
	t.Helper()
	var installed []runtime.Object
	for _, text := range slices.Concat(r.installed, []string{coreObject("Namespace", "", "shop", "")}) {
		o, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte("---\n"+text), nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		installed = append(installed, o)
	}
	typedClient := typed.NewSimpleClientset(installed...)
	dynamicClient := dynamic.NewSimpleDynamicClient(scheme.Scheme, installed...)
	forbid := func(a clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, apierrors.NewForbidden(a.GetResource().GroupResource(), "", errors.New("no role"))
	}
	typedClient.PrependReactor("get", r.forbidden, forbid)
	dynamicClient.PrependReactor("get", r.forbidden, forbid)
	next := &deployed.NextVersion{}
	for _, text := range r.manifests {
		if o := (unstructured.Unstructured{Object: mappingOf(t, text)}); next.Workload == nil {
			next.Workload = &o
		} else {
			next.Others = append(next.Others, o)
		}
	}
	next.Images = r.images
	for _, text := range r.with {
		o := objects.Of(mappingOf(t, text))
		brought := deployed.Throwaway{Name: deployed.ShortName(o.Unstructured), Object: o}
		if o.GetKind() == deployed.Job.Name {
			next.Jobs = append(next.Jobs, brought)
		} else {
			next.Throwaways = append(next.Throwaways, brought)
		}
	}
	if len(r.manifests)+len(r.images)+len(r.with) == 0 {
		next = nil
	}
	target, err := deployed.ParseTarget("shop", cmp.Or(r.object, "deploy/web"))
	if err != nil {
		t.Fatal(err)
	}
	k := copyWithOptions(&kubernetes.Client{Typed: typedClient, Dynamic: dynamicClient}, target, kube.Options{})
	if err := k.ReadVersion(t.Context(), next); err != nil {
		t.Fatal(err)
	}
	k.SetFile(scenarios.File{Workload: scenarios.Workload{CopyPatch: scenarios.NewSecret(r.patch)}})
	k.policies = k.readPolicies(t.Context())
	k.manifest = newManifest(target, "web-plimsoll", k.Initial, map[string]string{"app": "web-plimsoll"}, false)
	return k, k.chooseSettings(t.Context())
}

// mustOpen is like open, for a copy that lacks nothing it needs to start.
func (r releaseInShop) mustOpen(t *testing.T) *Copy {
	t.Helper()
	k, err := r.open(t)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func TestWhichNamesAcceptAHost(t *testing.T) {
	for _, c := range []struct {
		host, accepted string
		want           bool
	}{
		{"db", "db.shop.svc.cluster.local", true},
		{"db.shop.svc.cluster.local", "db", true},
		{"db-0.db.shop.svc", "db-0.db", true},
		{"db.production.svc.cluster.local", "db.production", true},
		{"db.production", "DB.production.svc.", true},
		{"db.production", "db", false},
		{"db.example.com", "db", false},
		{"db.example.com", "example.com", false},
		{"db.example.shop", "db.example", false},
		{"db.shop.svc.other.local", "db", false},
	} {
		named := releaseInShop{
			manifests: []string{webIn("", fromConfigMap),
				coreObject("ConfigMap", "", "web", "data: {DB_HOST: "+c.host+"}")},
		}.mustOpen(t).Shared()
		if len(named) != 1 || (allow.List{Hosts: []string{c.accepted}}).Accepts(named[0]) != c.want {
			t.Errorf("%+v: the settings name %+v", c, named)
		}
	}
}

func TestASecretThatCannotBeReadIsAcceptedByName(t *testing.T) {
	k := releaseInShop{manifests: []string{webIn("", fromSecret)}, forbidden: "secrets"}.mustOpen(t)
	if got := sharedNames(k); got != "secret/web" {
		t.Errorf("the test shares %q", got)
	}
}

// sharedNames returns the names that accept what the copy shares, with spaces between them.
func sharedNames(k *Copy) string { return strings.Join(allow.Names(k.Shared()), " ") }

func TestWhichHostsAreNew(t *testing.T) {
	const literal = "env: [{name: DB_HOST, value: db.production}]"
	patchTo := func(host string) string {
		return `{"spec": {"containers": [{"name": "app", "env": [{"name": "DB_HOST", "value": "` + host + `"}]}]}}`
	}
	// The value is db.production.svc.
	installedSecret := coreObject("Secret", "shop", "web", "data: {DB_HOST: ZGIucHJvZHVjdGlvbi5zdmM=}")
	for name, c := range map[string]struct {
		releaseInShop
		isNew bool
	}{
		"an argument": {releaseInShop{manifests: []string{webIn("", "args: [--db-host, db.production]")}}, true},
		"an alias": {releaseInShop{
			manifests: []string{webIn("paying", " | hostAliases: [{ip: 10.0.0.1, hostnames: [db]}]")}}, true},
		"a mounted Secret": {releaseInShop{manifests: []string{
			webIn("", "volumeMounts: [{name: v}] | volumes: [{name: v, secret: {secretName: web}}]"),
			coreObject("Secret", "", "web", "stringData: {host: db.production}")}}, true},
		"the deployed version has it in a Secret": {releaseInShop{
			manifests: []string{webIn("paying", literal)},
			installed: []string{webIn("shop", fromSecret), installedSecret}}, false},
		"only the ConfigMap has changed": {releaseInShop{
			manifests: []string{webIn("", fromConfigMap),
				coreObject("ConfigMap", "", "web", "data: {DB_HOST: db.production}")},
			installed: []string{webIn("shop", fromConfigMap),
				coreObject("ConfigMap", "shop", "web", "data: {DB_HOST: db}")}}, true},
		"the namespace's Secret names it": {releaseInShop{
			manifests: []string{webIn("paying", fromSecret),
				coreObject("Secret", "paying", "web", "stringData: {DB_HOST: db.paying}")},
			installed: []string{installedSecret}}, true},
		"the patch replaces it": {releaseInShop{
			manifests: []string{webIn("paying", literal)}, patch: patchTo("test.example.com")}, true},
	} {
		hosts := c.mustOpen(t).hosts.Named
		if len(hosts) != 1 || hosts[0].New != c.isNew {
			t.Errorf("%s: the hosts are %+v", name, hosts)
		}
	}
}

func TestValuesOfTheNamespacesSecretWin(t *testing.T) {
	installed := []string{coreObject("Secret", "shop", "web", "data: {PASSWORD: cmVhbA==, OLD: cmVhbA==}")} // real
	for _, c := range []struct {
		brought, forbidden string
		installed          []string
		// want is nil if the copy uses the namespace's Secret itself.
		want  map[string]string
		lacks string
	}{
		{brought: "PASSWORD: generated", installed: installed},
		{brought: "PASSWORD: '${PASSWORD}'", installed: installed},
		{brought: "PASSWORD: '', NEW: added", installed: installed,
			want: map[string]string{"PASSWORD": "real", "OLD": "real", "NEW": "added"}},
		{brought: "PASSWORD: first", want: map[string]string{"PASSWORD": "first"}},
		{brought: "PASSWORD: CHANGE_ME", want: map[string]string{"PASSWORD": "CHANGE_ME"},
			lacks: "a value for PASSWORD of Secret web"},
		{brought: "PASSWORD: generated", installed: installed, forbidden: "secrets", lacks: "you may not get Secrets"},
	} {
		k := releaseInShop{
			manifests: []string{webIn("", fromSecret), coreObject("Secret", "", "web", "stringData: {"+c.brought+"}")},
			installed: c.installed, forbidden: c.forbidden,
		}.mustOpen(t)
		var got map[string]string
		if k.Pod().Spec.Containers[0].EnvFrom[0].SecretRef.Name != "web" {
			got = deployed.DataOf(k.temporary[0])
		}
		lacks := strings.Join(k.lacks(t.Context()), "\n")
		if !maps.Equal(got, c.want) || !strings.Contains(lacks, c.lacks) || (lacks == "") != (c.lacks == "") {
			t.Errorf("%s: the copy gets %v, and lacks %q", c.brought, got, lacks)
		}
	}
}

func TestAConfigMapOfAnotherNamespaceIsNotTaken(t *testing.T) {
	k := releaseInShop{manifests: []string{webIn("", fromConfigMap),
		coreObject("ConfigMap", "shop", "web", "data: {FOR: shop}"),
		coreObject("ConfigMap", "paying", "web", "data: {FOR: paying}"),
	}}.mustOpen(t)
	if got := deployed.DataOf(k.temporary[0])["FOR"]; got != "shop" {
		t.Errorf("the copy gets the ConfigMap for %s", got)
	}
}

func TestWhatTheCopyCannotStartWithout(t *testing.T) {
	database := coreObject("Service", "", "db", "spec: {selector: {app: db}}")
	variable := func(value string) string {
		return "env: [{name: NS, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}, " +
			"{name: URL, value: 'postgres://app@" + value + "/x'}]"
	}
	for _, c := range []struct{ pod, other, want string }{
		{variable("db:5432"), database, "Service db, which URL of container app names"},
		{variable("db.shop"), database, "Service db,"},
		{variable("db.shop.svc.cluster.local:5432"), database, "Service db,"},
		{variable("db-0.db"), database, "Service db,"},
		{variable("db.$(NS).svc"), database, "Service db,"},
		{variable("$(DB_SERVICE_HOST)"), database, "Service db,"},
		{fromSecret, coreObject("Secret", "", "web", "stringData: {A: x}, sops: {}"), "encrypted with SOPS"},
		{fromSecret, "{kind: SealedSecret, metadata: {name: web}}", "SealedSecret"},
		{fromConfigMap, coreObject("ConfigMap", "paying", "web", ""), "only for namespace paying"},
		{"volumeMounts: [{name: v}] | volumes: [{name: v, azureFile: {secretName: share}}]", database, "Secret share"},
		{" | serviceAccount: old", database, "ServiceAccount old"},
		{" | resourceClaims: [{name: a, resourceClaimTemplateName: card}]",
			"{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: card}}",
			"ResourceClaimTemplate card"},
	} {
		_, err := releaseInShop{manifests: []string{webIn("", c.pod), c.other}}.open(t)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.pod, err, c.want)
		}
	}
}

func TestWhatTheCopyLacks(t *testing.T) {
	job := func(name, annotations string) string {
		return "{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + ", annotations: {" + annotations + "}}}"
	}
	policy := func(name, spec string) string {
		return "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: " + name +
			", namespace: shop}, spec: {" + spec + "}}"
	}
	k := releaseInShop{
		manifests: []string{
			webIn("", `env: [{name: NAME, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}] | `+
				"volumes: [{name: v, downwardAPI: {items: [{path: all, fieldRef: {fieldPath: metadata.labels}}]}}]"),
			job("schema", "helm.sh/hook: pre-upgrade"), job("sync", "argocd.argoproj.io/hook: PreSync"),
			job("plain", ""), job("smoke", "helm.sh/hook: test"), job("clean", "helm.sh/hook: pre-delete"),
			policy("out", "podSelector: {matchLabels: {app: web}}, egress: [{}]"),
			policy("db", "podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {}}]}]"),
			policy("unrelated", "podSelector: {matchLabels: {app: db}}"),
			policy("same", "ingress: [{ports: [{port: 80}]}]"), policy("changed", "egress: [{}]"),
		},
		installed: []string{
			policy("same", "policyTypes: [Ingress], ingress: [{ports: [{port: 80, protocol: TCP}]}]"),
			policy("changed", "policyTypes: [Egress]"),
		},
	}.mustOpen(t)
	want := []string{
		"the hook Job schema (pre-upgrade)", "the hook Job sync (PreSync)", "Job plain",
		"NetworkPolicy out", "NetworkPolicy db", "the changes to NetworkPolicy changed",
		"the label app=web, which NAME of container app reads", "the label app=web, which file all of volume v reads",
	}
	if got := k.lacks(t.Context()); !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("the copy lacks:\n%s", strings.Join(got, "\n"))
	}
}
