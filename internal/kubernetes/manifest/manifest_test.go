package manifest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/cli-runtime/pkg/resource"
)

func inYAML(name string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: " + name + "\n"
}

func inJSON(name string) string {
	return `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "` + name + `"}}`
}

func utf16(text string) string {
	saved, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(text, "\n", "\r\n"))
	return saved
}

func names(s Set) (all string) {
	for _, o := range s.Objects {
		all += o.GetName()
	}
	return all
}

// The library that kubectl reads files with gives the same objects, with the same values.
func TestReadsWhatKubectlReads(t *testing.T) {
	two := inYAML("a") + "---\n" + inYAML("b")
	for name, text := range map[string]string{
		"two documents":   two,
		"UTF-16":          utf16(two),
		"empty documents": "---\n# none\n--- # none\n" + inYAML("a") + "---#\n" + inYAML("b") + "---\n",
		"JSON in a row":   inJSON("a") + "\n" + inJSON("b"),
		"JSON in a line":  inJSON("a") + inJSON("b"),
		"JSON and YAML":   inJSON("a") + "\n---\n" + inYAML("b"),
		"JSON with tabs":  "{\n\t\"apiVersion\": \"v1\", \"kind\": \"List\",\n\t\"items\": [" + inJSON("a") + ", " + inJSON(`b", "x": "\/\ud83d\udea2`) + "]}",
		"a typed list":    `{"apiVersion": "v1", "kind": "ConfigMapList", "items": [{"metadata": {"name": "a"}}, {"metadata": {"name": "b"}}]}`,
		"a label twice":   two + "  labels:\n    app: x\n    app: z\n",
		"a merge key":     two + "spec:\n  requests: &r {cpu: 100m, memory: 128Mi}\n  limits: {<<: *r, memory: 256Mi}\n",
		"YAML 1.1":        two + "spec: {mode: Off, octal: 010, big: 129e6, day: 2026-01-01, 1: one, none: ~}\n",
		"dashes in text":  two + "data:\n  x: |\n    ---\n    NOTES:\n",
	} {
		infos, err := resource.NewLocalBuilder().Unstructured().Stream(strings.NewReader(text), name).Flatten().Do().Infos()
		if name == "UTF-16" { // kubectl decodes files, and not streams
			path := filepath.Join(t.TempDir(), "f.yaml")
			if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			infos, err = resource.NewLocalBuilder().Unstructured().Path(false, path).Flatten().Do().Infos()
		}
		got, ours := Parse("f", []byte(text))
		if err != nil || ours != nil || names(got) != "ab" || len(infos) != 2 {
			t.Errorf("%s: kubectl: %d objects, %v; we: %q, %v", name, len(infos), err, names(got), ours)
			continue
		}
		for i, info := range infos {
			if diff := cmp.Diff(info.Object.(*unstructured.Unstructured).Object, got.Objects[i].Object); diff != "" {
				t.Errorf("%s:\n%s", name, diff)
			}
		}
	}
}

func TestWhatIsLeftOutIsNamed(t *testing.T) {
	chart := func(name string) string { return "---\n# Source: web/templates/x.yaml\n" + inYAML(name) }
	const pulled = "Pulled: registry.example/web:1\nDigest: sha256:00\n"
	const release = "NAME: web\nLAST DEPLOYED: Mon Mar  2 10:00:00 2026\nCOMPUTED VALUES:\nkind: Deployment\n\nHOOKS:\n"
	for text, want := range map[string][]string{
		pulled + "---\n" + inYAML("a") + chart("b"):                        {"f: line 1: left out " + helmPulled},
		pulled + chart("a") + pulled + chart("b"):                          {"f: line 1: left out " + helmPulled, "f: line 9: left out " + helmPulled},
		"WARNING: the file is: group-readable\n" + chart("a") + chart("b"): {"f: line 1: left out text that Helm has printed between the objects"},
		release + chart("a") + "MANIFEST:\n" + chart("b") + "\nNOTES:\n1. Run: {{ this\nkind: Pod\n---\nThanks!\n": {
			"f: line 1: left out what Helm prints about the release", "f: line 21: left out " + helmNotes, "f: line 25: left out text that Helm has printed between the objects"},
		inYAML("a") + "---\n" + inYAML("x") + "  name: b\n":       {`f: document 2, line 10: the key "name" is given twice` + lastCounts},
		inJSON("a") + "\n" + inJSON(`x", "name": "b`):             {`f: document 2, line 2: duplicate field "metadata.name"` + lastCounts},
		"%YAML 1.1\n---\n" + inYAML("a") + "...\n" + inYAML("b"):  nil,
		"[" + inJSON("a") + ", " + inJSON("b") + "]\n# the end\n": nil,
	} {
		got, err := Parse("f", []byte(text))
		if diff := cmp.Diff(want, got.Warnings); err != nil || names(got) != "ab" || diff != "" {
			t.Errorf("%q: %q, %v\n%s", text, names(got), err, diff)
		}
	}
}

