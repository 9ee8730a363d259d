package release

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/render"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/test/chart"
)

// inFolderWithChart runs the test beside the chart "ledger", which lies in the folder "helm".
func inFolderWithChart(t *testing.T) {
	chart.NeedHelm(t)
	inFolderWith(t, map[string]string{
		"helm/Chart.yaml":           "apiVersion: v2\nname: ledger\nversion: 1.0.0\n",
		"helm/values.yaml":          "image: shop/ledger\ntag: 2\n",
		"helm/charts/pg/Chart.yaml": "apiVersion: v2\nname: pg\nversion: 1.0.0\n",
		"helm/charts/pg/templates/pg.yaml": strings.NewReplacer("web:1", "pg",
			"{name: web}", `{name: "{{ .Release.Name }}-pg", labels: {helm.sh/chart: pg-1.0.0}}`).Replace(web),
		"helm/templates/all.yaml": `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-api
  namespace: {{ .Values.namespace | default .Release.Namespace }}
spec:
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      containers:
        - name: app
          image: {{ .Values.image }}:{{ .Values.tag }}
          args:
            - db.{{ .Release.Namespace }}
            - minor {{ .Capabilities.KubeVersion.Minor }}
            - monitors {{ .Capabilities.APIVersions.Has "example.com/v1/Monitor" }}
          command: [serve, --mail-password, "{{ .Values.mail }}"]
          env: [{name: DB_PASSWORD, value: "{{ .Values.db }}"}]
---
apiVersion: v1
kind: Secret
metadata: {name: ledger}
stringData: {url: "amqp://app:{{ .Values.broker }}@{{ .Release.Name }}-mq"}
`,
	})
}

// clusterWith returns a cluster of version 1.33 whose namespaces list these workloads, and then fail with err.
func clusterWith(err error, running ...deployed.Installed) *Cluster {
	return &Cluster{
		Capabilities: func() (kubernetes.Capabilities, error) {
			return kubernetes.Capabilities{Version: "v1.33.4-eks-1", APIs: []string{"example.com/v1/Monitor"}}, nil
		},
		Workloads: func(context.Context, string) ([]deployed.Installed, error) { return running, err },
	}
}

func installed(object, chart, image string, releases ...string) deployed.Installed {
	return deployed.Installed{Object: object, Chart: chart, Images: map[string]string{"app": image}, Releases: releases}
}

func TestAChartGetsTheNameOfItsInstalledRelease(t *testing.T) {
	inFolderWithChart(t)
	type running = []deployed.Installed
	books := installed("deploy/books-api", "ledger", "shop/ledger:1", "books")
	other := installed("deploy/eu-api", "ledger", "shop/ledger:1", "eu")
	cart := installed("deploy/cart-api", "ledger", "shop/cart:1", "cart")
	database := installed("deploy/db-pg", "pg", "pg", "db")
	renamed := installed("deploy/books", "ledger", "shop/ledger:1", "books")
	renamed.ByHelm = true
	withValues := Config{SetFlags: render.SetFlags{Set: []string{"tag=3"}}}
	for name, c := range map[string]struct {
		config           Config
		object           string
		running          running
		unlisted         error
		want, refusal    string
		doubts, isAGuess bool
	}{
		"installed":         {running: running{books}, want: "books"},
		"only its subchart": {running: running{database}, want: "helm", isAGuess: true},
		"no label has the chart": {
			running: running{installed("deploy/books-api", "", "mirror/ledger:1", "books")}, want: "books"},
		"the label has an Application": {
			running: running{installed("deploy/books-api", "ledger", "shop/ledger:1", "shop-books")}, want: "books"},
		"this version renames it": {running: running{renamed}, want: "books", doubts: true},
		"two releases":            {running: running{books, other}, refusal: "--release: books, eu"},
		"two, and its name":       {running: running{books, other}, object: "deploy/eu-api", want: "eu"},
		"two, and --release":      {running: running{books, other}, config: Config{HelmRelease: "eu"}, want: "eu"},
		"a wrong --release": {
			running: running{books}, config: Config{HelmRelease: "bok"}, want: "bok", doubts: true},
		"the name of a guess": {running: running{books}, object: "deploy/helm-api", want: "helm", doubts: true},
		"a chart for all":     {running: running{cart, books}, config: withValues, want: "books"},
		"only other services": {running: running{cart}, config: withValues, refusal: "--release, also if it is new"},
		"deployed without Helm": {
			running: running{installed("deploy/ledger", "", "shop/ledger:1")},
			want:    "helm", doubts: true, isAGuess: true},
		"no right to list": {
			unlisted: apierrors.NewForbidden(schema.GroupResource{}, "", nil),
			want:     "helm", doubts: true, isAGuess: true},
	} {
		c.config.Manifests = []string{"helm"}
		request := Request{Object: c.object, Namespace: "shop", Cluster: clusterWith(c.unlisted, c.running...)}
		r, err := c.config.Read(t.Context(), request)
		if c.refusal != "" || err != nil {
			if c.refusal == "" || !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("%s: got the error %v, want %q", name, err, c.refusal)
			}
			continue
		}
		if r.Object != "deploy/"+c.want+"-api" || !strings.Contains(r.Chart.Description(), "release "+c.want+",") ||
			(r.Chart.Doubt != "") != c.doubts || r.Chart.NameIsGuess != c.isAGuess {
			t.Errorf("%s: got %s and %+v", name, r.Object, r.Chart)
		}
	}
}

