package operator

import (
	"encoding/json"
	"os"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestNextRun(t *testing.T) {
	after := time.Date(2026, 3, 28, 12, 0, 0, 0, time.UTC) // Berlin begins summer time that night
	for _, c := range []struct{ schedule, zone, want string }{
		{"0 4 * * *", "", "2026-03-29T04:00:00Z"},
		{"0 4 * * *", "Europe/Berlin", "2026-03-29T02:00:00Z"},
		{"@daily", "Europe/Berlin", "2026-03-28T23:00:00Z"},
		{"0 4 * * *", "Berlin", "spec.timeZone"},
		{"TZ=UTC", "", "the zone in spec.timeZone"},
		{"@every 1s", "", "spec.schedule"},
		{"0 4 * *", "", "expected exactly 5 fields"},
		{"0 0 30 2 *", "", "never comes"},
	} {
		next, err := nextRun(api.TestSpec{Schedule: c.schedule, TimeZone: c.zone}, after)
		got := next.UTC().Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%q in %q: %s, want %s", c.schedule, c.zone, got, c.want)
		}
	}
}

func TestResultOf(t *testing.T) {
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	const proposing = `{"phase":"Passed","proposing":"2026-01-01T00:00:00Z"}`
	for _, c := range []struct {
		told   string
		failed bool
		after  time.Duration
		want   api.Phase
		says   string
	}{
		{"", false, time.Minute, api.Running, ""},
		{"", false, time.Hour, api.NotMeasured, "did not start"},
		{`{"phase":"Running","message":"trial 9"}`, false, time.Hour, api.Running, "trial 9"},
		{`{"phase":"Queued"}`, false, 0, api.Running, ""},
		{`{"phase":"Running"}`, true, 0, api.NotMeasured, "backoff limit"},
		{`{"phase":"Failed","message":"p99"}`, true, 0, api.Failed, "p99"},
		{proposing, false, time.Minute, api.Running, "opens the pull request"},
		{proposing, false, time.Hour, api.Passed, "not opened: the container"},
		{proposing, true, 0, api.Passed, "not opened: its Job has ended"},
	} {
		job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{api.ToldAnnotation: c.told}}}
		if c.failed {
			job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobFailed, Status: corev1.ConditionTrue, Message: "backoff limit"}}
		}
		got := resultOf(job, api.RunStatus{Started: metav1.NewTime(began)}, began.Add(c.after))
		if got.Phase != c.want || !strings.Contains(got.Message+got.PullRequest, c.says) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestUsersImageGetsNoToken(t *testing.T) {
	order := api.Order{Image: "plimsoll", PodTemplate: []byte(`{"spec":{"serviceAccountName":"other","tolerations":[{"key":"a"}]}}`),
		Test: api.TestSpec{PullRequest: api.PullRequest{Image: "theirs", Path: "$(GITHUB_TOKEN)"}}}
	pod, err := podOf(order, nil)
	if spec := pod.Spec; err != nil || spec.ServiceAccountName != api.Account || *spec.AutomountServiceAccountToken || len(spec.Tolerations) != 1 {
		t.Fatalf("%v: %+v", err, spec)
	}
	var withToken []string
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == "token" }) {
			withToken = append(withToken, c.Name+" "+c.Image)
		}
		var got api.Order
		if c.Name != "program" && (strings.Contains(c.Args[2], "$") || json.Unmarshal([]byte(c.Args[2]), &got) != nil || !reflect.DeepEqual(got, order)) {
			t.Errorf("%s gets %s", c.Name, c.Args[2])
		}
	}
	if want := []string{"session plimsoll", "plimsoll plimsoll"}; !slices.Equal(withToken, want) {
		t.Errorf("%q have the token, want %q", withToken, want)
	}
}

type property struct {
	Properties map[string]property
	Items      *property
}

type installed struct {
	Metadata metav1.ObjectMeta
	Kind     string
	Rules    []rbacv1.PolicyRule
	Spec     struct {
		Versions []struct {
			Schema struct{ OpenAPIV3Schema property }
		}
	}
}

func manifest(t *testing.T, kind, name string) (o installed) {
	text, err := os.ReadFile("../../deploy/operator.yaml")
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		if o = (installed{}); yaml.Unmarshal([]byte(document), &o) == nil && o.Kind == kind && o.Metadata.Name == name {
			return o
		}
	}
	t.Fatalf("no %s %s: %v", kind, name, err)
	return o
}

// The API server drops a field that the schema lacks.
func TestSchemaHasTheFieldsOfTheKinds(t *testing.T) {
	var compare func(path string, kind reflect.Type, schema property) (fields int)
	compare = func(path string, kind reflect.Type, schema property) (fields int) {
		if kind.Kind() == reflect.Slice {
			kind, schema = kind.Elem(), *schema.Items
		}
		if kind.Kind() != reflect.Struct || kind == reflect.TypeFor[metav1.Time]() {
			return 0
		}
		for _, f := range reflect.VisibleFields(kind) {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
				if below, found := schema.Properties[name]; !found {
					t.Errorf("the schema lacks %s.%s", path, name)
				} else if n := compare(path+"."+name, f.Type, below); n != len(below.Properties) && below.Items == nil {
					t.Errorf("%s.%s has %d fields, and %d in the schema", path, name, n, len(below.Properties))
				}
				fields++
			}
		}
		return fields
	}
	for name, kind := range map[string]reflect.Type{
		"loadtests": reflect.TypeOf(struct {
			A api.TestSpec   `json:"spec"`
			B api.TestStatus `json:"status"`
		}{}),
		"loadtestruns": reflect.TypeOf(struct {
			A api.RunSpec   `json:"spec"`
			B api.RunStatus `json:"status"`
		}{}),
	} {
		compare(name, kind, manifest(t, "CustomResourceDefinition", name+".plimsoll.dev").Spec.Versions[0].Schema.OpenAPIV3Schema)
	}
}

func TestRoleHasNoSecretsAndChangesNoWorkload(t *testing.T) {
	for _, rule := range manifest(t, "ClusterRole", "plimsoll-operator").Rules {
		writes := slices.ContainsFunc(rule.Verbs, func(v string) bool { return v != "get" && v != "list" && v != "watch" })
		for _, resource := range rule.Resources {
			if resource == "secrets" || resource == "*" || writes && resource != "jobs" && resource != "events" && !strings.HasPrefix(resource, "loadtest") {
				t.Errorf("%s: %v", resource, rule.Verbs)
			}
		}
	}
}

const alertTest = `rule_files: [alerts.yaml]
tests:
- interval: 1m
  input_series:
  - {series: 'plimsoll_loadtest_passed{loadtest_namespace="shop",loadtest="web",workload="deploy/web"}', values: 1 1 0 0}
  alert_rule_test:
  - {eval_time: 1m, alertname: LimitsNoLongerHold}
  - eval_time: 3m
    alertname: LimitsNoLongerHold
    exp_alerts:
    - exp_labels: {severity: warning, loadtest_namespace: shop, loadtest: web, workload: deploy/web}
      exp_annotations: {summary: deploy/web in shop failed its load test, description: kubectl -n shop describe loadtest web}
`

func TestExampleAlertFires(t *testing.T) {
	tier.Integration(t)
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is missing")
	}
	rules, err := os.ReadFile("../../examples/operator/alerts.yaml")
	if t.Chdir(t.TempDir()); err != nil || os.WriteFile("alerts.yaml", rules, 0o600) != nil || os.WriteFile("test.yaml", []byte(alertTest), 0o600) != nil {
		t.Fatal("the files were not written:", err)
	}
	if out, err := exec.Command("promtool", "test", "rules", "test.yaml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