func TestNothingIsLeftOver(t *testing.T) {
	bomb := inYAML("a") + "a0: &a0 " + strings.Repeat("x", 1000) + "\n"
	for i := range 5 {
		bomb += fmt.Sprintf("a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), 10))
	}
	for text, want := range map[string]string{
		inYAML("a") + inYAML("b"):                                                 "f: document 1, line 6: a second object begins in the same document",
		"  apiVersion: v1\n  kind: Pod\n" + inYAML("b"):                           "f: document 1, line 3: text is left over",
		"{apiVersion: v1, kind: Pod}\n{apiVersion: v1, kind: Pod}\n":              "f: document 1, line 2: text is left over",
		inJSON("a") + "\n\nand more":                                              "f: document 2, line 3: not a Kubernetes object",
		inJSON("a") + "\n" + inJSON("b")[:30]:                                     "f: document 2, line 2: not YAML",
		`{"apiVersion": "v1", "kind": "List", "items": [{"a": 1}]}`:               "it has no kind",
		"---\n# Source: x\nmetadata: {name: a}\n":                                 "it has no kind",
		inYAML("a") + "x: " + strings.Repeat("[", 201) + strings.Repeat("]", 201): "deeper than the limit of 200 levels",
		strings.Repeat("[", 20000):                                                "deeper than the limit of 200 levels",
		bomb:                                                                      "with its aliases written out, it is larger than the limit of 4 MiB",
	} {
		if _, err := Parse("f", []byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: %v, want %s", text, err, want)
		}
	}
}

func TestFolders(t *testing.T) {
	t.Chdir(t.TempDir())
	for path, name := range map[string]string{"base/a.YAML": "a", "base/prod/b.yaml": "b", "out/web/templates/c.yml": "c"} {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil || os.WriteFile(path, []byte(inYAML(name)), 0o644) != nil {
			t.Fatal(path, err)
		}
	}
	got, err := Read([]string{"base/", "out", "-"}, strings.NewReader(inJSON("d")))
	if err != nil || names(got) != "acd" || len(got.Warnings) != 1 || !strings.Contains(got.Warnings[0], "left out (1)") {
		t.Errorf("%q, %q, %v", names(got), got.Warnings, err)
	}
}

func TestSingle(t *testing.T) {
	for text, want := range map[string]string{
		utf16("---\na: &r {b: 1}\nc: {<<: *r, b: null}\n---\n"): `{"a":{"b":1},"c":{"b":null}}`,
		"a: 1\n---\nb: 2\n": "line 3: a second document; only one is read",
		"\na: 1\na: 2\n":    `line 3: the key "a" is given twice`,
	} {
		got, err := Single([]byte(text))
		if err != nil {
			got = []byte(err.Error())
		}
		if string(got) != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}

// Whatever stands before it, an object at the end of a file is read, or there is an error.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", inYAML("a"), inJSON("a") + inJSON("b"), "Pulled: a\nDigest: b\n", "NAME: a\n---\n# Source: x\nNOTES:\n", "%YAML", "a: &a [*a]", "--- |"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := Parse("f", []byte("# UTF-8\n"+text+"\n---\n"+inYAML("last")))
		if err == nil && !strings.HasSuffix(names(got), "last") {
			t.Errorf("read %q", names(got))
		}
	})
}
