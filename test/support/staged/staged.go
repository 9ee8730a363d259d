// Package staged shows what "git add -A" would commit of a folder.
package staged

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Files makes dir a repository, runs "git add -A" in it, and returns the content of each staged file by its path. No
// setting of the user hides a file.
func Files(t testing.TB, dir string) map[string]string {
	t.Helper()
	git := func(args ...string) string {
		options := []string{"-C", dir, "-c", "core.excludesFile=" + os.DevNull}
		out, err := exec.Command("git", append(options, args...)...).Output()
		if err != nil {
			t.Fatalf("git %s: %v", args[0], err)
		}
		return string(out)
	}
	git("init", "--quiet")
	git("add", "-A")
	files := map[string]string{}
	for path := range strings.FieldsFuncSeq(git("ls-files", "-z"), func(r rune) bool { return r == 0 }) {
		files[path] = git("show", ":"+path)
	}
	return files
}
