package kube

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// savedTraffic is a scenario file with the path and the rate of the README's first test.
const savedTraffic = `version: 1
workload: {kind: kubernetes, object: deploy/web, port: 8080, containers: [{name: app}]}
traffic: {hits: [{name: orders, path: /orders}]}
scenarios: [{name: peak, kind: soak, rate: 50/s, for: auto}]
slos: [p95 < 300ms]
`

// commandsOfREADME returns the arguments of each command in the README's section "Test before you deploy".
func commandsOfREADME(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## Test before you deploy\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var commands []string
	for _, found := range regexp.MustCompile(`(?m)^    plimsoll ([^#\n]+)`).FindAllStringSubmatch(section, -1) {
		commands = append(commands, strings.TrimSpace(found[1]))
	}
	if len(commands) < 2 {
		t.Fatalf("the README's section has only the commands %q", commands)
	}
	return commands
}

// The commands run in their order, with the role edit. The image is really pushed, to a registry of the test. The load
// tests take minutes each, so they end when the API server has accepted the objects of their plans.
func TestCommandsOfTheREADME(t *testing.T) {
	tier.Integration(t)
	t.Parallel()
	manifests := workloadOf("Deployment", "") + withService
	s := newSite(t, "deploy/web", manifests).asEditor(t)
	s.writeAll(t, map[string]string{"k8s/web.yaml": manifests})
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer images.Close()
	address := images.Listener.Addr().String()
	environment := []string{
		"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH"),
		"KUBECONFIG=" + kube.KubeconfigAs(t, s.Kubeconfig, s.user, s.ns),
	}
	for _, line := range commandsOfREADME(t) {
		arguments := strings.Fields(strings.ReplaceAll(line, "registry.example.com", address))
		want := address + "/plimsoll"
		if arguments[0] == "image" { // the program for the other architecture would take minutes to compile
			arguments = append(arguments, "--arch", runtime.GOARCH)
		} else {
			arguments = append(arguments, "--dry-run", "server")
			want = "the cluster would accept these changes"
		}
		command := exec.CommandContext(t.Context(), built.Program(t, "cmd/plimsoll"), arguments...)
		command.Dir = s.dir
		command.Env = environment
		printed, err := command.CombinedOutput()
		if err != nil || !strings.Contains(string(printed), want) {
			t.Errorf("plimsoll %s: %v; want exit code 0 and %q:\n%s", line, err, want, printed)
		}
		// A real run saves its traffic for the next commands, and a dry run does not.
		if strings.Contains(line, "--path") {
			s.writeAll(t, map[string]string{"web.plimsoll.yaml": savedTraffic})
		}
	}
}
