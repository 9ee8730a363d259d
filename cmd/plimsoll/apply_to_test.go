package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/earlier"
)

func TestThePrintedCommandBindsTheFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	earlier.Copy(t, "d3d276e3/scan", ".", "scan.json")
	earlier.Copy(t, "d3d276e3/scan/deploy", "deploy", "cart.yaml", "hpa.yaml", "web.yaml")
	commitAll(t, "deploy")
	apply := []string{"apply", "scan.json", "--to", "deploy", "--allow", "untested,age"}
	got := plimsoll(t, nil, append(apply, "--dry-run", "--set", "password=hunter2")...)
	if !strings.Contains(got.Err, " --set password=VALUE --bind") || strings.Contains(got.Err, "hunter2") {
		t.Errorf("want the command without the value of --set: %+v", got)
	}
	got = plimsoll(t, nil, append(apply, "--dry-run")...)
	command := regexp.MustCompile(`plimsoll (apply .* --bind)`).FindStringSubmatch(got.Err)
	if command == nil {
		t.Fatalf("no command is printed: %+v", got)
	}
	got = plimsoll(t, nil, strings.Fields(command[1])...)
	bound, err := os.ReadFile("deploy/.plimsoll-folders")
	if got.Code != 0 || !strings.Contains(string(bound), "path: .") || strings.Contains(got.Err, "--bind") {
		t.Errorf("%+v, %v\n%s", got, err, bound)
	}
}
