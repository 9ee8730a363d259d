package runlog

import (
	"errors"
	"math"
	"os"

	"golang.org/x/sys/windows"
)

// lock takes the file's lock without waiting. The error is ErrLocked if another process has it. Closing the file gives it up.
//
// Windows keeps others from reading the bytes that are locked. So this locks one byte, far behind the end of any log, and a
// report can be drawn while the run goes on.
func lock(f *os.File) error {
	farBehind := &windows.Overlapped{OffsetHigh: math.MaxInt32}
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, farBehind)
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}

// unlock does nothing, because no child shares the file, so closing gives the lock up at once.
func unlock(*os.File) {}

// syncDir does nothing: Windows can't sync a folder, and NTFS keeps its names in a journal.
func syncDir(string) error { return nil }
