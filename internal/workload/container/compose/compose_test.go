package compose

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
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
		path := filepath.Join(folder, namesAndTexts[i])
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(namesAndTexts[i+1]), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(folder, namesAndTexts[0])
}

// needsOf is a test of that service, as the command line asks for it.
func needsOf(service string, files ...string) scenarios.Workload {
	return scenarios.Workload{Compose: files, Services: scenarios.NeededServices, Containers: []scenarios.Container{{Name: service}}}
}

func read(t *testing.T, w scenarios.Workload) *types.Project {
	t.Helper()
	p, err := Read(t.Context(), w, nil, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func withService(t *testing.T, keys string) *types.Project {
	t.Helper()
	return read(t, needsOf("web", written(t, "compose.yaml", "services: {web: {image: web, "+keys+"}}\n"+
		"volumes: {own: {name: users}, nfs: {driver_opts: {type: nfs}}, theirs: {external: true}}\nnetworks: {theirs: {external: true}}")))
}

func TestRisksNeedTheirWord(t *testing.T) {
	for keys, word := range map[string]string{
		`volumes: ["/dev/shm:/dev/shm"]`: "volumes",
		`ipc: host`:                      "privileged",
		`network_mode: bridge, cpu_quota: 50000, volumes: ["./data:/data", "theirs:/theirs"]`: "",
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

func TestWhatIsAllowedOrDiffersIsNamed(t *testing.T) {
	for _, c := range []struct{ keys, allowed, word, names string }{
		{`volumes: ["./data:/data"]`, "volumes", "volumes", "data"},
		{`volumes: ["theirs:/data"]`, "volumes", "volumes", "theirs"},
		{`networks: [theirs]`, "networks", "networks", "theirs"},
		{`networks: [theirs]`, "", "", "theirs"},
		{`volumes: ["nfs:/data"]`, "", "", "nfs"},
		{`scale: 3`, "", "", "replicas"},
		{`cpu_shares: 100`, "", "", "cpu_shares"},
		{`networks: {default: {ipv4_address: 10.5.0.5}}`, "", "", "IP"},
	} {
		risks, err := Check(withService(t, c.keys), strings.Fields(c.allowed))
		if err != nil || len(risks) != 1 || risks[0].Word != c.word || !strings.Contains(risks[0].Text, c.names) {
			t.Errorf("%s: %v, %v", c.keys, risks, err)
		}
	}
}

func TestCPUQuotaIsALimit(t *testing.T) {
	for keys, want := range map[string]scenarios.MilliCPU{"cpu_quota: 50000": 500, "cpu_quota: 75000, cpu_period: 50000": 1500, "cpu_quota: -1": 0, "cpu_period: 5000": 0} {
		if got := Resources(withService(t, keys).Services["web"]).CPULimit; got != want {
			t.Errorf("%s: %v, want %v", keys, got, want)
		}
	}
}

func TestErrorsNameTheVariableAndItsService(t *testing.T) {
	for _, keys := range []string{`image: "web:${NOT_SET}"`, `image: "${NOT_SET}/web"`, `image: $NOT_SET`, `image: web, ports: ["${NOT_SET}:${NOT_SET}"]`,
		`image: web, volumes: ["${NOT_SET}:/data"]`, `image: web, mem_limit: "${NOT_SET}m"`, `image: web, env_file: "${NOT_SET}.settings"`} {
		_, err := Read(t.Context(), needsOf("shop", written(t, "compose.yaml", "services: {shop: {"+keys+"}}")), nil, func(string) {})
		if fault.KindOf(err) != fault.Input || !regexp.MustCompile(`NOT_SET.*shop`).MatchString(err.Error()) {
			t.Errorf("%s: %v", keys, err)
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

func TestFixedAddressInUseIsRefused(t *testing.T) {
	for _, keys := range []string{`dns: [10.5.0.5]`, `extra_hosts: ["db:10.5.0.5"]`, `environment: {DB: "10.5.0.5:5432"}`} {
		if _, err := Check(withService(t, keys+", networks: {default: {ipv4_address: 10.5.0.5}}"), nil); fault.KindOf(err) != fault.Input {
			t.Errorf("%s: %v", keys, err)
		}
	}
}

func TestReadAsComposeDoes(t *testing.T) {
	path := written(t, "compose.yaml", "\ufeffname: shop\r\nservices:\r\n  web: {build: ., cpus: 0.3, user: '${NOT_SET_ANYWHERE}'}\r\n  debug: {image: x, profiles: [debug]}\r\n",
		"compose.override.yaml", "services: {web: {deploy: {resources: {limits: {cpus: '0.3', memory: $MEMORY_OF_WEB}}}}}", ".env", "MEMORY_OF_WEB=64M")
	warned := ""
	p, err := Read(t.Context(), needsOf("web", WithOverride(path)...), nil, func(text string) { warned += text })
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
		p, err := Read(t.Context(), needsOf("web", written(t, "compose.yaml", c.compose, c.name, c.text)), nil, func(string) {})
		if err != nil || p.Services["web"].Environment.ToMapping()["FROM_FILE"] != "1" {
			t.Errorf("%s was not read: %v", c.name, err)
		}
		_, err = Read(t.Context(), needsOf("web", written(t, "compose.yaml", c.compose, c.name, c.text+strings.Repeat("#", 1<<20))), nil, func(string) {})
		if !errors.As(err, new(input.TooLargeError)) || !strings.Contains(err.Error(), c.name) {
			t.Errorf("a large %s: %v", c.name, err)
		}
	}
}
