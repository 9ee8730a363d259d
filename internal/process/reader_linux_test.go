package process

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestCeilingOfAJVM(t *testing.T) {
	classes, file := holder(t), write(t, "options", "# of the image\n-Xmx96m\n")
	long := "-Dlong=" + strings.Repeat("x", 2000)
	for _, c := range []struct {
		name, script string
		ceiling      scenarios.Bytes // in MiB, under a limit of 1Gi; 0: only assumed
		source       string
	}{
		{"a start script", "HEAP=80m; java -Xmx$HEAP Holder 1 -Xmx1g", 80, "-Xmx80m"},
		{"a variable", "export JAVA_OPTS=-Xmx1g JAVA_TOOL_OPTIONS=-Xmx80m; java Holder 1", 80, "-Xmx80m"},
		{"a file", "java -Xmx80m @" + file + " Holder 1", 96, "-Xmx96m"},
		{"long arguments", "java " + long + " -XX:+UseParallelGC -Xmx80m Holder 1", 80, "-Xmx80m"},
		{"a file after them", "java " + long + " -XX:+UseG1GC -Xmx80m @" + file + " Holder 1", 96, "own figure"},
		{"a share of something else", "java -XX:+UseSerialGC -XX:MaxRAM=800m Holder 1", 200, "own figure"},
		{"no counters", "java -XX:+PerfDisableSharedMem -Xmx80m Holder 1", 80, "-Xmx80m"},
		{"a file and no counters", "java -XX:-UsePerfData @" + file + " Holder 1", 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := start(t, []string{"CLASSPATH=" + classes}, "sh", "-c", strings.Replace(c.script, "java ", "exec java ", 1)).runtime(scenarios.GiB)
			if got == nil || got.Heap == nil || got.Heap.Assumed != (c.ceiling == 0) {
				t.Fatalf("got %+v", got)
			}
			h := *got.Heap
			isRight := h.Ceiling(scenarios.GiB) == c.ceiling*mib && h.Share == 0 && strings.Contains(h.Source, c.source)
			if !h.Fillable || (!h.Assumed && !isRight) {
				t.Errorf("got %+v", h)
			}
		})
	}
}

const staysUp = `console.log("ready"); setInterval(() => {}, 1000)`

func TestNoSecretLeaves(t *testing.T) {
	const secret = "hunter2"
	env := []string{"PASSWORD=" + secret, "NODE_OPTIONS=--title=node" + secret + " --max-old-space-size=70", "JAVA_TOOL_OPTIONS=-Dkey=" + secret,
		runtimes.FillVariable + "=-Dtoken=" + secret + " -Xmx64m -Dx=-Xmx" + secret + " -XX:+UseSerialGC"}
	for _, command := range [][]string{{"java", "-cp", holder(t), "-Dpassword=" + secret, "Holder", "1", secret}, {"node", "-e", staysUp, secret}} {
		t.Run(command[0], func(t *testing.T) {
			got := start(t, env, command...).runtime(scenarios.GiB)
			text, err := json.Marshal(got)
			if err != nil || got == nil || got.Heap == nil || got.LastOptions != "-Xmx64m -XX:+UseSerialGC" || strings.Contains(string(text), secret) {
				t.Errorf("%s, %v", text, err)
			}
		})
	}
}

func TestOtherRuntimes(t *testing.T) {
	const shell = "trap exit TERM; echo ready; while :; do sleep 1 & wait; done" // no exec: during one, a process has no variables
	script := start(t, nil, "sh", "-c", shell)
	if script.look(scenarios.GiB) != nil {
		t.Error("a process that may be a passing probe was read")
	}
	if got := script.look(scenarios.GiB); got == nil || got.Heap != nil {
		t.Errorf("a shell has %+v", got)
	}
	for _, c := range []struct {
		name         string
		env, command []string
		ceiling      scenarios.Bytes // in MiB, under a limit of 1Gi; -1: only assumed
	}{
		{"variables alone", []string{"JAVA_OPTS=-Xmx1g", "NODE_ENV=test", "GOMEMLIMIT=90MiB"}, []string{"sh", "-c", shell}, 0},
		{"Go's variables", []string{"GOMEMLIMIT=90MiB", "GOGC=off"}, []string{"sh", "-c", shell}, 90},
		{"Node.js", nil, []string{"node", "-e", staysUp}, 608},
		{"its option", nil, []string{"node", "--max-old-space-size=70", "-e", staysUp}, 70},
		{"hidden by a title", nil, []string{"node", "--max-old-space-size=70", "-e", `process.title = "shop"; ` + staysUp}, -1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var ceiling scenarios.Bytes
			if h := start(t, c.env, c.command...).runtime(scenarios.GiB, script.pid).Heap; h != nil && h.Assumed {
				ceiling = -1
			} else if h != nil {
				ceiling = h.Ceiling(scenarios.GiB) / mib
			}
			if ceiling != c.ceiling {
				t.Errorf("got %d, want %d", ceiling, c.ceiling)
			}
		})
	}
}

func TestDotNet(t *testing.T) {
	tier.E2E(t)
	root, _ := filepath.Abs("../../.cache/oracle/dotnet")
	app := t.TempDir()
	if err := os.CopyFS(app, os.DirFS(root+"/app")); err != nil {
		t.Skip("needs what test/oracle/services/dotnet/install.sh installs")
	}
	config := content(app + "/server.runtimeconfig.json")
	config = strings.Replace(config, `"configProperties": {`, `"configProperties": {"System.GC.HeapHardLimitPercent": 40,`, 1)
	if err := os.WriteFile(app+"/server.runtimeconfig.json", []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]float64{"./server": 0.4, root + "-sdk/lib/dotnet/dotnet server.dll": 0.4, "env DOTNET_GCHeapHardLimitPercent=32 ./server": 0.5} {
		words := strings.Fields(command)
		cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
		cmd.Dir, cmd.Env = app, append(os.Environ(), "PORT=0", "DOTNET_ROOT="+root, "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
		if got := run(t, cmd, "info: ").runtime(scenarios.GiB); got == nil || got.Heap == nil || got.Heap.Share != want || got.Heap.Fillable {
			t.Errorf("%s: %+v", command, got)
		}
	}
}