func TestAClusterThatFailsIsNoBadInput(t *testing.T) {
	inFolderWithChart(t)
	request := Request{Namespace: "shop", Cluster: clusterWith(errors.New("no answer"))}
	_, err := Config{Manifests: []string{"helm"}}.Read(t.Context(), request)
	if err == nil || fault.KindOf(err) == fault.Input {
		t.Errorf("got %v", err)
	}
}

func TestAChartSeesTheClusterAndTheNamespaceOfTheTest(t *testing.T) {
	inFolderWithChart(t)
	for _, c := range []struct {
		path, ownNamespace string
		follows            bool
		want               string
	}{{"helm", "", true, "shop"}, {".", "", true, "shop"}, {"helm", "eu", true, "eu"}, {"helm", "eu", false, "shop"}} {
		config := Config{Manifests: []string{c.path}}
		if c.ownNamespace != "" {
			config.SetFlags.Set = []string{"namespace=" + c.ownNamespace}
		}
		request := Request{Namespace: "shop", FollowsManifests: c.follows, Cluster: clusterWith(nil)}
		r, err := config.Read(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		template, _ := kubernetes.PodTemplate(*r.Workload)
		got := strings.Join(template.Spec.Containers[0].Args, ", ")
		if got != "db."+c.want+", minor 33, monitors true" || r.Namespace != cmp.Or(c.ownNamespace, "shop") {
			t.Errorf("%+v: the workload in %s has the arguments %s", c, r.Namespace, got)
		}
	}
}

func TestSecretValuesOfSetAreNeitherPrintedNorStored(t *testing.T) {
	inFolderWithChart(t)
	config := Config{Manifests: []string{"helm"}, SetFlags: render.SetFlags{
		Set:       []string{"db=hunter2,broker=hunter3", "api.token=hunter4,mail=hunter5,note=a b"},
		SetString: []string{"tag=007"},
	}}
	r, err := config.Read(t.Context(), Request{Namespace: "shop"})
	if err != nil {
		t.Fatal(err)
	}
	if got := imageOf(t, r); got != "shop/ledger:007" {
		t.Errorf("the image is %s", got)
	}
	const want = ` helm --set db="${SET_DB:?}" --set broker="${SET_BROKER:?}" --set api.token="${SET_API_TOKEN:?}"` +
		` --set mail="${SET_MAIL:?}" --set 'note=a b' --set-string tag=007`
	if got := config.WithChart(r.Chart).Arguments(); got != want {
		t.Errorf("a printed command has\n%s\nwant\n%s", got, want)
	}
	if stored, _ := json.Marshal(r.Chart); strings.Contains(string(stored), "hunter") {
		t.Errorf("the result has %s", stored)
	}
}

func TestOnlyAChartWithValuesIsWarnedThatTheyStay(t *testing.T) {
	for resources, want := range map[string]bool{`{}`: false, `{"requests": {"cpu": "1"}}`: true} {
		var workload unstructured.Unstructured
		err := workload.UnmarshalJSON([]byte(`{"apiVersion": "apps/v1", "kind": "Deployment",
			"spec": {"template": {"spec": {"containers": [{"name": "app", "resources": ` + resources + `}]}}}}`))
		got := Chart{Doubt: "you may not list workloads"}.warning(workload)
		if err != nil || !strings.Contains(got, "--release") || strings.Contains(got, "lowers no value") != want {
			t.Errorf("with %s: %q, %v", resources, got, err)
		}
	}
}
