package savefile

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"
)

func TestReplaceKeepsWhatIsThere(t *testing.T) {
	t.Chdir(t.TempDir())
	defer syscall.Umask(syscall.Umask(0o027))
	if err := errors.Join(syscall.Mkfifo("pipe", 0o600), os.WriteFile("private", nil, 0o600), os.WriteFile("target", []byte("an older text"), 0o600),
		os.Symlink("target", "link")); err != nil {
		t.Fatal(err)
	}
	piped := make(chan []byte)
	go func() {
		text, _ := os.ReadFile("pipe") // an error gives another text
		piped <- text
	}()
	for path, want := range map[string]fs.FileMode{"pipe": fs.ModeNamedPipe | 0o600, "private": 0o600, "link": fs.ModeSymlink | 0o777, "new": 0o640} {
		if err := Replace(path, []byte("report")); err != nil {
			t.Fatal(err)
		}
		if info, err := os.Lstat(path); err != nil || info.Mode() != want {
			t.Fatalf("%s is %v, want %v; %v", path, info.Mode(), want, err)
		}
	}
	if linked, err := os.ReadFile("target"); string(linked) != "report" || string(<-piped) != "report" {
		t.Errorf("the link's target holds %q, or the pipe got something else; %v", linked, err)
	}
}

// A limit on the size of files stands in for a full disk.
func TestAFullDiskLeavesNoHalfOfAFile(t *testing.T) {
	t.Chdir(t.TempDir())
	var usual syscall.Rlimit
	if err := errors.Join(Create("old", []byte("mine")), syscall.Getrlimit(syscall.RLIMIT_FSIZE, &usual)); err != nil {
		t.Fatal(err)
	}
	const room = 1 << 20 // the test's own log has to fit
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: room, Max: usual.Max}); err != nil {
		t.Fatal(err)
	}
	tooLarge := make([]byte, room+1)
	created := Create("new", tooLarge)
	replaced := Replace("old", tooLarge)
	if err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &usual); err != nil {
		t.Fatal(err)
	}
	if !errors.Is(created, syscall.EFBIG) || !errors.Is(replaced, syscall.EFBIG) {
		t.Errorf("Create returned %v and Replace %v, want that the file is too large", created, replaced)
	}
	left, _ := os.ReadDir(".")
	if old, _ := os.ReadFile("old"); len(left) != 1 || string(old) != "mine" {
		t.Errorf("the folder has %v, and the old file %d bytes", left, len(old))
	}
}
