//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		if errors.Is(err, errUnable) {
			os.Exit(exitUnable)
		}
		os.Exit(1)
	}
}

// errUnable is what the machine lacks. The command exits with exitUnable, and tests skip.
var errUnable = errors.New("no cluster can run here")

const exitUnable = 3

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errors.New("no command given, one of: build, up, keep, down")
	}
	flags := flag.NewFlagSet(args[0], flag.ContinueOnError)
	name := flags.String("name", "", "name of the cluster (default: made from the folder of the repository)")
	vm := flags.Bool("vm", false, "add a second node in a virtual machine, with systemd and cgroup v2")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}
	switch args[0] {
	case "init":
		return boot(ctx)
	case "custom-metrics":
		return serveCustomMetrics(ctx)
	case "forward":
		return forward(flags.Arg(0), flags.Arg(1))
	}
	repository, err := findRepository(ctx)
	if err != nil {
		return err
	}
	p, err := newPlan(repository, *name)
	if err != nil {
		return err
	}
	p.VM = *vm
	switch args[0] {
	case "build":
		return buildAndPrint(ctx, repository, flags.Args())
	case "up":
		return up(ctx, repository, p)
	case "keep":
		return keep(ctx, repository, p)
	case "down":
		return down(p)
	}
	return fmt.Errorf("unknown command %q, one of: build, up, keep, down", args[0])
}
