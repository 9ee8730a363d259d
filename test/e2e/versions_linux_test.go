package e2e

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var lanes = flag.Int("lanes", 11, "how many repositories TestStageJudgesVersions tests side by side")

// version replaces a constant of testdata/versions/main.go.
type version struct{ name, from, to string }

// The slow ones come first. At 50 requests/s, 2,460 bytes are 422Mi an hour.
var versions = slices.Concat(
	[]version{{"a leak of 422Mi/h", "lostEach = 0", "lostEach = 2460"}, {"a leak of 200Mi/h", "lostEach = 0", "lostEach = 1165"}, {"a leak of 100Mi/h", "lostEach = 0", "lostEach = 583"}},
	slices.Repeat([]version{{"more CPU", "6_000", "8_600"}, {"more memory", "cacheMi  = 40", "cacheMi  = 53"}, {"a doubled p99", "slowMs   = 20", "slowMs   = 42"}}, 3),
	slices.Repeat([]version{{"unchanged", "// Command", "// The command"}}, 10))

// TestStageJudgesVersions runs the generated pipeline with a generated scenario file. Each lane has its own repository and baseline.
func TestStageJudgesVersions(t *testing.T) {
	tier.Proof(t, "make check-versions")
	newFolder(t, "check.yaml") // skips if no cgroup can be written
	source, err := os.ReadFile(filepath.Join("testdata", "versions", "main.go"))
	if err != nil {
		t.Fatal(err)
	}
	file := strings.Replace(string(scenarios.InitCommand([]string{"./server"}, "")), `["./server"]`,
		`["./server"]`+"\n      resources: {requests: {cpu: 200m, memory: 128Mi}, limits: {cpu: 1, memory: 1Gi}}", 1)
	file += strict
	waiting := make(chan version, len(versions))
	for _, v := range versions {
		waiting <- v
	}
	close(waiting)
	for lane := range *lanes {
		t.Run(fmt.Sprint(lane), func(t *testing.T) {
			t.Parallel()
			f, began := newForge(t), time.Now()
			r := newRepository(t, "github", "go build -o server .", map[string]string{"go.mod": "module example.com/server\n\ngo 1.27\n", "main.go": string(source), "scenarios.yaml": file})
			if j := r.github(t, f, "push"); !strings.Contains(r.git(t, "ls-remote", "origin"), "refs/heads/plimsoll-baseline") {
				t.Fatalf("no baseline; exit code %d\n%s", j.code, j.printed)
			}
			t.Logf("the baseline took %v", time.Since(began).Round(time.Second))
			for v := range waiting {
				r.change(t, "main.go", strings.Replace(string(source), v.from, v.to, 1))
				began = time.Now()
				j := r.github(t, f, "pull_request")
				green := strings.Contains(f.comments[0], fits) &&
					!strings.Contains(f.comments[0], "could have gone unseen")
				verdict, _, _ := strings.Cut(f.comments[0], "<details>")
				t.Logf("%s: exit code %d after %v\n%s", v.name, j.code, time.Since(began).Round(time.Second), verdict)
				if unchanged := v.name == "unchanged"; unchanged && j.code != 0 || !unchanged && green {
					t.Errorf("%s was misjudged:\n%s", v.name, j.printed)
				}
			}
		})
	}
}
