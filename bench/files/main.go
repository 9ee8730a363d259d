//go:build unix

// Command files measures how the time to read a file grows with its size, and what it costs to refuse one over its limit.
//
//	go run ./bench/files -plimsoll bin/plimsoll
//
// Each figure is the least of -runs runs of the whole program, by wait4. Times are CPU times, so other work on the machine changes
// them little. The exit code is 1 if a command did not end as expected; a missed target only shows in the table.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// Targets.
const (
	mostGrowth    = 12 // for ten times the input
	refusalTime   = time.Second
	refusalMemory = 100 // MiB
)

type bench struct {
	program, dir string
	runs         int
}

func main() {
	var b bench
	flag.StringVar(&b.program, "plimsoll", "bin/plimsoll", "the program")
	flag.IntVar(&b.runs, "runs", 3, "runs of each command")
	flag.Parse()
	if err := b.all(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func (b bench) all() (err error) {
	if b.program, err = filepath.Abs(b.program); err != nil {
		return err
	}
	if b.dir, err = os.MkdirTemp("", "plimsoll-bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.dir)) }()
	start, err := b.run(sample{args: "--version", write: func(*bufio.Writer, int) {}}, 0, "")
	if err != nil {
		return err
	}
	fmt.Printf("The start of the program takes %.3f s and %.0f MiB. Growth leaves that time out.\n\n", start.cpu.Seconds(), start.memory)
	fmt.Printf("| read | n | seconds for n | for 10 n | growth (target: %d) | MiB for 10 n |\n|---|---|---|---|---|---|\n", mostGrowth)
	for _, s := range growing() {
		small, err := b.run(s, s.n, "")
		large, err2 := b.run(s, 10*s.n, "")
		if err := errors.Join(err, err2); err != nil {
			return err
		}
		growth := float64(large.cpu-start.cpu) / float64(small.cpu-start.cpu)
		fmt.Printf("| %s | %d | %.2f | %.2f | %.1f%s | %.0f |\n", s.name, s.n, small.cpu.Seconds(), large.cpu.Seconds(), growth, missed(growth > mostGrowth), large.memory)
	}
	fmt.Printf("\n| refused | seconds (target: %.0f) | MiB (target: %d) |\n|---|---|---|\n", refusalTime.Seconds(), refusalMemory)
	for _, s := range tooLarge() {
		used, err := b.run(s, s.n, s.says)
		if err != nil {
			return err
		}
		fmt.Printf("| %s | %.2f%s | %.0f%s |\n", s.name, used.cpu.Seconds(), missed(used.cpu > refusalTime), used.memory, missed(used.memory > refusalMemory))
	}
	return nil
}

func missed(is bool) string {
	if is {
		return " MISSED"
	}
	return ""
}

type usage struct {
	cpu    time.Duration
	memory float64 // MiB
}

// run expects exit code 0, or else 2 and the text refusal.
func (b bench) run(s sample, n int, refusal string) (least usage, err error) {
	if err := s.save(b.dir, n); err != nil {
		return least, err
	}
	for i := range b.runs {
		used, err := b.once(s, refusal)
		if err != nil {
			return least, fmt.Errorf("%s: %w", s.name, err)
		}
		if i == 0 {
			least = used
		}
		least = usage{min(least.cpu, used.cpu), min(least.memory, used.memory)}
	}
	return least, nil
}

func (b bench) once(s sample, refusal string) (usage, error) {
	in, err := os.Open(filepath.Join(b.dir, s.fileName()))
	if err != nil {
		return usage{}, err
	}
	defer in.Close()
	var said strings.Builder
	cmd := exec.Command(b.program, strings.Fields(s.args)...)
	cmd.Dir, cmd.Stdin, cmd.Stderr = b.dir, bufio.NewReader(in), &said // a reader that is no file makes a pipe
	err = cmd.Run()
	if cmd.ProcessState == nil {
		return usage{}, err
	}
	if refusal == "" && err != nil || refusal != "" && (cmd.ProcessState.ExitCode() != 2 || !strings.Contains(said.String(), refusal)) {
		return usage{}, fmt.Errorf("exit code %d: %.500s", cmd.ProcessState.ExitCode(), said.String())
	}
	memory := float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1024
	if runtime.GOOS == "darwin" { // which counts bytes
		memory /= 1024
	}
	return usage{cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), memory}, nil
}
