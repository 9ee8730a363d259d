package compose

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/scenarios"
)

// written returns the path of the first file.
func written(t *testing.T, namesAndTexts ...string) string {
	folder := t.TempDir()
	for i := 0; i < len(namesAndTexts); i += 2 {
		if err := os.WriteFile(filepath.Join(folder, namesAndTexts[i]), []byte(namesAndTexts[i+1]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(folder, namesAndTexts[0])
}

func withService(t *testing.T, keys string) *types.Project {
	t.Helper()
	p, err := Read(t.Context(), []string{written(t, "compose.yaml", "services: {web: {image: web, "+keys+"}}\n"+
		"volumes: {own: {name: users}, theirs: {external: true}}\nnetworks: {theirs: {external: true}}")}, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestRisksNeedTheirWord(t *testing.T) {
	for keys, word := range map[string]string{
		`volumes: ["./data:/data"]`:                                         "volumes",
		`volumes: ["theirs:/data"]`:                                         "volumes",
		`networks: [theirs]`:                                                "networks",
		`network_mode: host`:                                                "networks",
		`privileged: true`:                                                  "privileged",
		`cap_add: [sys_admin]`:                                              "privileged",
		`volumes: ["/var/run/docker.sock:/s:ro"]`:                           "privileged",
		`volumes: ["/var/run/postgresql:/s:ro"]`:                            "privileged",
		`volumes: ["./conf:/c:ro", "own:/d", "/e"]`:                         "",
		`ports: ["80:80"], restart: always, cap_add: [IPC_LOCK], x-note: 1`: "",
	} {
		p := withService(t, keys)
		if _, err := Check(p, nil); (err == nil) != (word == "") || err != nil && !strings.Contains(fault.Message(err), "--allow "+word) {
			t.Errorf("%s: %v", keys, err)
		}
		if risks, err := Check(p, strings.Fields(word)); err != nil || len(risks) != len(strings.Fields(word)) {
			t.Errorf("%s, allowed: %v, %v", keys, risks, err)
		}
	}
}

func TestWhatIsNotFollowedIsRefused(t *testing.T) {
	for _, keys := range []string{`pid: host`, `volumes_from: ["container:db"]`, `network_mode: "container:db"`, `devices: ["/dev/sda"]`, `use_api_socket: true`} {
		key, _, _ := strings.Cut(keys, ":")
		if _, err := Check(withService(t, keys), []string{"volumes", "networks", "privileged"}); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}

func TestReadAsComposeDoes(t *testing.T) {
	path := written(t, "compose.yaml", "\ufeffname: shop\r\nservices:\r\n  web: {build: ., cpus: 0.3, user: '${NOT_SET_ANYWHERE}'}\r\n  debug: {image: x, profiles: [debug]}\r\n",
		"compose.override.yaml", "services: {web: {deploy: {resources: {limits: {cpus: '0.3', memory: $MEMORY_OF_WEB}}}}}", ".env", "MEMORY_OF_WEB=64M")
	warned := ""
	p, err := Read(t.Context(), WithOverride(path), func(text string) { warned += text })
	if err != nil {
		t.Fatal(err)
	}
	web := p.Services["web"]
	if got := Resources(web); len(p.Services) != 1 || got != (scenarios.Resources{CPULimit: 300, MemoryLimit: 64 * scenarios.MiB}) {
		t.Errorf("%v: %+v", p.ServiceNames(), got)
	}
	if ImageNames(p, web)[0] != "shop-web" || !strings.Contains(warned, "NOT_SET_ANYWHERE") {
		t.Errorf("%v, %q", ImageNames(p, web), warned)
	}
}

func TestIsFile(t *testing.T) {
	if !IsFile(written(t, "stack.yml", "# mine\nservices:\n  broken: [")) || IsFile(written(t, "compose.yaml", "version: 1\nworkload: {}")) {
		t.Error("the content has to decide")
	}
}

func TestOtherFilesAreReadUpToTheLimit(t *testing.T) {
	const service = "services: {web: {image: web, environment: [FROM_FILE=1]}}\n"
	for _, c := range []struct{ compose, name, text string }{
		{"include: [more.yaml]", "more.yaml", service},
		{"services: {web: {extends: {file: base.yaml, service: web}}}", "base.yaml", service},
		{"services: {web: {image: web, env_file: web.env}}", "web.env", "FROM_FILE=1\n"},
		{"services: {web: {image: web, environment: [FROM_FILE]}}", ".env", "FROM_FILE=1\n"},
	} {
		p, err := Read(t.Context(), []string{written(t, "compose.yaml", c.compose, c.name, c.text)}, func(string) {})
		if err != nil || p.Services["web"].Environment.ToMapping()["FROM_FILE"] != "1" {
			t.Errorf("%s was not read: %v", c.name, err)
		}
		_, err = Read(t.Context(), []string{written(t, "compose.yaml", c.compose, c.name, c.text+strings.Repeat("#", 1<<20))}, func(string) {})
		if !errors.As(err, new(input.TooLargeError)) || !strings.Contains(err.Error(), c.name) {
			t.Errorf("a large %s: %v", c.name, err)
		}
	}
}
