package kube

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/test/features"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// featureTest takes the workload and the mode.
const featureTest = `{apiVersion: plimsoll.dev/v1alpha1, kind: LoadTest, metadata: {name: web},
  spec: {workload: %s, mode: %s, configMap: scenarios, allow: [broker, stateful]}}`

// codeOfPhase is the exit code that the same run would have in a terminal.
var codeOfPhase = map[string]int{"Passed": 0, "Failed": 1, "Refused": 2, "NotMeasured": 3}

// installPermissiveOperator installs one that allows all that the features need.
func installPermissiveOperator(t *testing.T) {
	t.Helper()
	c := shared.Start(t)
	c.Plimsoll(t, built.Program(t, "cmd/plimsoll"))
	text, err := os.ReadFile("../../../deploy/operator.yaml")
	must(t, err)
	t.Cleanup(func() { c.Kubectl(t, "delete", "--ignore-not-found", "-f", "../../../deploy/operator.yaml") })
	c.Apply(t, "plimsoll", strings.NewReplacer(
		"ghcr.io/plimsoll/plimsoll:v0.1.0", kube.PlimsollImage,
		"--max-runs=3", "--allow=files,environment,addresses,commands,patches,broker,stateful",
	).Replace(string(text)))
	c.Kubectl(t, "-n", "plimsoll", "rollout", "status", "deploy/plimsoll-operator", "--timeout=3m")
}

// prepareForOperator gives the namespace what docs/operator.md asks for.
func (s site) prepareForOperator(t *testing.T, files map[string]string) {
	t.Helper()
	configMap := []string{"configmap", "scenarios"}
	for name := range files {
		configMap = append(configMap, "--from-file="+filepath.Join(s.dir, name))
	}
	for _, object := range [][]string{
		configMap,
		{"serviceaccount", "plimsoll-run"},
		{"rolebinding", "plimsoll-run", "--clusterrole=plimsoll-run", "--serviceaccount=" + s.ns + ":plimsoll-run"},
		{"secret", "generic", "plimsoll-env", "--from-literal=" + features.SecretName + "=" + features.SecretValue},
	} {
		s.Kubectl(t, append([]string{"-n", s.ns, "create"}, object...)...)
	}
}

func (s site) tryInOperator(t *testing.T, f features.Feature) features.Outcome {
	t.Helper()
	create := exec.CommandContext(t.Context(), "sh", "-c", `kubectl -n "$0" create -f -`, s.ns)
	create.Env, create.Stdin = s.Environment(), strings.NewReader(fmt.Sprintf(featureTest, s.object, f.Subcommand()))
	if printed, err := create.CombinedOutput(); err != nil { // the API server refuses it
		return features.Outcome{Code: codeOfPhase["Refused"], Printed: string(printed), Created: s.created(t)}
	}
	const oneRun = "../../../examples/operator/run.yaml"
	run := strings.TrimSpace(s.Kubectl(t, "-n", s.ns, "create", "-f", oneRun, "-o", "name"))
	s.Kubectl(t, "-n", s.ns, "wait", run, "--for=condition=Finished", "--timeout=20m")
	status := s.Kubectl(t, "-n", s.ns, "get", run, "-o", "jsonpath={.status.phase} {.status.message}")
	phase, _, _ := strings.Cut(status, " ")
	o := features.Outcome{Code: codeOfPhase[phase], Printed: status, Created: s.created(t)}
	if phase != "Refused" {
		_, printed := s.run(t, "report", "-n", s.ns, "run/"+filepath.Base(run), "-o", "json=report.json")
		o.Printed += "\n" + printed
		o.Report, _ = reportdir.ReadReport(filepath.Join(s.dir, "report.json")) // a run that broke has none
	}
	return o
}

func TestFeaturesOfTheOperator(t *testing.T) {
	tier.E2E(t)
	installPermissiveOperator(t)
	features.Try(t, features.Operator, func(t *testing.T, f features.Feature) features.Outcome {
		s, files := newPickySite(t, f, features.Operator)
		s.prepareForOperator(t, files)
		return s.tryInOperator(t, f)
	})
}
