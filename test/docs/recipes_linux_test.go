package docs

import (
	"errors"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/forge"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

var recipeFolder = flag.String("recipes", "../../.cache/recipes", "the folder in which the recipes are followed")

// recipe is a section whose outputs are recorded on a cluster. Its function sets up what the section assumes, and then
// follows the section.
type recipe struct {
	page   section
	follow func(t *testing.T, r *reader, page section)
}

var recipes = map[string]recipe{
	"new-service": {section{"kubernetes.md", "A new service"}, followNewService},
	"releases":    {section{"releases.md", "Test a new image"}, followNextRelease},
	"launch":      {section{"kubernetes.md", "A launch"}, followLaunch},
	"ci":          {section{"ci.md", "In a cluster"}, followPipeline},
	"log-in":      {section{"load.md", "A log-in"}, followLogIn},
	"weekly":      {section{"weekly.md", "A pull request every week"}, followWeekly},
}

// reasons is no recipe of its own, because it goes on from the result of the new service.
var reasons = section{"values.md", "The reason for a value"}

const manual = "../../docs"

// splitRecipes returns the parts of a page that TestRecipes follows, or TestTutorial in test/kind, and the other text.
func splitRecipes(t *testing.T, page string) (recorded []string, other string) {
	t.Helper()
	whole, err := os.ReadFile(page)
	must(t, err)
	other = string(whole)
	if page == filepath.Join(manual, "tutorial-kind.md") {
		return []string{other}, ""
	}
	sections := []section{reasons}
	for _, each := range recipes {
		sections = append(sections, each.page)
	}
	for _, s := range sections {
		if s.path() == page {
			text := s.text(t)
			recorded = append(recorded, text)
			other = strings.Replace(other, text, "", 1)
		}
	}
	return recorded, other
}

// TestRecipes types each command of the recipes as it stands, and writes the outputs into the pages.
func TestRecipes(t *testing.T) {
	tier.Proof(t, "make recipes")
	for _, name := range slices.Sorted(maps.Keys(recipes)) {
		t.Run(name, func(t *testing.T) {
			r := newReader(t, nil)
			r.dir = filepath.Join(*recipeFolder, name)
			must(t, os.RemoveAll(r.dir))
			must(t, os.MkdirAll(r.dir, 0o755))
			r.mustType(t, "git config --global user.name a && git config --global user.email a@example.com", nil, 0)
			recipes[name].follow(t, r, recipes[name].page)
		})
	}
}

// The recipes take too long for every change, so this test at least finds a command or a flag that is gone.
func TestFlagsOfRecipesExist(t *testing.T) {
	r := newReader(t, nil)
	r.dir = t.TempDir()
	pages, err := filepath.Glob(manual + "/*.md")
	must(t, err)
	var texts []string
	for _, page := range pages {
		recorded, _ := splitRecipes(t, page)
		texts = append(texts, recorded...)
	}
	if want := len(recipes) + 2; len(texts) != want { // the reasons and the tutorial are the other two
		t.Errorf("the manual has %d recorded parts, want %d", len(texts), want)
	}
	for _, text := range texts {
		found := 0
		for _, b := range blocks(text) {
			for _, line := range b.commands {
				if strings.HasPrefix(line, "plimsoll ") {
					found++
					r.checkFlags(t, line)
				}
			}
		}
		if found == 0 {
			t.Errorf("this recipe has no command of plimsoll:\n%s", text)
		}
	}
}

// The tutorial on kind runs rarely, so this test finds a change of its service that breaks the diff of its release.
func TestTheTutorialsReleaseBuilds(t *testing.T) {
	const script = `cp "$0"/examples/notes/main.go "$0"/go.mod "$0"/go.sum .
git apply "$0"/examples/notes/release.diff
CGO_ENABLED=0 go build -trimpath -o notes`
	build := exec.CommandContext(t.Context(), "sh", "-ec", script, repository(t))
	build.Dir = t.TempDir()
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// succeeding returns a typist for pages on which each command ends with exit code 0.
func (r *reader) succeeding(t *testing.T, env []string) typist {
	return func(line string) string { return r.mustType(t, line, env, 0) }
}

func followNewService(t *testing.T, r *reader, page section) {
	s := newShop(t, r, demoManifests(""))
	r.record(t, page, r.succeeding(t, s.env))
	r.record(t, reasons, r.succeeding(t, s.env))
}

func followNextRelease(t *testing.T, r *reader, page section) {
	s := newShop(t, r, demoManifests(shopValues))
	s.deploy()
	r.record(t, page, func(line string) string {
		if strings.HasPrefix(line, "plimsoll check") {
			return r.mustType(t, line, s.env, 1) // the release does not fit
		}
		return r.mustType(t, line, s.env, 0)
	})
}

func followLaunch(t *testing.T, r *reader, page section) {
	s := newShop(t, r, demoManifests(shopValues))
	s.cluster.Kubectl(t, "-n", s.namespace, "create", "quota", "team", "--hard=requests.cpu=2,requests.memory=4Gi")
	s.deploy()
	r.record(t, page, r.succeeding(t, s.env))
}

func followLogIn(t *testing.T, r *reader, page section) {
	s := newShop(t, r, manifestsOf(logInImage, shopValues))
	s.deploy()
	r.record(t, page, r.succeeding(t, s.env))
}

// followPipeline also runs the generated job for a pull request that does not fit. The page shows that job's comment.
func followPipeline(t *testing.T, r *reader, page section) {
	s := newShop(t, r, demoManifests(shopValues))
	s.deploy()
	r.record(t, page, r.succeeding(t, s.env))
	pipeline, err := os.ReadFile(filepath.Join(r.dir, ".github/workflows/limits.yml"))
	must(t, err)
	runner := forge.Runner{
		Checkout: r.dir, Program: built.Program(t, "cmd/plimsoll"), Kubeconfig: s.kubeconfig, Commit: nextVersion,
	}
	printed, err := runner.Command(t, pipeline).CombinedOutput()
	t.Logf("%s", printed)
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 1 {
		t.Fatalf("the job should be red with exit code 1: %v", err)
	}
	comment, err := os.ReadFile(filepath.Join(r.dir, "plimsoll-report/comment.md"))
	must(t, err)
	writeComment(t, page, string(comment))
}

// followWeekly also runs the generated pipeline with the page's kubeconfig, which has to open a pull request.
func followWeekly(t *testing.T, r *reader, page section) {
	team := newTeam(t)
	team.run(`ln -s "$(command -v kubectl)" ` + r.tools)
	t.Cleanup(func() {
		team.cluster.Kubectl(t, "-n", "apps", "delete", "--ignore-not-found", "serviceaccount,rolebinding,secret",
			"plimsoll")
	})
	source := filepath.Join(t.TempDir(), "plimsoll.tar.gz")
	team.run("tar -I 'gzip -1' -chf " + source + " -C " + filepath.Dir(built.Program(t, "cmd/plimsoll")) + " plimsoll")
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	team.run(`kubectl config view --raw >` + kubeconfig + `; export KUBECONFIG=` + kubeconfig + `
		kubectl config rename-context "$(kubectl config current-context)" production`)
	// As a proxy, the Prometheus answers under any name, so the page shows no address of this test.
	team.forge.Env["HTTP_PROXY"] = team.history
	env := append(team.env, "KUBECONFIG="+kubeconfig, "SOURCE="+source, "PLIMSOLL="+repository(t),
		"HTTP_PROXY="+team.history, "PROMETHEUS=http://prometheus.example.com")
	r.mustType(t, `git clone -q "$MANIFESTS" .`, env, 0)
	r.record(t, page, r.succeeding(t, env))
	// The page's command would also take this week's values, and leave none for the pipeline.
	binding := team.cluster.Binding(t, ".", "apps")
	must(t, os.WriteFile(filepath.Join(r.dir, ".plimsoll-folders"), []byte(binding), 0o600))
	r.mustType(t, "git add .plimsoll-folders && git -c user.name=a -c user.email=a@example.com commit -qm bound && "+
		"git push -q origin HEAD:main", env, 0)

	pipeline, err := os.ReadFile(filepath.Join(r.dir, ".github/workflows/sizes.yml"))
	must(t, err)
	secret, err := os.ReadFile(filepath.Join(r.dir, ".git/weekly.kubeconfig"))
	must(t, err)
	code, printed := team.forge.RunWeekly(t, pipeline, string(secret))
	t.Log(printed)
	if pulls := team.forge.Pulls(); code != 0 || len(pulls) != 1 {
		t.Errorf("the pipeline ended with exit code %d and %d pull requests, want 0 and 1", code, len(pulls))
	}
}
