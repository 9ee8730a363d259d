package engine

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The JVM is of another user than the sidecar. Its image has the options of a collected heap, which "check" would not add.
func TestJVMOfAnImageIsRead(t *testing.T) {
	tier.E2E(t)
	l, files := newLaptop(t), filepath.Join(t.TempDir(), "files.tar")
	pack := exec.Command("sh", "-c", `test/oracle/services/tomcat/install.sh && test/oracle/pods/image.sh tomcat-g1-17 "$0"`, files)
	pack.Dir = "../.."
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	tar, err := os.Open(files)
	l.must(err)
	defer tar.Close()
	options := runtimes.HeapChanges{Collected: []string{"app"}}.Options("app", runtimes.Program{}, 0)
	if os.Getenv("ENGINE") != "podman" { // it would keep the quotes
		options = `"` + options + `"`
	}
	progress, err := l.api.ImageImport(l.Context(), client.ImageImportSource{Source: tar, SourceName: "-"}, "localhost/examples", client.ImageImportOptions{Changes: []string{
		`CMD ["./start.sh"]`, "WORKDIR /test/oracle/services/tomcat-g1-17", "USER 1000:1000", "ENV PORT=8080", "ENV ADDRESS=0.0.0.0", "ENV PATH=/usr/bin", "ENV _JAVA_OPTIONS=" + options}})
	l.must(err)
	_, err = io.Copy(io.Discard, progress)
	l.must(errors.Join(err, progress.Close()))
	l.write("scenarios.yaml", `
version: 1
workload: {kind: docker, image: localhost/examples, port: 8080, startup: 3m, readiness: {http: /examples/index.html},
  containers: [{name: app, resources: {limits: {memory: 600Mi}}}]}
traffic: {timeout: 20s, hits: [{name: page, path: /examples/index.html}]}
scenarios: [{name: soak, kind: soak, rate: 5/s, warmup: 2s, for: 25s}]
slos: [errors < 50%]`)
	out, _ := l.command("check").CombinedOutput() // a busy machine changes the verdict, but not what is read
	live := false
	for _, tried := range l.report().Trials {
		o := tried.Observation
		if len(o.Programs) != 1 || o.Programs[0].Heap == nil || o.Programs[0].Heap.Share != 0.75 {
			t.Errorf("programs %+v", o.Programs)
		}
		for _, s := range o.Seconds {
			live = live || s.Containers[0].LiveData != nil
		}
	}
	if !live {
		t.Errorf("no live data\n%s", out)
	}
}
