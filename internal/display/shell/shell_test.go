package shell

import (
	"os/exec"
	"testing"
)

func TestShellReadsWhatWasQuoted(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs a shell")
	}
	for _, text := range []string{"", "deploy/web", "-n", "a b", "it's", "$(id)", "`id`", "a\nb", `\"`, "~", "*", "a;b", "é"} {
		for _, word := range []string{Word(text), Quote(text)} {
			out, err := exec.CommandContext(t.Context(), "sh", "-c", "printf '<%s>' "+word).Output()
			if err != nil || string(out) != "<"+text+">" {
				t.Errorf("%s is read as %s (%v), want <%s>", word, out, err, text)
			}
		}
	}
}
