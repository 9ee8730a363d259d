package pipeline

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/plimsoll/plimsoll/internal/ci"
	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
)

// notMeasured is the exit code of a check that has no result.
const notMeasured = 3

// test builds both versions, prepares the place of the test, and runs the command in the variable CHECK.
func (j *Job) test(ctx context.Context) (result, error) {
	built, err := j.build(ctx)
	if err != nil {
		return result{}, err
	}
	check := []string{"sh", "-c", "exec " + os.Getenv("CHECK") + ` "$@"`, "sh", "--yes", "--file", j.File,
		"-o", "comment=" + commentFile, "-o", "junit=" + reportFolder + "/junit.xml"}
	if j.Base != "" { // only the hosts that the target branch accepts count, unless a maintainer has added the label
		check = append(check, "--target-branch", j.Base, "--labels", strings.Join(j.Labels, ","),
			"--hosts-label", j.Label("hosts", j.Head))
	}
	var r result
	if j.OnRunner() {
		r.Code = j.checkOnRunner(ctx, check, built.before)
	} else if r.Code, err = j.checkInCluster(ctx, check, built); err != nil {
		return result{}, err
	}
	comment, err := os.ReadFile(commentFile)
	if err != nil { // whatever has ended with this code, it was no check with a result
		return result{Code: max(r.Code, notMeasured), Comment: ci.NoResult}, nil
	}
	if r.Comment = string(comment); j.Mode == ci.Kind {
		r.Comment += "\nThis test ran in kind on a CI runner, whose CPU figures do not transfer to your nodes.\n"
	}
	return r, nil
}

// checkInCluster runs check in the user's cluster, or in a kind cluster that lives as long as the check.
func (j *Job) checkInCluster(ctx context.Context, check []string, built versions) (int, error) {
	kubeconfig := j.private["KUBECONFIG_TEXT"]
	if j.Mode == ci.Kind {
		kubeconfig = "\n" // an empty file, which kind fills
	}
	remove, err := useKubeconfig(kubeconfig, "KUBECONFIG")
	if err != nil {
		return 0, err
	}
	defer remove()
	if j.Mode == ci.Kind {
		tools, _ := filepath.Abs(".plimsoll/tools") // the script puts kind there, unless the runner has it
		if err := os.Setenv("PATH", os.Getenv("PATH")+":"+tools); err != nil {
			return 0, err
		}
		name := fmt.Sprint("plimsoll-", os.Getpid())
		defer cleanUp("sh", "-c", "kind delete cluster --name "+name)
		start := program(ctx, "sh", "-ec", ci.StartKind, "sh", name, j.Namespace, built.image, built.beforeImage)
		if err := start.Run(); err != nil {
			return 0, fmt.Errorf("kind did not start: %w", err)
		}
	}
	if built.image != "" {
		check = append(check, "--set-image", j.Container+"="+built.image)
	}
	if built.beforeImage != "" {
		check = append(check, "--before-image", j.Container+"="+built.beforeImage)
	}
	check = append(check, "--before", built.before, "--diff", reportFolder+"/values.diff")
	return codeOf(program(ctx, check...)), nil
}

// checkOnRunner runs check as root, who may write the cgroup that limits the service. A pull request is compared with
// the baseline and with the checkout in before. A push measures a new baseline.
func (j *Job) checkOnRunner(ctx context.Context, check []string, before string) int {
	if _, err := exec.LookPath("sudo"); err == nil && os.Getuid() != 0 {
		check = append([]string{"sudo", "-E", "env", "PATH=" + os.Getenv("PATH")}, check...)
		user := strconv.Itoa(os.Getuid())
		defer cleanUp("sudo", "chown", "-R", user, ".", cmp.Or(before, "."))
	}
	if before == "" {
		code := codeOf(program(ctx, append(check, "-o", "json="+baselineFile)...))
		if code != 0 {
			os.Remove(baselineFile)
		}
		return code
	}
	const baseline = ".plimsoll/baseline.json" // check goes on without this file
	if _, err := git("fetch", "-q", "--depth=1", "origin", j.BaselineBranch()); err == nil {
		text, _ := git("show", "FETCH_HEAD:baseline.json")
		_ = os.WriteFile(baseline, []byte(text), 0o644)
	}
	// If the target branch has no scenario file, or a broken one, that of the pull request serves both versions.
	file := filepath.Join(before, j.File)
	if s, err := readScenario(file); err != nil || !s.exists {
		text, _ := os.ReadFile(j.File)
		_ = os.WriteFile(file, text, 0o644)
	}
	if s, err := readScenario(file); err == nil && s.exists {
		check = append(check, "--baseline", baseline, "--before", file)
	}
	return codeOf(program(ctx, check...))
}

// useKubeconfig points KUBECONFIG at a temporary file with this text, and returns the function that removes the file.
// Without a text, the runner has to have a kubeconfig already. secret is the name under which a user stores the text.
func useKubeconfig(text, secret string) (remove func(), _ error) {
	if text == "" && os.Getenv("KUBECONFIG") == "" && !input.Exists(os.Getenv("HOME")+"/.kube/config") {
		return nil, fault.BadInput(fmt.Errorf("the job needs the secret %s, with a kubeconfig for the cluster", secret))
	}
	folder, err := os.MkdirTemp("", "plimsoll")
	if err == nil && text != "" {
		file := folder + "/kubeconfig"
		err = cmp.Or(os.Setenv("KUBECONFIG", file), os.WriteFile(file, []byte(text), 0o600))
	}
	return func() { os.RemoveAll(folder) }, err
}

// program returns a command that prints to the job's log. If the job is cancelled, the command gets a signal, and the
// time to clean up.
func program(ctx context.Context, words ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.Stdout = os.Stdout
	command.Stderr = os.Stderr
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) }
	return command
}

// cleanUp runs a command even if the job was cancelled. A failure is in the job's log, and changes no result.
func cleanUp(words ...string) { _ = program(context.Background(), words...).Run() }

// codeOf runs a command of Plimsoll, and returns its exit code.
func codeOf(command *exec.Cmd) int {
	if _ = command.Run(); command.ProcessState.ExitCode() < 0 { // it has not started, or a signal has ended it
		return notMeasured
	}
	return command.ProcessState.ExitCode()
}

// git runs Git in the current folder, and returns what it has printed.
func git(args ...string) (string, error) {
	printed, err := exec.Command("git", args...).Output()
	return strings.TrimSuffix(string(printed), "\n"), err
}
