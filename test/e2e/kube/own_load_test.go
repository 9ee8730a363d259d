package kube

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// withTraffic is a short scenario file for deploy/web.
func (s site) withTraffic(traffic string) string {
	return `workload: {kind: kubernetes, object: deploy/web, namespace: ` + s.ns + `,
  port: 8080, containers: [{name: app}]}
traffic: ` + traffic + `
scenarios: [{name: short, kind: soak, rate: 20/s, warmup: 2s, for: 10s}]
slos: [p90 < 4s]`
}

func (s site) checkCopy(t *testing.T, files map[string]string) (code int, printed string) {
	t.Helper()
	s.loadPlimsoll(t)
	s.writeAll(t, files)
	return s.run(t, "check", s.object, "-f", "own.yaml", "--yes", "--image", kube.PlimsollImage)
}

// A team's own load test runs from a Job, against the copy.
func TestACommandLoadsACopy(t *testing.T) {
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService).asEditor(t)
	s.Hitter(t)
	file := s.withTraffic("{command: [/hitter], image: " + kube.HitterImage + "}")
	code, printed := s.checkCopy(t, map[string]string{"own.yaml": file})
	if !strings.Contains(printed, "the requests of /hitter, at up to 20/s") {
		t.Errorf("the plan does not name the command:\n%s", printed)
	}
	r := s.report(t, printed)
	if len(r.Trials) == 0 || r.Trials[0].Observation.Load == nil || r.Trials[0].Observation.Load.Hits == 0 {
		t.Fatalf("exit code %d, and no load:\n%s", code, printed)
	}
	if code != 0 && !tooBusy(r) {
		t.Errorf("exit code %d:\n%s", code, printed)
	}
}

func TestAnUploadThatNoLoadPodCanGetIsRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService).asEditor(t)
	var upload strings.Builder
	for upload.Len() < 3<<20 {
		upload.WriteString(rand.Text())
	}
	file := s.withTraffic("{hits: [{name: upload, method: POST, path: /, body: {file: upload.txt}}]}")
	code, printed := s.checkCopy(t, map[string]string{"own.yaml": file, "upload.txt": upload.String()})
	if code != 2 || !strings.Contains(printed, `the body of request "upload"`) {
		t.Errorf("exit code %d:\n%s", code, printed)
	}
	if made := s.Kubectl(t, "-n", s.ns, "get", "jobs,leases", "-o", "name"); made != "" {
		t.Errorf("it made %s", made)
	}
}
