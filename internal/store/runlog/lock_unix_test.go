//go:build unix

package runlog

import (
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// A child has a copy of each descriptor from its fork until its exec.
func TestAClosedLogIsFreeAlthoughAChildSharesItsFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "run.plimsoll")
	log, err := Create(path, Header{})
	if err != nil {
		t.Fatal(err)
	}
	shared, err := unix.Dup(int(log.file.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(shared)
	if err := log.Close(); err != nil {
		t.Fatal(err)
	}
	if log, _, err = Resume(path); err != nil {
		t.Fatal(err)
	}
	_ = log.Close() // nothing was written
}
