package ci

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

// everyPipeline returns a pipeline for each mode and each source of Plimsoll, with and without secrets.
func everyPipeline(t *testing.T, host string) map[*Pipeline]string {
	all := map[*Pipeline]string{}
	for _, mode := range []string{Cluster, Kind, Runner, Weekly} {
		for _, from := range []string{"", "https://git.test/plimsoll", "https://a.test/p.tar.gz", "tools/p.tar.gz"} {
			for i, secrets := range [][]string{nil, nil, {"API_TOKEN"}} {
				p := &Pipeline{
					Test: Test{Mode: mode, File: "web.plimsoll.yaml", Container: "app", Secrets: secrets},
					Host: host, From: from, Version: "v0.1.0",
					Arguments: " k8s", Build: "make push", Image: "a.test/web", HasSubmodules: i == 1,
				}
				text, err := p.Text()
				if err != nil || strings.ContainsAny(text+p.NextSteps(), "\x00") {
					t.Fatalf("%+v: %v\n%s", p, err, text)
				}
				all[p] = text
			}
		}
	}
	return all
}

// longestValue returns the lines of the longest text in a file of YAML, which is a script.
func longestValue(node *yaml.Node) int {
	most := strings.Count(node.Value, "\n")
	for _, child := range node.Content {
		most = max(most, longestValue(child))
	}
	return most
}

func TestAPipelineIsShortAndHasOnlyItsOwnParts(t *testing.T) {
	for host, c := range map[string]struct {
		lines   int
		foreign string
	}{
		"github": {100, `\bCI_[A-Z]|GITLAB|actions/[\w/-]+@(\s|v)|awk`},
		"gitlab": {60, `GITHUB|\$\{\{|exit_codes|awk`},
	} {
		for p, text := range everyPipeline(t, host) {
			var file yaml.Node
			if err := yaml.Unmarshal([]byte(text), &file); err != nil || longestValue(&file) > 10 {
				t.Errorf("%v, or a script has more than 10 lines:\n%s", err, text)
			}
			if lines := strings.Count(text, "\n"); p.InCluster() && len(p.Secrets) == 0 && lines > c.lines {
				t.Errorf("%d lines, want %d at most:\n%s", lines, c.lines, text)
			}
			foreign := c.foreign
			if p.Mode == Kind || p.Mode == Runner {
				foreign += "|KUBECONFIG|REGISTRY"
			}
			if found := regexp.MustCompile(foreign).FindString(text); found != "" {
				t.Errorf("the pipeline has %q:\n%s", found, text)
			}
		}
	}
}

func TestTheTemplatesStayShort(t *testing.T) {
	all := StartKind
	names, _ := fs.Glob(templates, "templates/*")
	for _, name := range names {
		text, _ := templates.ReadFile(name)
		all += string(text)
	}
	if lines := strings.Count(all, "\n"); len(names) == 0 || lines > 350 {
		t.Errorf("%d files have %d lines, want 350 at most", len(names), lines)
	}
}

// Without "unprotect", the pipeline of a maintainer has a cache of its own, and a label would accept an unread test.
func TestAMaintainerOnGitLabGetsTheKeptResult(t *testing.T) {
	for p, text := range everyPipeline(t, "gitlab") {
		var jobs map[string]struct{ Cache struct{ Unprotect bool } }
		err := yaml.Unmarshal([]byte(text), &jobs)
		if p.Mode != Weekly && (err != nil || !jobs["limits"+p.Suffix()].Cache.Unprotect) {
			t.Errorf("%v:\n%s", err, text)
		}
	}
}

// actionlint knows what GitHub accepts, and gives each script to shellcheck.
func TestActionlintAcceptsEveryWorkflow(t *testing.T) {
	tier.Integration(t)
	if printed, err := exec.Command("shellcheck", "--shell=sh", "kind.sh").CombinedOutput(); err != nil {
		t.Fatalf("shellcheck: %v\n%s", err, printed)
	}
	lint := exec.Command("go", "tool", "-modfile=../../test/tools/go.mod", "actionlint")
	for p, text := range everyPipeline(t, "github") {
		path := filepath.Join(t.TempDir(), p.Mode+".yml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		lint.Args = append(lint.Args, path)
	}
	if printed, err := lint.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, printed)
	}
}
