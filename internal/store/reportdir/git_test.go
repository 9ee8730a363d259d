package reportdir

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/savefile"
	"github.com/plimsoll/plimsoll/test/support/staged"
)

func TestGitIgnoresReportsAndNoFileOfTheUser(t *testing.T) {
	for name, c := range map[string]struct {
		dir Dir
		// before is a file that is there before the run; it may be empty. The user writes notes.md after the run.
		before string
		want   []string
	}{
		"the default":             {Default, "", nil},
		"an earlier release's":    {Default, Default + "/comment.md", nil},
		"a new folder":            {"out", "", []string{"out/notes.md"}},
		"a folder of the user":    {"docs", "docs/a.md", []string{"docs/.gitignore", "docs/a.md", "docs/notes.md"}},
		"the working directory":   {".", "main.go", []string{".gitignore", "main.go", "notes.md"}},
		"the user's own patterns": {".", ".gitignore", []string{".gitignore", "latest", "notes.md", ReportName}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if c.before != "" {
				if err := savefile.Create(c.before, []byte("mine\n")); err != nil {
					t.Fatal(err)
				}
			}
			folder, err := c.dir.New()
			if err != nil {
				t.Fatal(err)
			}
			err = errors.Join(rendered{ReportName: []byte("{}")}.write(folder, string(c.dir)),
				os.WriteFile(filepath.Join(string(c.dir), "notes.md"), nil, 0o644))
			if err != nil {
				t.Fatal(err)
			}
			files := staged.Files(t, ".")
			if got := slices.Sorted(maps.Keys(files)); !slices.Equal(got, c.want) {
				t.Errorf("Git stages %q, want %q", got, c.want)
			}
			if text, isStaged := files[c.before]; isStaged && text != "mine\n" {
				t.Errorf("%s now has %q", c.before, text)
			}
		})
	}
}
