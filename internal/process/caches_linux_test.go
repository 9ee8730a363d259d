package process

import (
	"bufio"
	"errors"
	"os/exec"
	"strconv"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

// runningAs starts a shell that waits, and has this command line but for its own script.
func runningAs(t *testing.T, name string, arguments ...string) *process {
	t.Helper()
	shell := exec.Command("sh", append([]string{"-c", "echo; read line", name}, arguments...)...)
	shell.Args[0] = name
	in, inErr := shell.StdinPipe()
	out, outErr := shell.StdoutPipe()
	if err := errors.Join(inErr, outErr, shell.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = in.Close()
		_ = shell.Wait() // read fails at the end of its input
	})
	if _, err := bufio.NewReader(out).ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return &process{dir: "/proc/" + strconv.Itoa(shell.Process.Pid)}
}

func TestTheCacheOfARunningProcess(t *testing.T) {
	redis := runningAs(t, "redis-server", "--maxmemory", "100mb")
	redis.read("/usr/bin/redis-server", scenarios.GiB)
	if saving := redis.runtime.Saving; saving == nil || saving.Amount != 100<<20 {
		t.Errorf("Redis: %+v", redis.runtime)
	}
	database := runningAs(t, "mysqld", "--innodb-buffer-pool-size=1536M")
	for executable, mib := range map[string]int64{"/usr/sbin/mysqld": 2048, "/usr/sbin/mariadbd": 1536} {
		database.read(executable, scenarios.GiB)
		if got := database.runtime.Cache; got.Amount != mib<<20 {
			t.Errorf("%s: %+v", executable, got)
		}
	}
}
