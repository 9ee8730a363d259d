//go:build unix

// A small shop, to try Plimsoll on a service like many: it wants a token that expires after 30 seconds, a session, names
// that no product has yet, and JSON; and it answers from four worker processes.
//
//	go build -o bin/shop ./examples/shop
//	plimsoll tune -f examples/shop/scenarios.yaml
package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

const workers = 4

// products is the shop's database. It lives in the parent, so that all workers see the same.
type products struct {
	mu    sync.Mutex
	names map[string]bool
}

// Add sets added to false if there is a product of that name.
func (p *products) Add(name string, added *bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	*added = !p.names[name]
	p.names[name] = true
	return nil
}

func main() {
	run := parent
	if os.Getenv("SHOP_WORKER") != "" {
		run = worker
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "shop:", err)
		os.Exit(1)
	}
}

// parent opens the port, and starts workers that all accept connections on it.
func parent() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	port, err := net.Listen("tcp", net.JoinHostPort("", os.Getenv("PORT")))
	if err != nil {
		return err
	}
	shared, err := port.(*net.TCPListener).File()
	if err != nil {
		return err
	}
	database := rpc.NewServer()
	if err := database.RegisterName("Products", &products{names: map[string]bool{}}); err != nil {
		return err
	}
	ended := make(chan error, workers)
	for range workers {
		ours, theirs, err := socketPair()
		if err != nil {
			return err
		}
		go database.ServeConn(ours)
		c := exec.CommandContext(ctx, os.Args[0])
		c.Env = append(os.Environ(), "SHOP_WORKER=1")
		c.ExtraFiles = []*os.File{shared, theirs}
		c.Stderr = os.Stderr
		c.Cancel = func() error { return c.Process.Signal(syscall.SIGTERM) }
		// Passing the socket to a worker makes it blocking for all workers. One of them may then wait in accept, where
		// SIGTERM does not end it.
		c.WaitDelay = time.Second
		if err := c.Start(); err != nil {
			return err
		}
		_ = theirs.Close()
		go func() { ended <- c.Wait() }()
	}
	_ = port.Close()
	_ = shared.Close()
	err = <-ended // one worker less is a broken shop
	asked := ctx.Err() != nil
	stop()
	for range workers - 1 {
		_ = <-ended
	}
	if asked {
		return nil
	}
	return fmt.Errorf("a worker ended: %w", err)
}

func socketPair() (ours net.Conn, theirs *os.File, err error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	syscall.CloseOnExec(pair[0])
	syscall.CloseOnExec(pair[1])
	file := os.NewFile(uintptr(pair[0]), "database")
	defer file.Close()
	ours, err = net.FileConn(file)
	return ours, os.NewFile(uintptr(pair[1]), "worker"), err
}

func worker() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	port, err := net.FileListener(os.NewFile(3, "port"))
	if err != nil {
		return err
	}
	database, err := net.FileConn(os.NewFile(4, "database"))
	if err != nil {
		return err
	}
	server := &http.Server{Handler: newShop(rpc.NewClient(database))}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.Serve(port); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
