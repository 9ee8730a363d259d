package main

import (
	"bytes"
	"context"
	"io"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/plimsoll/plimsoll/internal/display/screen"
)

// stage is where progress and notices go. While a full screen is up, it holds the text back for when the screen is gone, so that the
// terminal then has the same lines as without one.
type stage struct {
	to io.Writer

	mu      sync.Mutex
	program *tea.Program // nil: no screen
	done    chan struct{}
	held    bytes.Buffer
}

// Write implements io.Writer.
func (s *stage) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.program == nil {
		return s.to.Write(text)
	}
	go s.program.Send(screen.Notice(text)) // which waits for the screen, and the screen may wait for this
	return s.held.Write(text)
}

// shown takes lines that the screen has in its own way.
type shown struct{ *stage }

// Write implements io.Writer.
func (s shown) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.program == nil {
		return s.to.Write(text)
	}
	return s.held.Write(text)
}

// begin puts up a screen, which takes the events that send gets. The caller calls end.
func (s *stage) begin(p *tea.Program) (send func(tea.Msg)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	done, events := make(chan struct{}), make(chan tea.Msg, 100)
	s.program, s.done = p, done
	go func() {
		defer close(done)
		_, _ = p.Run() // without its screen the run goes on, and the lines appear at its end
	}()
	go func() {
		for {
			select {
			case e := <-events:
				p.Send(e)
			case <-done:
				return
			}
		}
	}()
	return func(e tea.Msg) {
		select {
		case events <- e:
		default: // a terminal that stands still must not hold up the load
		}
	}
}

// end takes the screen down, restores the terminal and writes what was held back. Without a screen it does nothing.
func (s *stage) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.program == nil {
		return
	}
	go s.program.Send(tea.Quit()) // Program.Quit does nothing before the screen is up, and waits for one that hangs
	select {
	case <-s.done:
	case <-time.After(time.Second): // it hangs, but the terminal must be restored
		s.program.Kill()
	}
	s.program = nil
	_, _ = s.held.WriteTo(s.to)
}

// showTrials puts up a screen for trials if it fits; send is nil if not.
func (a *app) showTrials(model screen.Trials) (send func(tea.Msg)) {
	if a.stage == nil || a.settings.Quiet || a.settings.Plain || a.settings.Color == "never" || a.inCI() || !fits(a.Err, a.lookupEnv) {
		return nil
	}
	model.Stop = interruptSelf
	p := a.newProgram(context.Background(), a.Err, model)
	return a.stage.begin(p)
}

func (a *app) inCI() bool {
	in, _ := a.lookupEnv("CI")
	return in != ""
}
