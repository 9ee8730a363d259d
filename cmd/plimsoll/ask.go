package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/plimsoll/plimsoll/internal/allow"
)

// ask is a session.Ask.
func (a *app) ask(ctx context.Context) error {
	return agreed(a.prompt(ctx, "Continue? [y/N] "))
}

func agreed(answer string, err error) error {
	if err == nil && !strings.EqualFold(answer, "y") && !strings.EqualFold(answer, "yes") {
		return errNotConfirmed
	}
	return err
}

var errNotConfirmed = errors.New("not confirmed; nothing was changed")

func (a *app) prompt(ctx context.Context, question string) (string, error) {
	if in, isFile := a.In.(*os.File); !isFile || !term.IsTerminal(int(in.Fd())) {
		return "", allow.ErrNobodyToAsk
	}
	fmt.Fprint(a.Err, question)
	return a.readAnswer(ctx)
}

// readAnswer takes an interrupt for a no. Nothing can end a read from a terminal, so the goroutine may outlive it.
func (a *app) readAnswer(ctx context.Context) (string, error) {
	answer := make(chan string, 1)
	go func() {
		defer close(answer)
		if line, err := bufio.NewReader(a.In).ReadString('\n'); err == nil {
			answer <- strings.TrimSpace(line)
		}
	}()
	select {
	case <-ctx.Done():
	case line, ok := <-answer:
		if ok {
			return line, nil
		}
	}
	return "", errNotConfirmed
}
