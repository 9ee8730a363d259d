package kube

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	workload "github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/copies"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The kubelet puts the options for a full heap after those of envFrom, if that has any. The next Pod runs without them.
func TestFullHeapsKeepOptionsFromElsewhere(t *testing.T) {
	tier.E2E(t)
	t.Parallel() // nothing is measured
	for name, c := range map[string]struct{ data, own string }{"set": {"_JAVA_OPTIONS: -Down=1", "-Down=1"}, "not set": {"A: b", ""}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, "deploy/web", "apiVersion: v1\nkind: Secret\nmetadata: {name: options}\nstringData: {"+c.data+"}\n"+
				strings.Replace(workloadOf("Deployment", ""), "name: app,", "name: app, envFrom: [{secretRef: {name: options}}],", 1))
			file := s.twoReplicas()
			file.Workload.Replicas = 1
			k, err := copies.OpenCopy(t.Context(), s.client(t), file, deployed.CopyName("web"), workload.Options{})
			if err != nil {
				t.Fatal(err)
			}
			takeOver(t, k.Kube)
			for _, full := range [][]string{{"app"}, nil} {
				if err := k.ChangeHeaps(runtimes.HeapChanges{Full: full}); err != nil {
					t.Fatal(err)
				}
				apply(t, k.Kube, 400, false)
				want := c.own
				if full != nil {
					want += " " + runtimes.HeapChanges{Full: full}.Options("app", runtimes.Program{}, 64*scenarios.MiB)
				}
				got := s.Kubectl(t, "get", "--raw", "/api/v1/namespaces/"+s.ns+"/pods/"+k.Instances()[0].Pod.Name+":8080/proxy/java-options")
				if strings.TrimSpace(got) != strings.TrimSpace(want) {
					t.Errorf("full heaps %v: %q, want %q", full, got, want)
				}
			}
		})
	}
}

// No sidecar reads the live Pod. Its program holds 40Mi in its heap, and about 10Mi beside the heap.
func TestTheHeapOfALivePodCountsOnce(t *testing.T) {
	tier.E2E(t)
	const program = `globalThis.kept = Array.from({length: 5000}, () => new Array(1024).fill(1));
		require('http').createServer((_, reply) => reply.end()).listen(8080)`
	image := shared.Start(t).LoadFolder(t, "stock-express", "test/oracle/pulls/services/express")
	s := newSite(t, "deploy/web", strings.NewReplacer(
		kube.VictimImage, image, "replicas: 2", "replicas: 1", "128Mi", "512Mi",
		"args: []", fmt.Sprintf("command: [node, --max-old-space-size=128, -e, %q]", program),
	).Replace(workloadOf("Deployment", ""))+withService)
	s.write(t, file{Trials: 1, Start: "ample", For: 5 * time.Second,
		Tuning: "limits: [memory], bounds: {memory: {min: 64Mi, max: 512Mi}}"})
	_, printed := s.asEditor(t).tune(t, s.swiftly(t)...) // an editor may run cat
	t.Logf("it printed:\n%s", printed)
	trials := s.report(t, printed).Trials
	if got := trials[0].Observation.Containers[0].InHeap / scenarios.MiB; got < 35 || got > 120 {
		t.Errorf("%dMi are in the heap", got)
	}
}
