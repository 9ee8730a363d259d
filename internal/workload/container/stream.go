package container

import (
	"bufio"
	"context"
	"errors"
	"io"
	"iter"
	"strings"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"
)

// stream is the standard input and output of a process in a container.
type stream struct {
	*io.PipeReader
	connection client.HijackedResponse
	// said is the beginning of its standard error, once done is closed.
	said beginning
	done chan struct{}
}

func newStream(connection client.HijackedResponse) *stream {
	out, in := io.Pipe()
	s := &stream{PipeReader: out, connection: connection, done: make(chan struct{})}
	go func() {
		defer close(s.done)
		_, err := stdcopy.StdCopy(in, &s.said, connection.Reader)
		_ = in.CloseWithError(err)
	}()
	return s
}

func (s *stream) Write(b []byte) (int, error) { return s.connection.Conn.Write(b) }

func (s *stream) end() {
	_ = s.connection.CloseWrite() // the process may have ended
	s.connection.Close()
	_ = s.PipeReader.Close()
}

// Close returns what the process wrote to its standard error.
func (s *stream) Close() error {
	s.end()
	<-s.done
	if text := strings.TrimSpace(string(s.said)); text != "" {
		return errors.New(strings.TrimPrefix(text, "plimsoll: "))
	}
	return nil
}

// beginning keeps the first bytes that are written to it.
type beginning []byte

func (b *beginning) Write(more []byte) (int, error) {
	const most = 1000
	*b = append(*b, more[:min(len(more), most-len(*b))]...)
	return len(more), nil
}

// exec starts a command in a container.
func (e *Engine) exec(ctx context.Context, id string, input bool, command ...string) (run string, _ *stream, err error) {
	made, err := e.api.ExecCreate(ctx, id, client.ExecCreateOptions{Cmd: command, AttachStdin: input, AttachStdout: true, AttachStderr: true})
	if err != nil {
		return "", nil, err
	}
	attached, err := e.api.ExecAttach(ctx, made.ID, client.ExecAttachOptions{})
	if err != nil {
		return "", nil, err
	}
	return made.ID, newStream(attached.HijackedResponse), nil
}

// longestLine of a log is many times a row of a sidecar.
const longestLine = 4 << 20

// lines of a container's log end early if it can't be read. The log of a container with a terminal has no frames.
func (e *Engine) lines(ctx context.Context, id string, terminal bool, options client.ContainerLogsOptions) iter.Seq[string] {
	options.ShowStdout, options.ShowStderr = true, true
	return func(yield func(string) bool) {
		log, err := e.api.ContainerLogs(ctx, id, options)
		if err != nil {
			return
		}
		defer func() { _ = log.Close() }()
		lines := bufio.NewScanner(log)
		if !terminal {
			out, in := io.Pipe()
			defer func() { _ = out.Close() }()
			go func() {
				_, err := stdcopy.StdCopy(in, in, log)
				_ = in.CloseWithError(err)
			}()
			lines = bufio.NewScanner(out)
		}
		for lines.Buffer(nil, longestLine); lines.Scan() && yield(lines.Text()); {
		}
	}
}
