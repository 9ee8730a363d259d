package process

import (
	"strings"
	"testing"
)

// These processes never get the signal, so none of them opens an inspector.
func TestInspectorIsKnownToOpenOnLoopback(t *testing.T) {
	const everywhere = "--inspect-port=0.0.0.0:9229"
	script := write(t, "inspector.js", staysUp)
	for _, c := range []struct {
		name, variable string
		arguments      []string
		want           bool
	}{
		{"no option", "", []string{script}, true},
		{"the usual address", "--inspect-port=127.0.0.1:9229", []string{script}, true},
		{"a harmless file", "", []string{"--env-file=" + write(t, ".env", "PORT=80"), script}, true},
		{"a variable", everywhere, []string{script}, false},
		{"quotes", `--inspect"-port=[::]:9229"`, []string{script}, false},
		{"two words", "", []string{"--inspect_port", "0.0.0.0", script}, false},
		{"the old name", "--inspect-port=9229", []string{"--debug-port=0.0.0.0:9230", script}, false},
		{"a file", "", []string{"--env-file", write(t, ".env", "NODE_OPTIONS="+everywhere), script}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var env []string
			if c.variable != "" {
				env = append(env, "NODE_OPTIONS="+c.variable)
			}
			r := start(t, env, append([]string{"node"}, c.arguments...)...)
			if got := !namesOtherAddress("/proc/" + r.pid); got != c.want {
				t.Errorf("got %t", got)
			}
		})
	}
}

func TestCommandBehindATitle(t *testing.T) {
	titled := write(t, "titled.js", `process.title = "next-server (v15)"; `+staysUp)
	command := "node --max-old-space-size=70 " + titled
	for script, want := range map[string]bool{
		command:                              true,
		"migrate && A='b c' " + command:      true,
		"node " + titled:                     false, // it is too short for this process
		"./start.sh":                         false,
		`node --title="a" -- bin/next start`: false,
	} {
		r := start(t, []string{"npm_lifecycle_script=" + script}, strings.Fields(command)...)
		if got, known := nodeCommand("/proc/" + r.pid); known != want || (known && strings.Join(got, " ") != command) {
			t.Errorf("%s gives %q, %t", script, got, known)
		}
	}
}
