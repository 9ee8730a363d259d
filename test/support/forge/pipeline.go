package forge

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// weekly is the file of "init --ci --weekly" for either host, as far as its scripts need it.
type weekly struct {
	Env  map[string]string
	Jobs map[string]struct {
		Steps []struct {
			Run string
			Env map[string]string
		}
	}
	GitLab struct {
		Variables map[string]string
		Script    []string
	} `yaml:"weekly-sizes"`
}

// RunWeekly stands in for a runner: it runs the scripts of a weekly pipeline in a new clone, with its variables, and
// with a kubeconfig's text for its secret.
func (f *Forge) RunWeekly(t *testing.T, pipeline []byte, kubeconfig string) (code int, printed string) {
	t.Helper()
	var w weekly
	if err := yaml.Unmarshal(pipeline, &w); err != nil {
		t.Fatal(err)
	}
	script := []string{"git clone -q " + strings.Replace(f.url, "//", "//runner:"+token+"@", 1) + Repository + " ."}
	command := exec.CommandContext(t.Context(), "bash", "-e", "-o", "pipefail", "-c")
	command.Dir, command.Env = t.TempDir(), []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir()}
	expressions := strings.NewReplacer("${{ github.token }}", token, "${{ secrets.PLIMSOLL_KUBECONFIG }}", kubeconfig)
	set := func(variables map[string]string) {
		for name, value := range variables {
			command.Env = append(command.Env, name+"="+expressions.Replace(value))
		}
	}
	if set(f.Env); f.kind == GitLab {
		project := f.url + strings.TrimSuffix(Repository, ".git")
		set(map[string]string{"PLIMSOLL_KUBECONFIG": kubeconfig, "CI_PROJECT_URL": project})
		for name, value := range w.GitLab.Variables {
			set(map[string]string{name: strings.ReplaceAll(value, "$$", "$")})
		}
		script = append(append(script, "git checkout -q --detach"), w.GitLab.Script...)
	}
	set(map[string]string{"GITHUB_TOKEN": ""}) // a step has to ask for it
	set(w.Env)
	for _, step := range w.Jobs["weekly-sizes"].Steps {
		set(step.Env)
		script = append(script, step.Run)
	}
	command.Args = append(command.Args, strings.Join(script, "\n"))
	out, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	return command.ProcessState.ExitCode(), string(out)
}
