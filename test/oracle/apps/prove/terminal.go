package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// grace is the time to clean up after Ctrl-C.
const grace = 3 * time.Minute

type ending struct {
	Exit int `json:"exit_code"`
	// TimedOut: it got SIGINT at the time limit.
	TimedOut bool `json:"timed_out"`
}

// run runs plimsoll on a terminal. COMMAND.log in the folder gets the transcript, and COMMAND.txt the standard output.
func (u user) run(ctx context.Context, folder string, limit time.Duration, args ...string) (ending, error) {
	file, err := os.Create(filepath.Join(folder, args[0]+".log"))
	if err != nil {
		return ending{}, err
	}
	defer file.Close()
	result, err := os.Create(filepath.Join(folder, args[0]+".txt"))
	if err != nil {
		return ending{}, err
	}
	defer result.Close()

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	// script gives all three streams the terminal, so the standard output leaves by its standard error, kept as 3.
	line := "stty cols 120 rows 40 noflsh; exec plimsoll " + strings.Join(args, " ") + " >&3 3>&-"
	c := exec.CommandContext(ctx, "sh", "-c", `exec script -qefc "$0" /dev/null 3>&2`, line)
	c.Dir, c.Env = filepath.Join(folder, "work"), u.environment(folder)
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // our own Ctrl-C must reach it only once
	keys, err := c.StdinPipe()
	if err != nil {
		return ending{}, err
	}
	began := time.Now()
	screen := &transcript{to: file, began: began, keys: keys, app: u.app}
	printed := &transcript{to: file, began: began, keys: io.Discard}
	c.Stdout, c.Stderr = screen, io.MultiWriter(result, printed)
	var e ending
	c.WaitDelay = grace
	c.Cancel = func() error {
		e.TimedOut = errors.Is(ctx.Err(), context.DeadlineExceeded)
		_, err := fmt.Fprint(keys, "\x03") // the terminal makes SIGINT of it
		return err
	}
	if err := c.Run(); c.ProcessState == nil {
		return e, err
	}
	e.Exit = c.ProcessState.ExitCode()
	return e, errors.Join(screen.flush(), printed.flush())
}
