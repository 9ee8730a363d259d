package operator

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/chart"
	"github.com/plimsoll/plimsoll/test/support/controlplane"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestChartKeepsTestsWithoutTheOperator(t *testing.T) {
	tier.Integration(t)
	chart.NeedHelm(t)
	w := &world{TB: t, admin: controlplane.Start(t).Kubeconfig(t, controlplane.AdminToken),
		kubectl: controlplane.Built(t, "kubernetes", "kubectl")}
	helm := func(line string) {
		t.Helper()
		args := append(strings.Fields(line), "--kubeconfig", w.admin, "-n", namespace)
		if out, err := exec.Command("helm", args...).CombinedOutput(); err != nil {
			t.Fatalf("helm %s: %v\n%s", line, err, out)
		}
	}
	const enabled = "upgrade --install plimsoll ../../deploy/chart --create-namespace --set namespaces={shop},operator.enabled="
	helm(enabled + "true")
	w.awaitKinds()
	w.run("create", "-f", "../../examples/operator/loadtest.yaml", "-f", "../../examples/operator/run.yaml")
	w.run("annotate", "crd", "--all", "helm.sh/resource-policy-") // as an earlier chart has installed them
	for _, line := range []string{enabled + "false", "uninstall plimsoll", enabled + "true"} {
		helm(line)
		deleted := w.run("get", "crd", "-o", "jsonpath={.items[*].metadata.deletionTimestamp}")
		if left := w.run("get", "loadtests,loadtestruns", "-o", "name"); deleted != "" || len(strings.Fields(left)) != 2 {
			t.Errorf("after helm %s: deleted at %q, left: %s", line, deleted, left)
		}
		if got := w.run("get", "deployments", "-o", "name"); (got != "") != strings.HasSuffix(line, "true") {
			t.Errorf("after helm %s, the Deployments are %q", line, got)
		}
	}
}
