package runlog

import (
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestDiskFull(t *testing.T) {
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, "size=1m"); err != nil {
		t.Skipf("needs to mount a small tmpfs (root): %v", err)
	}
	defer unix.Unmount(dir, 0)
	path := filepath.Join(dir, "run.plimsoll")
	large := fullHeader()
	large.RunID = strings.Repeat("x", 2<<20)
	if _, err := Create(path, large); !errors.Is(err, unix.ENOSPC) {
		t.Fatalf("a header larger than the disk: %v, want ENOSPC", err)
	}
	l, err := Create(path, fullHeader())
	if err != nil {
		t.Fatalf("Create after one that failed: %v", err)
	}
	defer l.Close()
	number := 1
	for ; err == nil && number < 100; number++ {
		err = l.Append(fullTrial(number))
	}
	if !errors.Is(err, unix.ENOSPC) {
		t.Fatalf("after trial %d: %v, want ENOSPC", number, err)
	}
	c, err := Open(path)
	if err != nil || c.Repair != nil || len(c.Trials) != number-2 {
		t.Fatalf("after a full disk: %d trials of %d, repair %v, error %v", len(c.Trials), number-2, c.Repair, err)
	}
}

func TestFileSizeLimit(t *testing.T) {
	path, before := written(t, fullTrial(1))
	l, _, err := Resume(path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	signal.Ignore(unix.SIGXFSZ)
	defer signal.Reset(unix.SIGXFSZ)
	var old unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_FSIZE, &old); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: uint64(len(before) + 100), Max: old.Max}); err != nil {
		t.Skipf("needs to lower RLIMIT_FSIZE: %v", err)
	}
	err = l.Append(fullTrial(2))
	if back := unix.Setrlimit(unix.RLIMIT_FSIZE, &old); back != nil {
		t.Fatal(back)
	}
	if err == nil {
		t.Fatal("no error from a full file")
	}
	checkGoesOn(t, l, path, before)
}

// checkGoesOn checks that a failed append left the log as before, and that appending works again.
func checkGoesOn(t *testing.T, l *Log, path string, before []byte) {
	t.Helper()
	after, err := os.ReadFile(path)
	if err != nil || string(after) != string(before) {
		t.Fatalf("a failed append left %d bytes where %d were (%v)", len(after), len(before), err)
	}
	if err := l.Append(fullTrial(2)); err != nil {
		t.Fatalf("append once there is room: %v", err)
	}
	c, err := Open(path)
	if err != nil || len(c.Trials) != 2 || c.Repair != nil {
		t.Fatalf("%d trials, repair %v, error %v; want 2 whole ones", len(c.Trials), c.Repair, err)
	}
}
