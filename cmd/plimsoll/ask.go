package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/plimsoll/plimsoll/internal/session"
)

// ask is a session.Ask.
func (a *app) ask(ctx context.Context) error {
	if in, isFile := a.In.(*os.File); !isFile || !term.IsTerminal(int(in.Fd())) {
		return session.ErrNobodyToAsk
	}
	fmt.Fprint(a.Err, "Continue? [y/N] ")
	if a.saysYes(ctx) {
		return nil
	}
	return errors.New("not confirmed; nothing was changed")
}

// saysYes takes an interrupt for a no. Nothing can end a read from a terminal, so the goroutine may outlive it.
func (a *app) saysYes(ctx context.Context) bool {
	answer := make(chan string, 1)
	go func() {
		line, err := bufio.NewReader(a.In).ReadString('\n')
		if err != nil {
			line = ""
		}
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return false
	case word := <-answer:
		return word == "y" || word == "yes"
	}
}
