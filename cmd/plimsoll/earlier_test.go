package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/test/earlier"
	"github.com/plimsoll/plimsoll/trial"
)

// wholeReleases have the files of every command.
var wholeReleases = []string{"a5042d0a", "1aff9347", "f89d3560"}

// eachRelease runs a test in an empty folder, for each of wholeReleases.
func eachRelease(t *testing.T, test func(t *testing.T, release string)) {
	for _, release := range wholeReleases {
		t.Run(release, func(t *testing.T) {
			t.Chdir(t.TempDir())
			test(t, release)
		})
	}
}

// keepEarlierTraffic takes the changelog's step that lets a scenario file keep its stored baselines.
func keepEarlierTraffic(t *testing.T, path string) {
	t.Helper()
	var file map[string]any
	text, err := os.ReadFile(path)
	if err := errors.Join(err, yaml.Unmarshal(text, &file)); err != nil {
		t.Fatal(err)
	}
	traffic := file["traffic"].(map[string]any)
	traffic["arrivals"], traffic["users"] = "uniform", map[string]int{"count": 1, "hits_per_visit": 1}
	text, err = yaml.Marshal(file)
	if err := errors.Join(err, os.WriteFile(path, text, 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestEarlierInputsAreTaken(t *testing.T) {
	eachRelease(t, func(t *testing.T, release string) {
		earlier.Copy(t, release+"/tune", "tune", "scenarios.yaml", "report.json")
		keepEarlierTraffic(t, "tune/scenarios.yaml")
		earlier.Copy(t, release+"/capacity", "capacity", "report.json")
		earlier.Copy(t, release+"/replay", "replay", "hpa.yaml", "rate.csv")
		earlier.Copy(t, release+"/findings", "findings", "hpa.yaml", "web.yaml")
		for line, says := range map[string]string{
			"check tune/scenarios.yaml --baseline tune/report.json":                           "nothing got worse",
			"replay -f replay/hpa.yaml --csv replay/rate.csv --capacity capacity/report.json": "never over capacity",
			"compat -f findings -o json":                                                      `"rule": "R7"`,
		} {
			if got := plimsoll(t, nil, strings.Fields(line)...); !strings.Contains(got.Out, says) {
				t.Errorf("%s: %+v", line, got)
			}
		}
	})
}

// wantRefusal fails unless --resume has refused the run in folder as that of another build.
func wantRefusal(t *testing.T, got ran, folder string) {
	t.Helper()
	want := "another build of plimsoll began " + filepath.FromSlash(folder) +
		"; resume it with that build, or leave out --resume to start over"
	if said := strings.Join(strings.Fields(got.Err), " "); got.Code != 2 || !strings.Contains(said, want) {
		t.Errorf("want exit code 2 and %q: %+v", want, got)
	}
}

func TestEarlierRunsAreReportedButNotResumed(t *testing.T) {
	flagsOf := map[string]string{"tune": "", "envelope": "--peak 600/s --cpu 500m,1 --max-replicas 2"}
	eachRelease(t, func(t *testing.T, release string) {
		for command, flags := range flagsOf {
			earlier.Copy(t, release+"/"+command, command, "scenarios.yaml")
			folder := command + "/reports/2026-12-26-093254"
			log := earlier.Read(t, release+"/"+command, "run.plimsoll")
			log = log[:len(log)/2] // as after a kill
			err := errors.Join(os.MkdirAll(folder, 0o755), os.WriteFile(folder+"/run.plimsoll", log, 0o644))
			if err != nil {
				t.Fatal(err)
			}
			line := command + " " + command + "/scenarios.yaml --resume --report-dir " + command + "/reports " + flags
			wantRefusal(t, plimsoll(t, nil, strings.Fields(line)...), folder)
			if now, err := os.ReadFile(folder + "/run.plimsoll"); !bytes.Equal(now, log) {
				t.Errorf("%s has changed the log: %v", command, err)
			}
			got := plimsoll(t, nil, "report", folder, "-o", "json")
			if report, err := reports.ReadJSON([]byte(got.Out)); err != nil || len(report.Trials) == 0 {
				t.Errorf("the report of %s has no trials: %v\n%s", command, err, got.Err)
			}
		}
	})
}

func TestEarlierFilesOfEachKindAreValid(t *testing.T) {
	t.Chdir(t.TempDir())
	names := []string{"compose-application.yaml", "cronjob.yaml", "docker-image.yaml", "job-local.yaml", "worker-celery.yaml", "worker-cluster.yaml",
		"worker-kafka.yaml", "worker-redis-stream.yaml", "worker-sidekiq.yaml"}
	earlier.Copy(t, "1aff9347/kinds", ".", append([]string{"compose.yaml"}, names...)...)
	for _, name := range names {
		if got := plimsoll(t, nil, "validate", name); got.Code != 0 {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAnEarlierResultIsApplied(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "1aff9347/worker", ".", "report.json")
	const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: worker, namespace: batch}
spec:
  template:
    spec:
      containers:
        - name: worker
          image: worker:1
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
`
	if err := errors.Join(os.Mkdir("deploy", 0o755), os.WriteFile("deploy/worker.yaml", []byte(manifest), 0o644)); err != nil {
		t.Fatal(err)
	}
	got := plimsoll(t, nil, "apply", "report.json", "--to", "deploy", "--bind", "--yes", "--allow", "image")
	if now, _ := os.ReadFile("deploy/worker.yaml"); got.Code != 0 || !strings.Contains(string(now), "requests: {cpu: 280m, memory: 109Mi}") {
		t.Errorf("%+v\n%s", got, now)
	}
}

// The values are applied as they were saved, although today's scan would keep these limits.
func TestAnEarlierScanIsApplied(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "1ce321eb/scan", ".", "scan.json")
	earlier.Copy(t, "1ce321eb/scan/deploy", "deploy", "shop-cart.yaml", "shop-web.yaml")
	got := plimsoll(t, nil, "apply", "scan.json", "--to", "deploy", "--bind", "--yes", "--allow", "untested,age")
	if got.Code != 0 || !strings.Contains(got.Err, "an earlier release of plimsoll wrote scan.json") {
		t.Fatalf("%+v", got)
	}
	for name, values := range map[string][]string{
		"shop-cart.yaml": {"210m", "memory: 300Mi", "memory: 400Mi"},
		"shop-web.yaml":  {"220m", "memory: 300Mi", "memory: 424Mi"},
	} {
		now, err := os.ReadFile("deploy/" + name)
		for _, value := range values {
			if !strings.Contains(string(now), value) {
				t.Errorf("%s lacks %q: %v\n%s", name, value, err, now)
			}
		}
	}
}

func TestAnEarlierFleetIsNotResumed(t *testing.T) {
	const folder = "plimsoll-report/fleet/2026-12-26-093254"
	eachRelease(t, func(t *testing.T, release string) {
		earlier.Copy(t, release+"/fleet/tests", "tests", "api.yaml", "web.yaml")
		earlier.Copy(t, release+"/fleet", folder, "fleet.json")
		wantRefusal(t, plimsoll(t, nil, "check", "tests", "--resume", "-y"), folder)
	})
}

// The CPU limit of this file is kept, so it is not searched.
func TestAKeptCPULimitHasItsLeastSafeValue(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "a5042d0a/tune", ".", "scenarios.yaml")
	var report struct{ Result trial.Result }
	if err := json.Unmarshal([]byte(plimsoll(t, nil, "tune", "-o", "json").Out), &report); err != nil {
		t.Fatal(err)
	}
	if e := report.Result.Evidence[0]; e.Warm == nil || e.LeastSafe <= 0 || e.LeastSafe > e.Recommended {
		t.Errorf("%+v", e)
	}
}

// An empty value would leave its key out of the JSON. The ramp never ran at the printed values.
func TestResultWithALeakKeepsItsKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "c28e9f3/leak", ".", "scenarios.yaml")
	got := plimsoll(t, nil, "tune", "-o", "json")
	var report struct{ Result trial.Result }
	if err := json.Unmarshal([]byte(got.Out), &report); err != nil || got.Code != 3 {
		t.Fatalf("%v, exit code %d: %s", err, got.Code, got.Err)
	}
	r := report.Result
	if r.Covered == "" || strings.Contains(r.Covered, "ramp") || r.NotCovered == "" || r.Leak == nil {
		t.Errorf("covered %q, not covered %q, why %q", r.Covered, r.NotCovered, r.Why)
	}
}
