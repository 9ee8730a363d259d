package main

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/earlier"
)

// commitAll makes the folder a Git checkout with one commit.
func commitAll(t *testing.T, folder string) {
	t.Helper()
	for _, line := range []string{"init -q", "add .", "-c user.name=a -c user.email=a@example.com commit -qm first"} {
		git := exec.CommandContext(t.Context(), "git", strings.Fields(line)...)
		git.Dir = folder
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", line, err, out)
		}
	}
}

func TestAScanWithAnAbsoluteTargetGivesTheEditsOfItsRelease(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "d3d276e3/scan", ".", "scan.json")
	earlier.Copy(t, "d3d276e3/scan/deploy", "deploy", "cart.yaml", "hpa.yaml", "web.yaml")
	commitAll(t, "deploy")
	got := plimsoll(t, nil, "apply", "scan.json", "--to", "deploy", "--bind", "--yes", "--allow", "untested,age")
	if got.Code != 0 {
		t.Fatalf("%+v", got)
	}
	diff, err := exec.CommandContext(t.Context(), "git", "-C", "deploy", "diff").Output()
	if err != nil {
		t.Fatal(err)
	}
	changes := regexp.MustCompile(`(?m)^[-+] .*\n`)
	is := strings.Join(changes.FindAllString(string(diff), -1), "")
	was := strings.Join(changes.FindAllString(string(earlier.Read(t, "d3d276e3/scan", "values.diff")), -1), "")
	if is != was || was == "" {
		t.Errorf("the edits were\n%s\nand are\n%s", was, is)
	}
}

func TestAnEarlierResultOfManifestsIsWrittenBack(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "d3d276e3/manifests", ".", "report.json")
	earlier.Copy(t, "d3d276e3/manifests/k8s", "k8s", "web.yaml")
	commitAll(t, ".")
	got := plimsoll(t, nil, "apply", "report.json", "--to", "k8s", "--yes", "--allow", "age")
	now, err := os.ReadFile("k8s/web.yaml")
	if got.Code != 0 || err != nil || strings.Contains(string(now), "memory: 128Mi") {
		t.Errorf("want a higher memory request: %+v, %v\n%s", got, err, now)
	}
}

func TestEarlierScenarioFilesOfManifestsAndVisitsAreValid(t *testing.T) {
	for run, names := range map[string][]string{
		"launch":                     {"web.plimsoll.yaml"},
		"manifests":                  {"web.plimsoll.yaml"},
		"manifests-here/.plimsoll.d": {"web.plimsoll.yaml"},
		"visits":                     {"scenarios.yaml", "users.csv", "report.pdf"},
	} {
		t.Chdir(t.TempDir())
		earlier.Copy(t, "d3d276e3/"+run, ".", names...)
		if got := plimsoll(t, nil, "validate", names[0]); got.Code != 0 {
			t.Errorf("%s: %+v", run, got)
		}
	}
}
