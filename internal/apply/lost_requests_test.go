package apply

import (
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/manifest"
	"github.com/plimsoll/plimsoll/internal/kubernetes/snapshot"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const rolledOut = `apiVersion: apps/v1
kind: %s
metadata: {name: web}
spec: {%s template: {spec: {containers: [{name: app, %s}]}}}`

func TestWhichRolloutsLoseRequests(t *testing.T) {
	const (
		port  = "ports: [{containerPort: 8080}], "
		probe = "readinessProbe: {tcpSocket: {port: 8080}}, "
		hook  = "lifecycle: {preStop: {sleep: {seconds: 10}}}"
		safe  = port + probe + hook
		surge = "strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}"
	)
	for name, c := range map[string]struct {
		kind, spec, container string
		unchanged             bool
		// line is what the warning has to print; empty: there is no warning.
		line string
	}{
		"safe":              {"Deployment", "", safe, false, ""},
		"no hook":           {"Deployment", "", port + probe, false, hook},
		"no probe":          {"Deployment", "", port + hook, false, "readinessProbe: {tcpSocket: {port: 8080}}"},
		"Recreate":          {"Deployment", "replicas: 3, strategy: {type: Recreate},", safe, false, surge},
		"no surge, one Pod": {"Deployment", "strategy: {rollingUpdate: {maxSurge: 0}},", safe, false, surge},
		"no surge, four Pods": {"Deployment", "replicas: 4, strategy: {rollingUpdate: {maxSurge: 0}},", safe, false,
			""},
		"a lone StatefulSet":     {"StatefulSet", "", safe, false, "replicas: 2"},
		"three of a StatefulSet": {"StatefulSet", "replicas: 3,", safe, false, ""},
		"a StatefulSet with Recreate": {"StatefulSet", "replicas: 3, updateStrategy: {type: Recreate},", safe, false,
			"stops all Pods"},
		"a StatefulSet that updates all at once": {"StatefulSet",
			"replicas: 3, updateStrategy: {rollingUpdate: {maxUnavailable: 3}},", safe, false, "stops all Pods"},
		"a DaemonSet": {"DaemonSet", "", safe, false, ""},
		"a DaemonSet that updates all at once": {"DaemonSet",
			"updateStrategy: {rollingUpdate: {maxUnavailable: 100%}},", safe, false, "stops all Pods"},
		"a worker with Recreate": {"Deployment", "replicas: 3, strategy: {type: Recreate},", "", false,
			"stops all Pods"},
		"a worker":   {"Deployment", "", "ports: [{name: metrics, containerPort: 9090}]", false, ""},
		"no Pods":    {"Deployment", "replicas: 0,", port, false, ""},
		"no rollout": {"Deployment", "", port, true, ""},
	} {
		set, err := manifest.Parse(name, fmt.Appendf(nil, rolledOut, c.kind, c.spec, c.container))
		if err != nil {
			t.Fatal(err)
		}
		objects, _, err := snapshot.Checked(set)
		if err != nil {
			t.Fatal(err)
		}
		all, err := snapshot.FromObjects(objects)
		if err != nil {
			t.Fatal(err)
		}
		r := Result{Report: reports.Run{Result: &trial.Step{Result: &trial.Result{}}}}
		r.Settings = trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 80}}}
		r.Report.Goal.Limits = []trial.Searched{{Limit: trial.Limit{Container: "app", Resource: trial.CPU}}}
		now := trial.Settings{{Container: "app"}}
		if c.unchanged {
			now = r.Settings
		}
		var f Fit
		f.checkRollout(r, all[0].Workload, now)
		for _, text := range []string{f.Text(), strings.Join(f.Warnings(), "")} { // the terminal, and a pull request
			if (text == "") != (c.line == "") || !strings.Contains(text, c.line) {
				t.Errorf("%s: want %q in:%s", name, c.line, text)
			}
		}
	}
}
