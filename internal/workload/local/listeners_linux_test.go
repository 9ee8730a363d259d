package local

import (
	"net"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func doubtOf(l *Local) string {
	if all := l.Doubts(); len(all) > 0 {
		return all[0].Text
	}
	return ""
}

// What docker run does: the command waits, and somebody else answers.
func TestAnswersFromOutside(t *testing.T) {
	file := as("client")
	file.Workload.Readiness.HTTPPath = ""
	l := open(t, file)
	if _, err := l.Apply(t.Context(), limits(0, 0), true); err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", l.Instances()[0].Address)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if _, ready, err := l.AwaitReady(t.Context()); !ready || err != nil {
		t.Fatalf("ready %v, %v", ready, err)
	}
	eventually(t, "a doubt", func() bool { return strings.Contains(doubtOf(l), "runs outside the limits") }) // once the client has its socket
}

func TestListensOnAnotherPort(t *testing.T) {
	file := demo()
	file.Workload.Containers[0].Env = []scenarios.Variable{{Name: "PORT", Value: scenarios.NewSecret("0")}} // any free one
	file.Workload.Startup = 300 * time.Millisecond
	l := open(t, file)
	if begin(t, l, 0, 0) {
		t.Fatal("Ready")
	}
	eventually(t, "a doubt", func() bool {
		why := doubtOf(l)
		return strings.Contains(why, "it listens on 127.0.0.1:") && strings.Contains(why, "workload.port")
	})
}

func TestListensWhereItShould(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("there is no shell, as in the VM of make test-v2")
	}
	file := demo()
	c := &file.Workload.Containers[0]
	c.Env = []scenarios.Variable{{Name: "SERVER_PORT", Value: scenarios.NewSecret("${PORT}")}}
	c.Command = append([]string{"sh", "-c", `PORT=$SERVER_PORT exec "$0" "$@"`}, c.Command...)
	l := open(t, file)
	mustBegin(t, l, 0, 0)
	if why := doubtOf(l); why != "" {
		t.Errorf("doubt: %q", why)
	}
	l.replicas[0].address = "127.0.0.1:1" // as if the worker that served had been killed, and another port were still open
	if why := doubtOf(l); why != "" {
		t.Errorf("doubt of a service that was Ready: %q", why)
	}
}
