package production

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	grpcmetrics "github.com/grpc-ecosystem/go-grpc-middleware/providers/prometheus"
	client "github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	testpb "google.golang.org/grpc/interop/grpc_testing"
	grpcstatus "google.golang.org/grpc/status"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
	"github.com/plimsoll/plimsoll/scenarios"
)

// httpProgram is measured by the client library for Go. Of the four calls that it returns, one fails, and one is the client's fault.
func httpProgram(t *testing.T, metrics *client.Registry) func() {
	t.Helper()
	times := client.NewHistogramVec(client.HistogramOpts{Name: "http_request_duration_seconds"}, []string{"code", "method"})
	metrics.MustRegister(times)
	server := httptest.NewServer(promhttp.InstrumentHandlerDuration(times, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(map[string]int{"/": http.StatusOK, "/none": http.StatusNotFound, "/broken": http.StatusBadGateway}[r.URL.Path])
	})))
	t.Cleanup(server.Close)
	return func() {
		for _, path := range []string{"/", "/", "/none", "/broken"} {
			request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+path, nil)
			if reply, err := server.Client().Do(request); err == nil {
				_ = reply.Body.Close()
			}
		}
	}
}

type answering struct {
	testpb.UnimplementedTestServiceServer
}

// UnaryCall ends with the code in ResponseSize.
func (answering) UnaryCall(_ context.Context, r *testpb.SimpleRequest) (*testpb.SimpleResponse, error) {
	return &testpb.SimpleResponse{}, grpcstatus.Error(map[int32]codes.Code{1: codes.NotFound, 2: codes.DeadlineExceeded}[r.GetResponseSize()], "")
}

// grpcProgram is the same for gRPC's usual interceptor.
func grpcProgram(t *testing.T, metrics *client.Registry) func() {
	t.Helper()
	measured := grpcmetrics.NewServerMetrics(grpcmetrics.WithServerHandlingTimeHistogram())
	metrics.MustRegister(measured)
	server := grpc.NewServer(grpc.UnaryInterceptor(measured.UnaryServerInterceptor()))
	testpb.RegisterTestServiceServer(server, answering{})
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = server.Serve(listener) }()
	t.Cleanup(server.Stop)
	connection, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	return func() {
		for _, end := range []int32{0, 0, 1, 2} {
			_, _ = testpb.NewTestServiceClient(connection).UnaryCall(t.Context(), &testpb.SimpleRequest{ResponseSize: end}) // the server counts it
		}
	}
}

// A real Prometheus scrapes real libraries. Each scrape first makes four calls, so the share of errors is exact.
func TestMetricsOfRealLibraries(t *testing.T) {
	needPrometheus(t)
	for source, program := range map[string]func(*testing.T, *client.Registry) func(){"a Prometheus client library": httpProgram, "gRPC": grpcProgram} {
		t.Run(source, func(t *testing.T) {
			t.Parallel()
			registry := client.NewRegistry()
			call := program(t, registry)
			scraped := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				call()
				promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(w, r)
			}))
			t.Cleanup(scraped.Close)
			m := start(t, t.TempDir(), fmt.Sprintf("scrape_configs: [{job_name: web, scrape_interval: 1s, static_configs: [{targets: [%q], labels: {namespace: shop, pod: web-bcdfg-bbbbb}}]}]",
				strings.TrimPrefix(scraped.URL, "http://")))
			live := Live{Workload: Workload{Namespace: "shop", Kind: "Deployment", Name: "web"}}
			for next, deadline := time.Tick(200*time.Millisecond), time.Now().Add(2*time.Minute); ; <-next {
				r, err := Open(t.Context(), m, live, time.Now())
				if err == nil {
					r.judged = r.source
					p := &period{Reader: r, span: prometheus.Last(time.Minute, time.Now(), time.Second)}
					_, untimed := p.responseTime(t.Context(), scenarios.SLO{Quantile: 0.5, Time: 10 * time.Second})
					if failed, needs := p.errorRatio(t.Context()); untimed+needs == "" {
						if near(t, "errors", failed, 0.25, 0.1); r.source.Name != source {
							t.Errorf("the source is %s", r.source.Name)
						}
						return
					}
				}
				if time.Now().After(deadline) {
					t.Fatalf("the SLOs are not judged: %v", err)
				}
			}
		})
	}
}
