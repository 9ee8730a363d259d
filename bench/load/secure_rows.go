package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/reflection"
)

const (
	http1        = "http/1.1"
	http2        = "http/2"
	grpcProtocol = "grpc"
	healthCheck  = "grpc.health.v1.Health.Check"
)

func (b bench) httpsRows(ctx context.Context) []row {
	return b.secureRows(ctx, "HTTPS", http1, tool{"vegeta", runVegeta}, 0.5, 0.5, 1000)
}

func (b bench) http2Rows(ctx context.Context) []row {
	return b.secureRows(ctx, "HTTP/2", http2, tool{"vegeta", runVegeta}, 0.4, 0.5, 1000)
}

func (b bench) grpcRows(ctx context.Context) []row {
	return b.secureRows(ctx, "gRPC", grpcProtocol, tool{"ghz", runGhz}, 0.25, 1, 1000, 5000)
}

// secureRows compares what hits over TLS cost at each rate and how late they are, and what those in flight take of
// memory at the first rate. mostCPU and mostMemory are the targets, as parts of the peer's.
func (b bench) secureRows(ctx context.Context, title, protocol string, peer tool, mostCPU, mostMemory float64, rates ...float64) []row {
	plimsoll, _, _, _ := tools()
	var delay atomic.Int64 // of replies
	server := secureServer(&delay)
	defer server.Close()
	var rows []row
	for i, rate := range rates {
		name := fmt.Sprintf("%s at %.0f/s, ", title, rate)
		j := job{url: server.URL, rate: rate, length: b.length, connections: 32, protocol: protocol}
		fast := b.alternate(ctx, j, plimsoll, peer)
		rows = append(rows, compared(name+"CPU per hit", fast[0], fast[1], mostCPU))
		if len(fast[0].lag) == 0 || len(fast[1].lag) == 0 {
			continue
		}
		rows = append(rows, beside(name+"schedule lag, p90", median(fast[0].lag), "ms", peer.name, median(fast[1].lag), 0.5),
			beside(name+"memory of the process", median(fast[0].peak)/1024, "MiB", peer.name, median(fast[1].peak)/1024, 0))
		if i > 0 {
			continue
		}
		const inFlight = 500
		delay.Store(int64(inFlight / rate * 1e9))
		j.inFlight, j.length = 2*inFlight, min(b.length, 2*time.Second)
		slow := b.alternate(ctx, j, plimsoll, peer)
		delay.Store(0)
		name += "memory for each of 500 hits in flight"
		if len(slow[0].peak) == 0 || len(slow[1].peak) == 0 {
			rows = append(rows, unmeasured(name, "KiB", errors.Join(slow[0].failed, slow[1].failed)))
			continue
		}
		perHit := func(i int) float64 { return (median(slow[i].peak) - median(fast[i].peak)) / inFlight }
		rows = append(rows, beside(name, perHit(0), "KiB", peer.name, perHit(1), mostMemory))
	}
	return rows
}

// secureServer speaks HTTP/1.1, HTTP/2 and gRPC over TLS.
func secureServer(delay *atomic.Int64) *httptest.Server {
	calls := grpc.NewServer()
	healthpb.RegisterHealthServer(calls, health.NewServer())
	reflection.Register(calls)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "reflection") {
			calls.ServeHTTP(w, r)
			return
		}
		time.Sleep(time.Duration(delay.Load()))
		if r.Header.Get("Content-Type") != "" {
			calls.ServeHTTP(w, r)
			return
		}
		_, _ = io.WriteString(w, "the quick brown fox jumps over the lazy dog\n")
	}))
	s.EnableHTTP2 = true
	s.Config.ErrorLog = log.New(io.Discard, "", 0) // connections that end with a run
	s.StartTLS()
	return s
}
