package reportdir

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"
)

func TestWriteFileKeepsWhatIsThere(t *testing.T) {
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
		if err := writeFile(path, []byte("report")); err != nil {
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
