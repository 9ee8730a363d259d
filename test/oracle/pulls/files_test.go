package pulls

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"
)

// must ends the test if there is an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readFile returns the text of a file.
func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

// writeFile writes a file, and makes its folder if that is missing.
func writeFile(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

// render returns a template of testdata with these values.
func render(t *testing.T, name string, values map[string]any) string {
	t.Helper()
	parsed, err := template.ParseFiles(filepath.Join("testdata", name))
	must(t, err)
	var text strings.Builder
	must(t, parsed.Option("missingkey=error").Execute(&text, values))
	return text.String()
}
