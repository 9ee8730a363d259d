package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// visits are counted when they end, so one that times out may fall into the next stage. visitors.log has the times.
type visits struct {
	Hits   int `json:"hits"`
	Failed int `json:"failed"`
}

// crowd is the running visitors of one application.
type crowd struct {
	app, counts, log string
	process          *os.Process
	ended            chan struct{}
	taken            visits
}

// startCrowd returns when the visits have begun.
func startCrowd(app, folder string, most time.Duration) (*crowd, error) {
	c := &crowd{app: app, ended: make(chan struct{})}
	c.counts, c.log = filepath.Join(folder, "visitors.json"), filepath.Join(folder, "visitors.log")
	if err := os.Remove(c.counts); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	file, err := os.OpenFile(c.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	command := exec.Command("test/oracle/apps/visit.sh", "-for", most.String(), "-counts", c.counts, app)
	command.Stdout, command.Stderr = file, file
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a rollout goes on after Ctrl-C, and so must they
	if err := command.Start(); err != nil {
		return nil, err
	}
	c.process = command.Process
	go func() {
		_ = command.Wait() // any end before stop is a failure, which take reports
		close(c.ended)
	}()
	for {
		if _, err := c.take(); !errors.Is(err, fs.ErrNotExist) {
			return c, err
		}
	}
}

// take returns the visits since the last call.
func (c *crowd) take() (*visits, error) {
	select {
	case <-c.ended:
		return nil, fmt.Errorf("the visitors have ended too early; see %s", c.log)
	case <-time.After(time.Second): // the file is so far behind
	}
	var all map[string]visits
	if err := readJSON(c.counts, &all); err != nil {
		return nil, err
	}
	earlier := c.taken
	c.taken = all[c.app]
	return &visits{Hits: c.taken.Hits - earlier.Hits, Failed: c.taken.Failed - earlier.Failed}, nil
}

func (c *crowd) stop() {
	_ = c.process.Signal(syscall.SIGTERM) // it fails only if they have ended
	<-c.ended
}
