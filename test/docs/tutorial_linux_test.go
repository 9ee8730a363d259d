package docs

import (
	"bytes"
	"flag"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const clusterTutorial = "../../docs/tutorial-cluster.md"

var tutorialFolder = flag.String("tutorial", "", "follow the cluster tutorial in this folder, which must be new")

// tutorialPart is a command, or what the last one prints.
var tutorialPart = regexp.MustCompile("(?m)^    (\\S.*)$|^```text\n(?s:.*?)^```$")

// TestTutorialInACluster types each command as it stands, and writes the results into the page.
func TestTutorialInACluster(t *testing.T) {
	if *tutorialFolder == "" {
		t.Skip("it takes 20 minutes: make tutorial")
	}
	must(t, os.Mkdir(*tutorialFolder, 0o755))
	r, team := newReader(t, nil), newTeam(t)
	r.dir = *tutorialFolder
	const identity = "git config --global user.name a && git config --global user.email a@example.com"
	if code, printed := r.sh(t, identity); code != 0 {
		t.Fatal(printed)
	}
	page, err := os.ReadFile(clusterTutorial)
	must(t, err)
	var result string
	filled := tutorialPart.ReplaceAllStringFunc(string(page), func(part string) string {
		line, isCommand := strings.CutPrefix(part, "    ")
		if !isCommand {
			return "```text\n" + strings.Trim(result, "\n") + "\n```"
		}
		var code int
		code, result = r.typeAtTerminal(t, line, team.env)
		tooEarly := code == 3 && strings.HasPrefix(line, "plimsoll verify") && strings.Contains(result, "oo early")
		if code != 0 && !tooEarly {
			t.Errorf("%s: exit code %d", line, code)
		}
		if strings.Contains(line, "--pull-request") {
			team.merge()
		}
		return part
	})
	must(t, os.WriteFile(clusterTutorial, []byte(filled), 0o644))
}

// typeAtTerminal agrees to any plan. The result is the standard output.
func (r *reader) typeAtTerminal(t *testing.T, line string, env []string) (code int, result string) {
	// script gives all three streams the terminal, so the standard output leaves by its standard error, kept as 3.
	const onTerminal = `exec script -qefc "stty cols 120; { $0; } >&3" /dev/null 3>&2`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", onTerminal, line)
	cmd.Dir, cmd.Env = r.dir, slices.Concat(r.env, env, []string{"TERM=dumb", "SHELL=/bin/sh"})
	keys, err := cmd.StdinPipe()
	must(t, err)
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = io.MultiWriter(t.Output(), &agreeing{keys: keys}), &out
	t.Log(line)
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	t.Log("\n" + out.String())
	return cmd.ProcessState.ExitCode(), out.String()
}

// agreeing reads a terminal, and answers yes.
type agreeing struct {
	keys io.Writer
	seen []byte
}

func (a *agreeing) Write(text []byte) (_ int, err error) {
	a.seen = append(a.seen, text...)
	if bytes.HasSuffix(a.seen, []byte("[y/N] ")) {
		_, err = io.WriteString(a.keys, "y\n")
	}
	return len(text), err
}
