package input

import (
	"io"
	"os"
	"strings"
)

// IsPipe reports whether the file can be read only once: standard input, a named pipe, or what <(command) stands for.
func IsPipe(name string) bool {
	if IsStdin(name) || strings.HasPrefix(name, "/dev/fd/") {
		return true
	}
	info, err := os.Stat(name)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}

// IsStdin reports whether name is one of the names of standard input.
func IsStdin(name string) bool {
	return name == Stdin || name == "/dev/stdin" || name == "/dev/fd/0"
}

// Piped has the content of the pipes that were read already, by their names. It may be nil.
type Piped map[string][]byte

// ReadBytes returns the content of a pipe that was read already, and reads any other file.
func (p Piped) ReadBytes(name string, stdin io.Reader, limit int64) ([]byte, error) {
	saved, isRead := p[name]
	switch {
	case !isRead:
		return ReadBytes(name, stdin, limit)
	case int64(len(saved)) > limit:
		return nil, named(name, TooLargeError{limit})
	}
	return saved, nil
}
