package main

import (
	"context"
	"debug/buildinfo"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"time"
)

// bench is what all measurements need.
type bench struct {
	// url of nginx, and the same over HTTP/2 in the clear.
	url, urlHTTP2 string
	scratch       string
	runs          int
	// earlier is the path of an earlier build of plimsoll; empty: none.
	earlier string
	// length of a run at a given rate, and of one as fast as it goes.
	length, closedLength time.Duration
}

func main() {
	var b bench
	out := flag.String("out", "", "write the rows as JSON to this file")
	only := flag.String("only", "", "measure only these, separated by commas: earlier, closed, streams, open, lag, rate, highest, https, http2, grpc, frozen, memory, connections, allocations, agents, merge")
	flag.StringVar(&b.earlier, "earlier", "", "compare the CPU cost with that of this earlier build of plimsoll")
	flag.IntVar(&b.runs, "runs", 5, "runs of each tool, of which the median counts")
	flag.DurationVar(&b.length, "length", 5*time.Second, "length of a run for CPU cost and lag")
	flag.DurationVar(&b.closedLength, "closed-length", 5*time.Second, "the same in a closed loop")
	flag.Parse()
	if flag.Arg(0) == floorCommand {
		floorMain(flag.Args()[1:])
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	rows, err := b.measure(ctx, *only)
	if err == nil && *out != "" {
		err = save(*out, rows)
	}
	if err = errors.Join(err, writeTable(os.Stdout, rows)); err != nil {
		fmt.Fprintln(os.Stderr, "bench-load:", err)
		os.Exit(1)
	}
}

// measure starts the server and makes all rows, in the order of the table.
func (b bench) measure(ctx context.Context, only string) ([]row, error) {
	if err := raiseDescriptors(); err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "bench-load-")
	if err != nil {
		return nil, fmt.Errorf("make a folder for results: %w", err)
	}
	defer os.RemoveAll(scratch)
	b.scratch = scratch
	nginx, err := startNginx(ctx)
	if err != nil {
		return nil, err
	}
	defer nginx.stop()
	b.url, b.urlHTTP2 = nginx.url, nginx.urlHTTP2
	printVersions(ctx)
	defer printLoad()
	var rows []row
	for _, part := range []struct {
		name string
		rows func(context.Context) []row
	}{
		{"earlier", b.earlierRows},
		{"closed", b.closedRows}, {"streams", b.streamRows}, {"open", b.openRows}, {"lag", b.lagRows}, {"rate", b.rateRows}, {"highest", b.highestRows},
		{"https", b.httpsRows}, {"http2", b.http2Rows}, {"grpc", b.grpcRows},
		{"frozen", b.frozenRows}, {"memory", b.memoryRows}, {"connections", b.connectionRows}, {"allocations", b.allocationRows},
		{"agents", b.agentRows}, {"merge", b.mergeRows},
	} {
		if only == "" || strings.Contains(","+only+",", ","+part.name+",") {
			printLoad()
			fmt.Fprintf(os.Stderr, "measuring %s…\n", part.name)
			rows = append(rows, part.rows(ctx)...)
		}
		if ctx.Err() != nil {
			return rows, ctx.Err()
		}
	}
	return rows, nil
}

// printLoad tells whether the machine had other things to do.
func printLoad() {
	if text, err := os.ReadFile("/proc/loadavg"); err == nil {
		fmt.Printf("load average %.14s\n", text)
	}
}

// printVersions says what is measured, and on what. A tool that is missing is told by its own rows.
func printVersions(ctx context.Context) {
	fmt.Printf("%s, %d CPUs\n", runtime.Version(), runtime.NumCPU())
	for _, name := range []string{"wrk", "h2load"} {
		text, _ := exec.CommandContext(ctx, name, "--version").CombinedOutput() // wrk exits with 1 after its version
		first, _, _ := strings.Cut(string(text), "\n")
		fmt.Printf("%s\n", first)
	}
	for _, name := range []string{"vegeta", "bombardier", "ghz"} {
		info, err := buildinfo.ReadFile(installed(name))
		if err != nil {
			fmt.Printf("%s: %v\n", name, err)
			continue
		}
		fmt.Printf("%s %s, built with %s\n", info.Main.Path, info.Main.Version, info.GoVersion)
	}
}
