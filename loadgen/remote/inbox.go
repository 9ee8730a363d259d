package remote

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"
	"sync"

	"github.com/plimsoll/plimsoll/internal/input/packed"
	"github.com/plimsoll/plimsoll/loadgen/wire"
)

// entry is what an Inbox gets. One without a name only asks for the time.
type entry struct {
	Name  string `json:"name"`
	Bytes []byte `json:"bytes"`
}

// Serve is Run with entries from in, until in ends. It answers each with the time.
func (a Agent) Serve(ctx context.Context, in io.Reader) error {
	ctx, end := context.WithCancel(ctx)
	defer end()
	out := messages{wire.NewRowWriter(a.Out)}
	var entries sync.Map // the bytes of each entry, by its name
	a.Entry = func(name string) ([]byte, error) {
		if bytes, found := entries.Load(name); found {
			return bytes.([]byte), nil
		}
		return nil, os.ErrNotExist
	}
	var problem error
	var reading sync.WaitGroup
	reading.Go(func() {
		defer end()
		problem = readRows(in, func(content []byte) (bool, error) {
			var e entry
			if err := packed.Decode(content, &e); err != nil {
				return false, err
			}
			entries.Store(e.Name, e.Bytes)
			return false, out.write(wire.Message{Tick: &wire.Tick{}})
		})
	})
	err := a.run(ctx, out)
	reading.Wait()
	return errors.Join(err, problem)
}

// readRows returns nil when each returns done or in ends. It skips lines that are no rows, which a login shell may print.
func readRows(in io.Reader, each func(content []byte) (done bool, err error)) error {
	lines := bufio.NewReader(in)
	for next := int64(0); ; {
		line, err := lines.ReadString('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		r, isRow, err := wire.ParseRow(line[:len(line)-1])
		switch {
		case !isRow:
			continue
		case err != nil:
			return err
		case r.Number != next:
			return errors.New("a row is missing")
		}
		next++
		if done, err := each(r.Content); done || err != nil {
			return err
		}
	}
}
