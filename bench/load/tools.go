package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// job is what a tool is asked to do: hits at a steady rate, or as fast as they go where rate is 0.
type job struct {
	url         string
	rate        float64
	length      time.Duration
	connections int
	// streams on each connection of a closed loop; 0: one.
	streams int
	// protocol; empty: HTTP/1.1. Nobody knows the certificate of an https server.
	protocol string
	// inFlight is how many hits may be waiting at once; 0: as many as connections.
	inFlight int
	// hosts that send the load together; empty: this process does. Only for plimsoll.
	hosts string
	// program is the build of plimsoll to run; empty: bin/plimsoll.
	program string
}

// cost is what a tool needed for the hits it made.
type cost struct {
	used
	hits int64
	// lag is how late hits were sent: p90, in milliseconds; NaN: not known.
	lag float64
}

// perHit is the CPU time per hit in microseconds.
func (c cost) perHit() float64 { return float64(c.cpu.Nanoseconds()) / 1e3 / float64(c.hits) }

// tool runs a job to its end.
type tool struct {
	name string
	run  func(ctx context.Context, scratch string, j job) (cost, error)
}

// lagOf is the p90 of how late hits were sent, from when they were. The one that was earliest for its turn counts as on time.
func lagOf(sent []time.Time, rate float64) float64 {
	slices.SortFunc(sent, time.Time.Compare)
	var late []float64
	for i, at := range sent {
		late = append(late, 1e3*(at.Sub(sent[0]).Seconds()-float64(i)/rate))
	}
	if len(late) == 0 {
		return math.NaN()
	}
	slices.Sort(late)
	return late[len(late)*9/10] - late[0]
}

func tools() (plimsoll, wrk, vegeta, bombardier tool) {
	return tool{"plimsoll", runPlimsollCost}, tool{"wrk", runWrk}, tool{"vegeta", runVegeta}, tool{"bombardier", runBombardier}
}

// checked refuses a run that made too few hits to be compared.
func checked(u used, hits int64, j job) (cost, error) {
	if hits <= 0 {
		return cost{}, errors.New("it made no hits")
	}
	if planned := j.rate * j.length.Seconds(); float64(hits) < 0.95*planned {
		return cost{}, fmt.Errorf("it made %d of %.0f hits, at %.1f µs each", hits, planned, cost{used: u, hits: hits}.perHit())
	}
	return cost{u, hits, math.NaN()}, nil
}

func runWrk(ctx context.Context, _ string, j job) (cost, error) {
	u, err := run(ctx, nil, "wrk", "-t", "1", "-c", strconv.Itoa(j.connections), "-d", seconds(j.length), j.url)
	if err != nil {
		return cost{}, err
	}
	return counted(u, `(\d+) requests in`, j)
}

func runH2load(ctx context.Context, _ string, j job) (cost, error) {
	u, err := run(ctx, nil, "h2load", "-t", "1", "-c", strconv.Itoa(j.connections), "-m", strconv.Itoa(j.streams), "-D", seconds(j.length),
		"-H", "accept-encoding: gzip", j.url)
	if err != nil {
		return cost{}, err
	}
	return counted(u, `(\d+) succeeded`, j)
}

// floorCommand makes this program the floor, so that its CPU time is that of a process too.
const floorCommand = "floor"

func runFloor(ctx context.Context, _ string, j job) (cost, error) {
	self, err := os.Executable()
	if err != nil {
		return cost{}, err
	}
	u, err := run(ctx, nil, self, floorCommand, j.url, strconv.Itoa(j.connections), rate(j), strconv.FormatInt(int64(j.length), 10))
	if err != nil {
		return cost{}, err
	}
	return counted(u, `(\d+) replies`, j)
}

