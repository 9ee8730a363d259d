package pulls

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/machine"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// sameTraffic is a scenario file for one path. Its soak has the length that a check chooses for a healthy service.
const sameTraffic = `version: 1
workload: {kind: kubernetes, object: deploy/stock, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: page, path: %q}]}
scenarios:
  - {name: soak, kind: soak, rate: 50/s, warmup: 20s, for: 2m}
slos: [p99 < 500ms, errors < 2%%]
`

// TestSameVersions compares five services with themselves, four times each. /healthz answers within 2 ms, where a
// small delay is a large ratio.
func TestSameVersions(t *testing.T) {
	tier.Proof(t, "make same-versions")
	var same []pullRequest
	for _, name := range []string{"nodejs", "go", "java", "fastify", "python"} {
		same = append(same, pullRequest{name: name + "-same"})
	}
	run := proof{ctx: t.Context(), program: built.Program(t, "cmd/plimsoll"), cluster: shared.Start(t)}
	run.ownImage = run.cluster.PlimsollByContent(t, run.program)
	run.images = loadImages(t, run.cluster, same)
	for i, path := range []string{"/healthz", "/products/7", "/healthz", "/products?page=1"} {
		for _, p := range same {
			t.Run(fmt.Sprintf("%s-%d", p.name, i+1), func(t *testing.T) {
				t.Parallel()
				run.compareWithItself(t, p, path)
			})
		}
	}
}

// compareWithItself checks the service of p beside a checkout of the same version, and fails for any clear change.
func (run proof) compareWithItself(t *testing.T, p pullRequest, path string) {
	namespace := run.cluster.NamespaceOf(t, developer)
	run.populate(t, p, namespace)
	s := p.service(t)
	v, _ := p.versions(t)
	dir := t.TempDir()
	for _, checkout := range []string{"main", "branch"} {
		writeFile(t, filepath.Join(dir, checkout, "k8s/stock.yaml"), s.manifests(t, v, run.images[s.imageKey(v)]))
		writeFile(t, filepath.Join(dir, checkout, "stock.plimsoll.yaml"), fmt.Sprintf(sameTraffic, path))
	}
	check := exec.CommandContext(run.ctx, run.program, "check", "k8s", "--before", "../main", "--yes",
		"--allow", p.allowed(t), "--image", run.ownImage,
		"--kubeconfig", kube.KubeconfigAs(t, run.cluster.Kubeconfig, developer, namespace))
	check.Dir = filepath.Join(dir, "branch")
	endOfLoad := machine.WatchLoad()
	printed, err := check.CombinedOutput()
	_, mostLoad := endOfLoad()
	if err != nil {
		t.Fatalf("%v\n%s", err, printed)
	}
	report, err := reportdir.ReadReport(filepath.Join(check.Dir, "plimsoll-report", "latest"))
	must(t, err)
	if len(report.Check.Differences) == 0 || !report.Check.Change.SideBySide {
		t.Fatalf("the versions were not compared side by side:\n%s", printed)
	}
	for _, d := range report.Check.Differences {
		t.Logf("%s, at a load average of up to %.1f: %s", path, mostLoad, d)
		if d.Worse || d.Better {
			t.Errorf("a clear change: %s", d)
		}
	}
}
