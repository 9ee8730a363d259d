package local

import (
	"bufio"
	"io"
	"strings"
	"sync"

	"github.com/plimsoll/plimsoll/internal/display/redact"
)

const (
	// keptLines of output go into an exit.
	keptLines = 20
	// keptBytes of a line; the rest is cut off.
	keptBytes = 512
)

// output keeps the last lines that a container wrote.
type output struct {
	secrets *redact.Filter

	mu    sync.Mutex
	lines []string
}

// readFrom needs little memory, whatever r returns.
func (o *output) readFrom(r io.Reader) {
	lines := bufio.NewReaderSize(r, 16*keptBytes)
	for {
		line, err := lines.ReadSlice('\n')
		if len(line) > 0 {
			o.keep(string(line))
		}
		for err == bufio.ErrBufferFull {
			_, err = lines.ReadSlice('\n')
		}
		if err != nil {
			return
		}
	}
}

func (o *output) keep(line string) {
	line = strings.ToValidUTF8(strings.TrimRight(line, "\r\n"), "�")
	line = o.secrets.Foreign(line)
	if len(line) > keptBytes {
		line = strings.ToValidUTF8(line[:keptBytes], "") + "…"
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lines = append(o.lines, line)
	if len(o.lines) > keptLines {
		o.lines = o.lines[1:]
	}
}

// last returns the lines kept, oldest first.
func (o *output) last() []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return append([]string(nil), o.lines...)
}
