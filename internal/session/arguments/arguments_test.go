package arguments

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
)

const (
	web      = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n"
	settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\n"
	scenario = "workload: {kind: kubernetes, object: deploy/web}\ntraffic: {hits: [{name: a, path: /}]}\n"
)

// inRepository runs the test in a new folder that has a file or a folder for each kind of argument.
func inRepository(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"web.yaml":                web,
		"settings.yaml":           settings,
		"broken.yaml":             "a: [",
		"values.yaml":             "kind: DaemonSet\nimage: {tag: 2}\n",
		"s.yaml":                  scenario,
		"s.json":                  "{\"workload\": {\"kind\": \"local\"},\n\"traffic\": {\n\"apiVersion\": \"2\"}}",
		"compose.yaml":            "services: {}\nconfigs:\n  a:\n    content: |\n      apiVersion: 1\n      kind: x\n",
		"k8s/app/web.yaml":        web,
		"both/web.yaml":           web,
		"both/web.plimsoll.yaml":  scenario,
		"tests/web.plimsoll.yaml": scenario,
		"deploy/web/web.yaml":     web,
		"deploy/common/a.yaml":    settings,
		"deploy/cart/Dockerfile":  "FROM scratch\n",
		"blank/web.yaml":          "",
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// lineOf returns the line for a command as the user would type it, without the word plimsoll.
func lineOf(typed string) Line {
	words := strings.Fields(typed)
	commands := map[string]Command{"check": TestMany, "capacity": TestOne, "init": Init, "ci": InitPipeline}
	line := Line{Command: commands[words[0]]}
	for i := 1; i < len(words); i++ {
		switch words[i] {
		case "-f":
			i++
			line.Files = append(line.Files, words[i])
		case "-l":
			line.Selects = true
		case "--path":
			line.IsForOne = true
		case "--":
			line.AfterDash = len(words) - i - 1
		default:
			line.Arguments = append(line.Arguments, words[i])
		}
	}
	return line
}

// describe lists what a meaning holds.
func describe(m Meaning) string {
	var parts []string
	for _, part := range [][2]string{
		{"manifests", strings.Join(m.Manifests, "+")}, {"file", m.File}, {"folder", m.Folder},
		{"workload", m.Workload}, {"URL", m.URL},
	} {
		if part[1] != "" {
			parts = append(parts, part[0]+" "+part[1])
		}
	}
	if len(m.Notices) > 0 {
		parts = append(parts, "notice")
	}
	return strings.Join(parts, ", ")
}

func TestInterpret(t *testing.T) {
	inRepository(t)
	for typed, want := range map[string]string{
		"check s.yaml":                          "file s.yaml",
		"check -f s.json":                       "file s.json",
		"check -f s.json -f s.yaml":             "file s.yaml, notice",
		"ci k8s/build":                          "",
		"check broken.yaml":                     "file broken.yaml",
		"check compose.yaml -f s.yaml":          "file s.yaml",
		"check deploy/api -f new.yaml":          "file new.yaml, workload deploy/api",
		"check web.yaml settings.yaml":          "manifests web.yaml+settings.yaml",
		"check -f web.yaml -f settings.yaml":    "manifests web.yaml+settings.yaml",
		"check web.yaml broken.yaml":            "manifests web.yaml+broken.yaml",
		"check web.yaml s.yaml deploy/api":      "manifests web.yaml, file s.yaml, workload deploy/api",
		"check k8s":                             "manifests k8s",
		"check -f k8s":                          "manifests k8s",
		"check k8s -l":                          "folder k8s, notice",
		"check tests":                           "folder tests",
		"check both":                            "folder both, notice",
		"check both --path":                     "manifests both",
		"check both deploy/api":                 "manifests both, workload deploy/api",
		"check both -f both/web.plimsoll.yaml":  "manifests both, file both/web.plimsoll.yaml",
		"check deploy/web":                      "manifests ./deploy/web",
		"check deploy/web deploy/common":        "manifests ./deploy/web+./deploy/common",
		"check ./deploy/web deploy/web":         "manifests ./deploy/web, workload deploy/web",
		"check deploy/cart":                     "workload deploy/cart",
		"capacity -f web.yaml":                  "manifests web.yaml",
		"capacity http://127.0.0.1:1/":          "URL http://127.0.0.1:1/",
		"init deploy/web":                       "notice",
		"init ./deploy/web":                     "manifests ./deploy/web",
		"init both":                             "manifests both",
		"init -- cat web.yaml":                  "",
		"ci deploy/api -- make":                 "workload deploy/api",
		"ci web.yaml settings.yaml -- make k8s": "manifests web.yaml+settings.yaml",
		"ci make k8s":                           "",
		"ci deploy/build.sh":                    "",
		"ci -- deploy/build.sh":                 "",
		"ci -- deploy/build":                    "notice",
	} {
		m, err := Interpret(lineOf(typed))
		if got := describe(m); err != nil || got != want {
			t.Errorf("%s: got %q and the error %v, want %q", typed, got, err, want)
		}
	}
}

func TestInterpretRefuses(t *testing.T) {
	inRepository(t)
	for typed, want := range map[string]string{
		"check web.yaml setings.yaml":  `there is no file or folder "setings.yaml"`,
		"check web.yaml values.yaml":   "values.yaml holds no Kubernetes objects",
		"check k8s deploy/a deploy/b":  "name one workload",
		"check k8s/prod":               "there is no folder k8s/prod",
		"check k9s/":                   "there is no folder k9s/",
		"check blank --path":           "blank has no manifests",
		"check - -f /dev/stdin":        "but not both",
		"check compose.yaml s.yaml":    "give a scenario file with --file",
		"init web.yaml s.yaml":         "s.yaml holds no Kubernetes objects",
		"init web.yaml -- bin/service": "do not go with a command",
		"ci web.yaml make":             "write the build command after --",
	} {
		_, err := Interpret(lineOf(typed))
		if err == nil || !strings.Contains(err.Error(), want) || fault.KindOf(err) != fault.Input {
			t.Errorf("%s: got %v, want bad input with %q", typed, err, want)
		}
	}
}

func TestStandardInputIsKept(t *testing.T) {
	inUTF16 := "\xff\xfe" + strings.Join(strings.Split(web, ""), "\x00") + "\x00"
	for text, want := range map[string]string{scenario: "file -", web: "manifests -", inUTF16: "manifests -"} {
		for _, typed := range []string{"check -", "check -f -"} {
			line := lineOf(typed)
			line.Stdin = strings.NewReader(text)
			m, err := Interpret(line)
			if got := describe(m); err != nil || got != want || string(m.Piped[input.Stdin]) != text {
				t.Errorf("%s with %q: got %q, the content %q and the error %v", typed, text, got, m.Piped, err)
			}
		}
	}
}

func TestPipesAreKept(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no /dev/fd")
	}
	pipeWith := func(text string) string {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { r.Close() })
		defer w.Close()
		if _, err := w.WriteString(text); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("/dev/fd/%d", r.Fd())
	}
	objects := pipeWith(web)
	file := pipeWith(scenario)
	m, err := Interpret(lineOf("check " + objects + " -f " + file))
	if want := "manifests " + objects + ", file " + file; err != nil || describe(m) != want {
		t.Fatalf("got %q and the error %v, want %q", describe(m), err, want)
	}
	if text, err := m.Piped.ReadBytes(file, nil, input.MaxScenarioFile); err != nil || string(text) != scenario {
		t.Errorf("the scenario file is %q, with the error %v", text, err)
	}
}
