package runlog

import (
	"errors"
	"fmt"
	"os"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
)

// Open reads the log at path without locking it. It returns ErrEmpty, errNewerFormat, a *damageError or a read error. A damaged last
// record is no error: see Contents.Repair.
func Open(path string) (Contents, error) {
	b, err := input.ReadBytes(path, nil, input.MaxRunLog)
	if err != nil {
		return Contents{}, fmt.Errorf("open run log: %w", err)
	}
	c, err := Parse(b)
	if err != nil {
		return Contents{}, fmt.Errorf("open run log %s: %w", path, err)
	}
	return c, nil
}

// Resume opens the log for appending, cuts off a damaged last record and returns the rest. The caller closes the log. Errors are
// those of Open, and ErrLocked while another process writes it.
func Resume(path string) (*Log, Contents, error) {
	l, err := openLocked(path, os.O_RDWR)
	if err != nil {
		return nil, Contents{}, fmt.Errorf("resume run log: %w", err)
	}
	c, err := l.recover()
	if err != nil {
		return nil, Contents{}, fmt.Errorf("resume run log %s: %w", path, errors.Join(err, l.Close()))
	}
	return l, c, nil
}

// recover reads the file and finds the place to append at.
func (l *Log) recover() (Contents, error) {
	b, err := input.ReadAll(l.file, input.MaxRunLog)
	if err != nil {
		return Contents{}, err
	}
	c, err := Parse(b)
	if err != nil {
		return Contents{}, err
	}
	l.end = int64(len(b))
	if c.Repair != nil {
		l.end = c.Repair.Offset
		if err := l.rollBack(); err != nil {
			return Contents{}, err
		}
	}
	payloads, _, err := split(b[:l.end])
	l.records = uint32(len(payloads))
	l.trials = len(c.Trials)
	return c, err
}

// Parse reads a whole log from memory. Errors as Open.
func Parse(log []byte) (Contents, error) {
	payloads, repair, err := split(log)
	if err != nil {
		return Contents{}, err
	}
	if len(payloads) == 0 {
		return Contents{}, ErrEmpty
	}
	c, end, err := assemble(payloads)
	switch {
	case errors.Is(err, errNewerFormat):
		return Contents{}, err
	case err != nil:
		// The checksums match, so a program wrote it like this. Dropping the record would hide its mistake.
		return Contents{}, &damageError{offset(payloads[:end]), err.Error()}
	}
	c.Repair = repair
	return c, nil
}

func offset(payloads [][]byte) int64 {
	return lists.Sum(payloads, func(p []byte) int64 { return headSize + int64(len(p)) })
}
