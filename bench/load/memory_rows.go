package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// memoryRows replays a day of hits through the code that records them, by the benchmark of package loadgen.
func (b bench) memoryRows(ctx context.Context) []row {
	const name = "memory, a day at 1,000/s in fast time"
	figures, err := benchmark(ctx, "./loadgen", "BenchmarkReplayDay")
	if err != nil {
		return []row{unmeasured(name, "MiB", err)}
	}
	return []row{
		atMost(name, figures["MiB-peak"], "MiB", 64),
		atMost(name+", live memory grown in the second half", figures["KiB-grown"], "KiB", 64),
	}
}

// allocationRows counts allocations on the path of a hit, by the benchmark of package loadgen. The runtime itself and the
// figures of each second allocate a little whatever the rate, so none is less than one for a hundred hits.
func (b bench) allocationRows(ctx context.Context) []row {
	var rows []row
	for _, protocol := range []string{"HTTP1", "HTTP2", "GRPC"} {
		name := "allocations per hit in the clear, " + protocol
		figures, err := benchmark(ctx, "./loadgen", "Benchmark"+protocol+"Hit")
		if err != nil {
			rows = append(rows, unmeasured(name, "", err))
			continue
		}
		// Whole allocations, as go test -benchmem counts them.
		rows = append(rows, atMost(name, math.Floor(max(figures["allocs/hit"], 0)), "", 0).because(
			fmt.Sprintf("%.4f in all: what is left is once a second, not per hit", figures["allocs/hit"])))
	}
	return rows
}

// benchmark runs a Go benchmark and returns its figures by unit.
func benchmark(ctx context.Context, dir, name string) (map[string]float64, error) {
	u, err := run(ctx, nil, "go", "test", "-run", "^$", "-bench", "^"+name+"$", "-benchtime", "1x", dir)
	if err != nil {
		return nil, err
	}
	for lines := bufio.NewScanner(bytes.NewReader(u.output)); lines.Scan(); {
		fields := strings.Fields(lines.Text())
		if len(fields) < 4 || !strings.HasPrefix(fields[0], name) {
			continue
		}
		figures := map[string]float64{}
		for i := 2; i+1 < len(fields); i += 2 {
			x, err := strconv.ParseFloat(fields[i], 64)
			if err != nil {
				return nil, fmt.Errorf("%s printed %q", name, lines.Text())
			}
			figures[fields[i+1]] = x
		}
		return figures, nil
	}
	return nil, fmt.Errorf("%s is not there", name)
}
