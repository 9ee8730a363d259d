package kube

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// The live Pods have read a large file, so the kernel charges it to them and not to the copy under test. On a new node the first Pod
// pays for it, so the memory limit has to hold it.
func TestLongMappedFileOnAWarmNode(t *testing.T) {
	whole(t)
	s := warmSite(t)
	grantReader(t, s.Clients, s.ns, true)
	s.write(t, file{Trials: 12, Rate: 40, Startup: 40 * time.Second, Warmup: 5 * time.Second, For: 62 * time.Second, Time: 20 * time.Minute,
		Tuning: "bounds: {cpu: {min: 400m, max: 1}, memory: {min: 128Mi, max: 1Gi}}"})
	code, printed := s.run(t, "tune", s.object, "-f", "scenarios.yaml", "--yes", "--metrics", "reader", "--image", kube.PlimsollImage)
	r := s.report(t, printed)
	t.Logf("it printed:\n%s", printed)
	limit := r.Result.Settings.Limit(trial.Limit{Container: "app", Resource: trial.Memory})
	reason := ""
	for _, e := range r.Result.Evidence {
		if e.Resource == trial.Memory {
			reason = e.LimitReason
		}
	}
	if code != 0 || limit < int64(mappedSize) || !strings.Contains(reason, "for files that the first Pod on a node has to read") {
		t.Errorf("code %d; a limit of %s, and a file of %v: %s", code, trial.Memory.Text(limit), mappedSize, reason)
	}
}

// A sidecar sees no live Pod, but it sees what the copy maps without paying for it.
func TestSidecarSeesFilesThatOthersPayFor(t *testing.T) {
	tier.E2E(t)
	s := warmSite(t)
	s.write(t, file{Trials: 1, Start: "current", Startup: time.Minute, Tuning: "bounds: {memory: {min: 128Mi, max: 1Gi}}"})
	_, printed, _ := s.auto(t, "tune")
	r := s.report(t, printed)
	if len(r.Trials) == 0 {
		t.Fatal("no trial ran")
	}
	if c := r.Trials[0].Observation.Containers[0]; c.MappedBeside == nil || *c.MappedBeside < mappedSize || *c.MappedFile > mappedSize/2 {
		t.Errorf("want a file of %v that the copy is not charged for: %+v", mappedSize, c)
	}
}

const mappedSize = 300 * scenarios.MiB

// warmSite has live Pods that have read a file of mappedSize.
func warmSite(t *testing.T) site {
	t.Helper()
	folder := unreadFile(t, int(mappedSize))
	manifests := strings.NewReplacer(
		"terminationGracePeriodSeconds: 1,", "terminationGracePeriodSeconds: 1, volumes: [{name: data, hostPath: {path: "+folder+"}}],",
		"name: app,", "name: app, volumeMounts: [{name: data, mountPath: /data, readOnly: true}],",
		"memory: 128Mi", "memory: 512Mi").Replace(workloadOf("Deployment", "-map, /data/index"))
	s := newSite(t, "deploy/web", manifests+withService)
	s.loadPlimsoll(t)
	return s
}

// unreadFile writes a file "index" that is not in the page cache, and returns its folder.
func unreadFile(t *testing.T, size int) (folder string) {
	t.Helper()
	folder, err := os.MkdirTemp("/var/tmp", "plimsoll-mapped")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(folder) })
	data := make([]byte, size)
	_, _ = rand.Read(data) // it never fails
	name := filepath.Join(folder, "index")
	if err := os.WriteFile(name, data, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(folder, 0o755); err != nil { // the Pods may be another user
		t.Fatal(err)
	}
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	if err := file.Sync(); err != nil {
		t.Fatal(err)
	}
	if err := unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_DONTNEED); err != nil {
		t.Fatal(err)
	}
	return folder
}
