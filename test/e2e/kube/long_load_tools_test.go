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
	scripts, k6 := filepath.Join(top, "examples/loadtests"), filepath.Join(top, ".cache/k6/bin/k6")
	for _, tool := range []struct {
		name, command string
		// files begin with the program.
		files []string
	}{
		{"k6", fmt.Sprintf(`[%q, run, --quiet, --no-usage-report, --out, "csv=${HITS}", "%s/k6.js"]`, k6, scripts),
			[]string{k6}},
		{"locust", fmt.Sprintf(`[locust, --headless, -f, "%s/locustfile.py,${LOCUST}", --host, "${URL}",
			-u, "${RATE}", -r, "${RATE}", -t, "${DURATION}"]`, scripts),
			[]string{"/usr/bin/locust", "/usr/bin/python3", "/usr/lib/python3.*", "/usr/lib/python3/dist-packages"}},
	} {
		t.Run(tool.name, func(t *testing.T) {
			if _, err := os.Stat(tool.files[0]); err != nil {
				t.Skipf("%v: make loadtest-tools", err)
			}
			s := newUnreadySite(t, "deploy/web", demoOf("Deployment")+withService).asEditor(t)
			s.Demo(t)
			s.loadPlimsoll(t)
			image := s.loadToolImage(t, top, tool.name, append(tool.files, scripts))
			s.awaitReady(t)
			command := strings.Join(strings.Fields(tool.command), " ")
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

// loadToolImage makes an image that has these files of this machine at the same paths.
func (s site) loadToolImage(t *testing.T, top, name string, files []string) (image string) {
	t.Helper()
	s.writeAll(t, map[string]string{"image/image.txt": strings.Join(files, "\n")})
	tar := filepath.Join(t.TempDir(), "files.tar")
	pack := exec.CommandContext(t.Context(), "test/oracle/pods/image.sh", name, tar, filepath.Join(s.dir, "image"))
	pack.Dir = top
	if out, err := pack.CombinedOutput(); err != nil {
		t.Fatalf("the image of %s: %v\n%s", name, err, out)
	}
	image = "localhost/" + name + ":1"
	s.LoadFiles(t, image, tar, "1000:1000", "/usr/bin/env")
	return image
}