func floorMain(args []string) {
	var j job
	var hits int64
	_, err := fmt.Sscan(strings.Join(args, " "), &j.url, &j.connections, &j.rate, &j.length)
	if err == nil {
		hits, err = floor(j)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(hits, "replies")
}

// counted takes the number of hits from what a tool printed.
func counted(u used, pattern string, j job) (cost, error) {
	found := regexp.MustCompile(pattern).FindSubmatch(u.output)
	if found == nil {
		return cost{}, fmt.Errorf("it printed no count: %s", lastLine(string(u.output)))
	}
	hits, err := strconv.ParseInt(string(found[1]), 10, 64)
	if err != nil {
		return cost{}, err
	}
	return checked(u, hits, j)
}

func runVegeta(ctx context.Context, scratch string, j job) (cost, error) {
	target, results := filepath.Join(scratch, "targets"), filepath.Join(scratch, "results.bin")
	if err := os.WriteFile(target, []byte("GET "+j.url+"\n"), 0o600); err != nil {
		return cost{}, err
	}
	n := strconv.Itoa(max(j.connections, j.inFlight))
	u, err := run(ctx, nil, installed("vegeta"), "attack", "-targets", target, "-output", results, "-rate", rate(j)+"/s", "-insecure",
		"-http2="+strconv.FormatBool(j.protocol == http2), "-duration", seconds(j.length), "-connections", n, "-workers", n, "-max-workers", n)
	if err != nil {
		return cost{}, err
	}
	rows, err := run(ctx, nil, installed("vegeta"), "encode", "-to", "csv", results)
	if err != nil {
		return cost{}, err
	}
	var sent []time.Time
	for line := range bytes.Lines(rows.output) {
		nanoseconds, rest, _ := bytes.Cut(line, []byte(","))
		at, err := strconv.ParseInt(string(nanoseconds), 10, 64)
		if err != nil {
			return cost{}, fmt.Errorf("read vegeta's results: %w", err)
		}
		if bytes.HasPrefix(rest, []byte("200,")) {
			sent = append(sent, time.Unix(0, at))
		}
	}
	c, err := checked(u, int64(len(sent)), j)
	c.lag = lagOf(sent, j.rate)
	return c, err
}

func runGhz(ctx context.Context, _ string, j job) (cost, error) {
	u, err := run(ctx, nil, installed("ghz"), "--skipTLS", "--call", healthCheck, "-d", "{}", "--rps", rate(j), "--duration", seconds(j.length), "--duration-stop", "wait",
		"--connections", strconv.Itoa(j.connections), "--concurrency", strconv.Itoa(max(j.connections, j.inFlight)), "-O", "json", strings.TrimPrefix(j.url, "https://"))
	if err != nil {
		return cost{}, err
	}
	var result struct {
		Details []struct {
			Timestamp time.Time // of its end
			Latency   time.Duration
			Status    string
		}
	}
	if err := json.Unmarshal(u.output, &result); err != nil {
		return cost{}, fmt.Errorf("read the result of ghz: %w", err)
	}
	var sent []time.Time
	for _, hit := range result.Details {
		if hit.Status == "OK" {
			sent = append(sent, hit.Timestamp.Add(-hit.Latency))
		}
	}
	c, err := checked(u, int64(len(sent)), j)
	c.lag = lagOf(sent, j.rate)
	return c, err
}

func runBombardier(ctx context.Context, _ string, j job) (cost, error) {
	u, err := run(ctx, nil, installed("bombardier"), "-c", strconv.Itoa(j.connections), "-r", rate(j), "-d", seconds(j.length),
		"-o", "json", "-p", "r", j.url)
	if err != nil {
		return cost{}, err
	}
	var told struct {
		Result struct {
			OK int64 `json:"req2xx"`
		} `json:"result"`
	}
	if err := json.Unmarshal(u.output, &told); err != nil {
		return cost{}, fmt.Errorf("read bombardier's result: %w", err)
	}
	return checked(u, told.Result.OK, j)
}

func installed(name string) string { return filepath.Join(".cache", "bin", name) }

func seconds(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) + "s" }

func rate(j job) string { return strconv.FormatFloat(j.rate, 'f', -1, 64) }

func readJSON(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	return nil
}
