package runlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/plimsoll/plimsoll/trial"
)

// Log is a run log open for appending, locked until Close. It is for one goroutine.
type Log struct {
	file *os.File
	// end is the length of all whole records, in bytes; records and trials count them.
	end     int64
	records uint32
	trials  int
	// broken is why nothing more may be appended.
	broken error
}

// Create makes the log at path, with its folder. If path exists, it returns ErrExists.
func Create(path string, header Header) (*Log, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, fmt.Errorf("create run log: %w", err)
	}
	l, err := openLocked(path, os.O_RDWR|os.O_CREATE|os.O_EXCL)
	if errors.Is(err, os.ErrExist) {
		return nil, fmt.Errorf("create run log %s: %w", path, ErrExists)
	}
	if err != nil {
		return nil, fmt.Errorf("create run log: %w", err)
	}
	header.Format = formatVersion
	if err := l.begin(path, header); err != nil {
		return nil, fmt.Errorf("create run log %s: %w", path, errors.Join(err, l.Close(), os.Remove(path)))
	}
	return l, nil
}

// begin writes the header and syncs the file and its name.
func (l *Log) begin(path string, header Header) error {
	if err := l.append(payload{Header: &header}); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// Replace makes the log hold only this header and these trials. If the process dies meanwhile, the file holds either
// all of the old content or all of the new.
func (l *Log) Replace(header Header, trials []trial.Trial) error {
	path := l.file.Name()
	next, err := Create(path+".new", header)
	if err != nil {
		return err
	}
	for _, t := range trials {
		err = errors.Join(err, next.Append(t))
	}
	if err = errors.Join(err, next.Close()); err != nil {
		return errors.Join(err, os.Remove(path+".new"))
	}
	if err := errors.Join(l.Close(), os.Rename(path+".new", path)); err != nil { // Windows replaces no open file
		return fmt.Errorf("replace run log: %w", err)
	}
	reopened, _, err := Resume(path)
	if err == nil {
		*l = *reopened
	}
	return err
}

// Append returns once trial is on the disk. After an error the log is as it was before; if even that fails, every later Append
// fails too. Trials must come in order.
func (l *Log) Append(tr trial.Trial) error {
	if tr.Number != l.trials+1 {
		return fmt.Errorf("append to run log: trial %d where trial %d belongs", tr.Number, l.trials+1)
	}
	if err := l.appendNamed(fmt.Sprintf("trial %d", tr.Number), payload{Trial: &tr}); err != nil {
		return err
	}
	l.trials++
	return nil
}

// AppendExtra writes one of Contents.Extra. Its number is the caller's to choose.
func (l *Log) AppendExtra(tr trial.Trial) error {
	return l.appendNamed(fmt.Sprintf("trial %d", tr.Number), payload{Extra: &tr})
}

// AppendResult writes the step that ended the search. More trials may follow if the search is resumed.
func (l *Log) AppendResult(step trial.Step) error {
	if step.Result == nil {
		return errors.New("append to run log: a step without a result")
	}
	return l.appendNamed("result", payload{Result: &step})
}

// AppendBeside writes Contents.Coexistence, after a result.
func (l *Log) AppendCoexistence(verdict []byte) error {
	if len(verdict) == 0 {
		return errors.New("append to run log: a verdict on coexistence without a text")
	}
	return l.appendNamed("the verdict on coexistence", payload{Coexistence: verdict})
}

// AppendReport writes Contents.Report. It is the last record of a run: whatever is appended later outdates it.
func (l *Log) AppendReport(report []byte) error {
	if len(report) == 0 {
		return errors.New("append to run log: the report is empty")
	}
	return l.appendNamed("the report", payload{Report: report})
}

// appendNamed says in its error what could not be appended.
func (l *Log) appendNamed(what string, p payload) error {
	if err := l.append(p); err != nil {
		return fmt.Errorf("append %s to %s: %w", what, l.file.Name(), err)
	}
	return nil
}

func (l *Log) append(p payload) error {
	if l.broken != nil {
		return l.broken
	}
	encoded, err := encode(p)
	if err != nil {
		return err
	}
	record, err := frame(l.records, encoded)
	if err != nil {
		return err
	}
	if _, err := l.file.WriteAt(record, l.end); err != nil {
		return errors.Join(err, l.rollBack())
	}
	if err := l.file.Sync(); err != nil {
		// After a failed fsync the kernel may drop the pages and report success next time.
		err = errors.Join(err, l.rollBack())
		l.broken = fmt.Errorf("the log is closed to writing after: %w", err)
		return err
	}
	l.end += int64(len(record))
	l.records++
	return nil
}

// rollBack cuts the file back to its whole records.
func (l *Log) rollBack() error {
	err := l.file.Truncate(l.end)
	if err == nil {
		err = l.file.Sync()
	}
	if err != nil {
		l.broken = fmt.Errorf("the log is closed to writing: cut back to %d bytes: %w", l.end, err)
	}
	return l.broken
}

// Close releases the lock. Everything appended is on the disk already.
func (l *Log) Close() error {
	unlock(l.file)
	return l.file.Close()
}

// openLocked opens path and takes its lock without waiting.
func openLocked(path string, flag int) (*Log, error) {
	f, err := os.OpenFile(path, flag, 0o644)
	if err != nil {
		return nil, err
	}
	if err := lock(f); err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, errors.Join(err, f.Close()))
	}
	return &Log{file: f}, nil
}
