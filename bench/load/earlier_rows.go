package main

import (
	"context"
	"errors"
)

// earlierRows compares the CPU cost of a plain request with that of an earlier build, whose runs take turns with ours.
func (b bench) earlierRows(ctx context.Context) []row {
	const most = 1.05
	if b.earlier == "" {
		return []row{unmeasured("CPU per hit, beside an earlier build", "µs", errors.New("name it with -earlier"))}
	}
	plimsoll, _, _, _ := tools()
	earlier := tool{"the earlier build", func(ctx context.Context, scratch string, j job) (cost, error) {
		j.program = b.earlier
		return runPlimsollCost(ctx, scratch, j)
	}}
	var rows []row
	for _, c := range []struct {
		name string
		job  job
	}{
		{"closed loop", job{url: b.url, length: b.closedLength, connections: 32}},
		{"open loop, 5,000/s", job{url: b.url, rate: 5000, length: b.length, connections: 32}},
		{"HTTP/2, closed loop", job{url: b.urlHTTP2, length: b.closedLength, connections: 32, streams: 32,
			protocol: http2}},
	} {
		costs := b.alternate(ctx, c.job, plimsoll, earlier)
		rows = append(rows, compared("CPU per hit, "+c.name+", 32 connections", costs[0], costs[1], most))
	}
	return rows
}
