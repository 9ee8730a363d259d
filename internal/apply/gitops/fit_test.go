package gitops

import (
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/sizing/envelope"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

const upToThree = `
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: 3}`

// What apply refuses in a cluster, it refuses in a checkout; the same word allows it.
func TestCheckoutSharesTheRefusalsOfACluster(t *testing.T) {
	needs := func(pods int) func(*reports.Run) {
		return func(r *reports.Run) {
			r.Result.Result.Replicas, r.Envelope = pods, &envelope.Envelope{ScaledBy: "HPA web"}
		}
	}
	for name, x := range map[string]struct {
		file       string
		report     func(*reports.Run)
		word, says string
	}{
		"the HPA allows too few Pods": {webManifest + upToThree, needs(7), "autoscalers", "the peak needs 7 of these Pods, and HPA web allows 3"},
		"the HPA allows enough":       {webManifest + upToThree, needs(3), "", ""},
		"no HPA keeps the Pods":       {webManifest, needs(7), "autoscalers", "the peak needs 7"},
		"the trial with autoscalers failed": {webManifest, func(r *reports.Run) {
			r.Compat = &reports.Compat{Coexistence: &autoscaling.Coexistence{Judgement: trial.Fail}}
		}, "autoscalers", "autoscalers"},
		"an autoscaler that must change is missing": {webManifest, func(r *reports.Run) {
			r.Result.Result.Autoscalers = []trial.AutoscalerChange{{Kind: "HorizontalPodAutoscaler", Name: "web"}}
		}, "autoscalers", "HorizontalPodAutoscaler web must change"},
		"an old result": {webManifest, func(r *reports.Run) { r.Started = r.Started.AddDate(0, 0, -31) }, "age", "31 days ago"},
		"another tag": {webManifest, func(r *reports.Run) {
			r.Origin.Images = map[string]string{"app": "web:2"}
		}, "image", "tested with web:2"},
		"resized since":              {strings.ReplaceAll(webManifest, "1000Mi", "2Gi"), nil, "resources", "was 1000Mi when the search began"},
		"too large a heap":           {webManifest + "\n        args: [-Xmx1g]", nil, "heap", "-Xmx of container app"},
		"Flux fills in the replicas": {strings.Replace(webManifest, "spec:\n", "spec:\n  replicas: ${REPLICAS}\n", 1), nil, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := cloneOf(t)
			c.write("web.yaml", x.file)
			if x.report == nil {
				x.report = func(*reports.Run) {}
			}
			report := []string{reportOf(t, "web", 96, x.report)}
			if x.word != "" {
				err := Apply(t.Context(), c.Config, report)
				if err == nil || !strings.Contains(err.Error(), x.says) || !strings.HasSuffix(fault.Message(err), "--allow "+x.word) {
					t.Fatalf("%v, want it to say %q and to need --allow %s", err, x.says, x.word)
				}
				if strings.Contains(c.git("diff"), "96Mi") {
					t.Error("it was refused, and the file has changed")
				}
			}
			c.Allow = []string{x.word}
			if must(t, Apply(t.Context(), c.Config, report)); !strings.Contains(c.git("diff"), "96Mi") {
				t.Errorf("the file has not changed:\n%s", &c.said)
			}
		})
	}
}

func TestACheckoutIsToldOfThePodsOwnValues(t *testing.T) {
	c := cloneOf(t)
	const own = "resources: {requests: {memory: 1000Mi}}\n      containers:"
	c.write("web.yaml", strings.Replace(webManifest, "containers:", own, 1))
	must(t, Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96, func(*reports.Run) {})}))
	said := strings.Join(strings.Fields(c.said.String()), " ")
	if !strings.Contains(said, "Pod memory request 1000Mi → the sum of its containers") {
		t.Error(said)
	}
}

func TestAHeapIsFoundWhereverTheCheckoutSetsIt(t *testing.T) {
	const (
		heap      = "-Xms1500m -Xmx1500m"
		configMap = "{apiVersion: v1, kind: ConfigMap, metadata: {name: jvm}, " +
			"data: {JAVA_OPTS: " + heap + ", MB: '1500'}}"
		fromKey = "env: [{name: %s, valueFrom: {%sKeyRef: {name: jvm, key: %s}}}]"
	)
	for fields, says := range map[string]string{
		"env: [{name: JAVA_OPTS, value: " + heap + "}]":                                     "-Xms",
		"env: [{name: CATALINA_OPTS, value: " + heap + "}]":                                 "-Xms",
		"env: [{name: ES_JAVA_OPTS, value: " + heap + "}]":                                  "-Xms",
		"env: [{name: DOTNET_GCHeapHardLimit, value: '0x40000000'}]":                        "GCHeapHardLimit",
		"envFrom: [{configMapRef: {name: jvm}}]":                                            "-Xms",
		"envFrom: [{configMapRef: {name: jvm}}]; command: [/opt/java/start.sh]":             "-Xms",
		"envFrom: [{configMapRef: {name: jvm}}]; command: [sh, -c, java $JAVA_OPTS -jar a]": "-Xms",
		fmt.Sprintf(fromKey, "JVM_OPTS", "configMap", "JAVA_OPTS"):                          "-Xms",
		fmt.Sprintf(fromKey, "MB", "configMap", "MB") + "; command: [java, -Xmx$(MB)m]":     "-Xmx",
		fmt.Sprintf(fromKey, "JAVA_OPTS", "secret", "options"):                              "can't be read",
	} {
		c := cloneOf(t)
		c.write("jvm.yaml", configMap)
		c.write("web.yaml", webManifest+strings.ReplaceAll("; "+fields, "; ", "\n        "))
		c.Allow = []string{"cluster"}
		inStaging := func(r *reports.Run) { r.Origin.Server = "https://staging" }
		err := Apply(t.Context(), c.Config, []string{reportOf(t, "web", 96, inStaging)})
		if err == nil || !strings.Contains(err.Error(), says) || !strings.HasSuffix(fault.Message(err), ",heap") {
			t.Errorf("%s: want a refusal with %q: %v", fields, says, err)
		}
	}
}
