package kube

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// underTool is a scenario file for the demo service. It takes a namespace, a command, and the command's image.
const underTool = `
workload: {kind: kubernetes, object: deploy/web, namespace: %s, port: 8080, containers: [{name: app}]}
traffic: {command: %s, image: %s}
scenarios:
  - {name: short, kind: soak, rate: 30/s, warmup: 3s, for: 13s}
  - {name: soak, kind: soak, rate: 30/s, warmup: 10s, for: auto}
slos: [p95 < 250ms, errors < 0.1%%]
tuning: {qos: keep, probe: short, confirm: soak}`

// The scripts are those of examples/loadtests, and the commands those of docs/load.md.
func TestLongTuneUnderALoadTool(t *testing.T) {
	whole(t)
	top, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasPrefix(top, "/tmp/") {
		t.Skip("the images hold files of the checkout, and the load Pod's volume hides /tmp: clone it elsewhere")
	}
	scripts, k6 := filepath.Join(top, "examples/loadtests"), filepath.Join(top, ".cache/k6/bin/k6")
	for _, tool := range []struct{ name, program, arguments string }{
		{"k6", k6, `run, --quiet, --no-usage-report, --out, "csv=${HITS}", "SCRIPTS/k6.js"`},
		{"locust", "/usr/bin/locust", `--headless, -f, "SCRIPTS/locustfile.py,${LOCUST}", --host, "${URL}", ` +
			`-u, "${RATE}", -r, "${RATE}", -t, "${DURATION}"`},
	} {
		t.Run(tool.name, func(t *testing.T) {
			if _, err := os.Stat(tool.program); err != nil {
				t.Skipf("%v: make loadtest-tools", err)
			}
			s := newUnreadySite(t, "deploy/web", demoOf("Deployment")+withService).asEditor(t)
			s.Demo(t)
			s.loadPlimsoll(t)
			image := s.loadToolImage(t, top, tool.name)
			s.awaitReady(t)
			command := fmt.Sprintf("[%q, %s]", tool.program, strings.ReplaceAll(tool.arguments, "SCRIPTS", scripts))
			s.writeAll(t, map[string]string{"own.yaml": fmt.Sprintf(underTool, s.ns, command, image)})
			code, printed := s.run(t, "tune", s.object, "-f", "own.yaml", "--yes",
				"--image", kube.PlimsollImage, "--load-from", "job", "--metrics", "sidecar")
			t.Log(printed)
			if r := s.report(t, printed); code != 0 || !r.Result.Verified {
				t.Errorf("exit code %d, want 0 and confirmed values: %s", code, brief(r))
			}
		})
	}
}

// loadToolImage makes an image that has the files of testdata/NAME/image.txt, at their paths on this machine.
func (s site) loadToolImage(t *testing.T, top, name string) (image string) {
	t.Helper()
	tar := filepath.Join(t.TempDir(), "files.tar")
	pack := exec.CommandContext(t.Context(), "test/oracle/pods/image.sh", name, tar, "test/e2e/kube/testdata/"+name)
	pack.Dir = top
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("the image of %s: %v\n%s", name, err, out)
	}
	image = "localhost/" + name + ":1"
	s.LoadFiles(t, image, tar, "1000:1000", "/usr/bin/env")
	return image
}
