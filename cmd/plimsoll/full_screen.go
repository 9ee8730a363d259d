package main

import (
	"context"
	"errors"
	"io"
	"os"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"golang.org/x/term"

	"github.com/plimsoll/plimsoll/internal/display/screen"
)

// fits is true if out is a terminal that a screen fits on, and this process may use it.
func fits(out io.Writer, lookupEnv func(string) (string, bool)) bool {
	f, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) || !term.IsTerminal(int(os.Stdin.Fd())) || !foreground(f) {
		return false
	}
	kind, _ := lookupEnv("TERM")
	width, height, err := term.GetSize(int(f.Fd()))
	return kind != "dumb" && err == nil && width >= screen.LeastWidth && height >= screen.LeastHeight
}

// newProgram leaves signals to main.
func (a *app) newProgram(ctx context.Context, out io.Writer, model tea.Model) *tea.Program {
	options := []tea.ProgramOption{tea.WithContext(ctx), tea.WithInput(a.In), tea.WithOutput(out), tea.WithoutSignalHandler(), tea.WithFPS(20)}
	if a.settings.Color == "never" {
		options = append(options, tea.WithColorProfile(colorprofile.Ascii))
	}
	return tea.NewProgram(model, options...)
}

// fullScreen shows what feed sends, until the user quits, feed ends or ctx is done.
func (a *app) fullScreen(ctx context.Context, out io.Writer, model tea.Model, feed func(ctx context.Context, send func(any)) error) error {
	ctx, end := context.WithCancel(ctx)
	defer end()
	p := a.newProgram(ctx, out, model)
	fed := make(chan error, 1)
	go func() {
		fed <- feed(ctx, func(event any) { p.Send(event) })
		p.Quit()
	}()
	_, err := p.Run()
	end()
	if errors.Is(err, tea.ErrProgramKilled) { // by ctx
		err = nil
	}
	return errors.Join(err, <-fed)
}
