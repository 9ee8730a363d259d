package docs

import (
	"io/fs"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

var (
	// reference is a link, a picture, a script or a style of a page.
	reference = regexp.MustCompile(`<(a|img|script|link|source)\b[^>]*?\s(?:href|src|srcset)="?([^"\s>]+)`)
	named     = regexp.MustCompile(`\sid="?([^"\s>]+)`)
)

// Every link of the site leads to a page, and to a heading of it; and nothing is loaded from elsewhere.
func TestSite(t *testing.T) {
	tier.E2E(t)
	mkdocs, err := exec.LookPath("mkdocs")
	if err != nil {
		t.Skip("mkdocs is missing: `make site` installs it")
	}
	site := t.TempDir()
	if out, err := exec.Command(mkdocs, "build", "--strict", "--config-file", "../../deploy/site/mkdocs.yml", "--site-dir", site).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	pages, names := map[string]string{}, map[string]bool{}
	err = fs.WalkDir(os.DirFS(site), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || path.Ext(name) != ".html" || name == "404.html" {
			return err
		}
		text, err := os.ReadFile(filepath.Join(site, name))
		pages[name] = string(text)
		for _, id := range named.FindAllStringSubmatch(string(text), -1) {
			names[name+"#"+id[1]] = true
		}
		return err
	})
	if err != nil || len(pages) < 20 {
		t.Fatalf("%d pages, %v", len(pages), err)
	}
	written, err := filepath.Glob("../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range written {
		page := strings.TrimSuffix(filepath.Base(name), ".md")
		if page != "README" && !strings.Contains(pages["index.html"], `href="`+page+`/"`) {
			t.Errorf("docs/README.md, and so the menu, does not have %s.md", page)
		}
	}
	for name, text := range pages {
		for _, found := range reference.FindAllStringSubmatch(text, -1) {
			to, err := url.Parse(found[2])
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			if to.IsAbs() {
				if found[1] != "a" && !strings.Contains(found[0], "canonical") && to.Host != "github.com" && to.Host != "img.shields.io" {
					t.Errorf("%s loads %s", name, to)
				}
				continue
			}
			target := path.Join(path.Dir(name), to.Path)
			switch {
			case to.Path == "":
				target = name
			case path.Ext(target) == "", target == ".":
				target = path.Join(target, "index.html")
			}
			if _, err := os.Stat(filepath.Join(site, target)); err != nil {
				t.Errorf("%s links to %s, which is not there", name, to)
			} else if to.Fragment != "" && !names[target+"#"+to.Fragment] && found[1] == "a" && !strings.HasPrefix(to.Fragment, "__") {
				t.Errorf("%s links to %s, and there is no such heading", name, to)
			}
		}
	}
}
