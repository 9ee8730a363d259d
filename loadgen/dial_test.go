package loadgen

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

// names is a resolver in memory that knows one name.
type names struct {
	mu        sync.Mutex
	addresses []netip.Addr
	err       error
}

func (n *names) set(err error, addresses ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.addresses, n.err = nil, err
	for _, a := range addresses {
		n.addresses = append(n.addresses, netip.MustParseAddr(a))
	}
}

func (n *names) lookup(context.Context, string, string) ([]netip.Addr, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addresses, n.err
}

// endpointOf is an endpoint that is looked up in n, for the first time now.
func endpointOf(t *testing.T, n *names, address string) *endpoint {
	t.Helper()
	e, err := newEndpoint(address)
	if err != nil {
		t.Fatal(err)
	}
	e.lookup = n.lookup
	e.resolve(t.Context())
	return e
}

// A name moves during a run, vanishes, and moves again. Each change shows within resolveEvery. While the name has no
// address the last one is used.
func TestNamesAreLookedUpAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &names{}
		n.set(nil, "10.0.0.1")
		plan := planFor("http://127.0.0.1:1", 1, 20*time.Second)
		plan.Addresses = []string{"127.0.0.1:1"}
		traffic, err := newTraffic(plan.Traffic)
		if err != nil {
			t.Fatal(err)
		}
		run, err := newRunState(t.Context(), plan, traffic)
		if err != nil {
			t.Fatal(err)
		}
		run.endpoints[0] = endpointOf(t, n, "web.test:80")
		call := callFunc(func(_ context.Context, hit *hitState, replica int) (outcomeIndex, error) {
			got, err := run.endpoints[replica].address()
			want := "10.0.0.1:80"
			switch {
			case hit.number == 4:
				n.set(nil, "10.0.0.2")
			case hit.number == 9:
				n.set(errors.New("no such host"))
			case hit.number == 14:
				n.set(nil, "10.0.0.3")
			}
			switch {
			case hit.number%5 == 0:
				return outcomeOK, err // at the very instant of a lookup
			case hit.number > 15:
				want = "10.0.0.3:80"
			case hit.number > 5:
				want = "10.0.0.2:80"
			}
			if got.String() != want {
				t.Errorf("request %d went to %v, want %s", hit.number, got, want)
			}
			return outcomeOK, err
		})
		recorders := newRecorders(plan, 1)
		ran, err := run.offerAll(t.Context(), []engine{newWorkerPool(run, traffic, recorders[0], 0, call, newTimerPacer())}, recorders)
		if err != nil {
			t.Fatal(err)
		}
		if result := summarize(plan, recorders, ran); result.Outcomes[OK] != 20 {
			t.Errorf("outcomes %v", result.Outcomes)
		}
	})
}

// TestNewConnectionsFollowTheName has a name move from one server to another after some hits, in each engine.
func TestNewConnectionsFollowTheName(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		n := &names{}
		var hits atomic.Int64
		move := make(chan *endpoint, 1)
		before := rawServer(t, func(conn net.Conn) {
			if readHead(bufio.NewReader(conn)) != nil {
				return
			}
			if hits.Add(1) == 5 {
				n.set(nil, "127.0.0.2")
				(<-move).resolve(context.Background())
			}
			io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
		})
		address := strings.TrimPrefix(before, "http://")
		_, port, _ := net.SplitHostPort(address)
		listener, err := net.Listen("tcp", "127.0.0.2:"+port)
		if err != nil {
			t.Skip("no second address of loopback here:", err)
		}
		after := httptest.NewUnstartedServer(http.NotFoundHandler())
		after.Listener.Close()
		after.Listener = listener
		after.Start()
		defer after.Close()

		plan := planFor(before, 50, 600*time.Millisecond)
		plan.Addresses = []string{address}
		choose(&plan)
		traffic, err := newTraffic(plan.Traffic)
		if err != nil {
			t.Fatal(err)
		}
		run, err := newRunState(t.Context(), plan, traffic)
		if err != nil {
			t.Fatal(err)
		}
		n.set(nil, "127.0.0.1")
		run.endpoints[0] = endpointOf(t, n, "web.test:"+port)
		move <- run.endpoints[0]
		recorders := newRecorders(plan, 1)
		parts, err := newEngines(t.Context(), run, traffic, recorders)
		if err != nil {
			t.Fatal(err)
		}
		ran, err := run.offerAll(t.Context(), parts, recorders)
		if err != nil {
			t.Fatal(err)
		}
		got := summarize(plan, recorders, ran)
		if got.Outcomes[OK] < 5 || got.Outcomes[UnexpectedStatus] == 0 ||
			got.Outcomes[OK]+got.Outcomes[UnexpectedStatus]+got.Outcomes[Late] != got.Hits {
			t.Errorf("outcomes %v, want 5 or more from the first server and the others from the second; %v", got.Outcomes, got.Errors)
		}
	})
}

// secureServer serves HTTPS, HTTP/2 included, with a certificate for example.com and 127.0.0.1.
func secureServer(t *testing.T, configure func(*tls.Config), handler http.HandlerFunc) *httptest.Server {
	t.Helper()
	server := httptest.NewUnstartedServer(handler)
	server.EnableHTTP2 = true
	server.Config.ErrorLog = quiet()
	server.TLS = &tls.Config{}
	if configure != nil {
		configure(server.TLS)
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

// writePEM returns the paths of server's certificate and key.
func writePEM(t *testing.T, server *httptest.Server) (certFile, keyFile string) {
	t.Helper()
	certFile, keyFile = filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for file, block := range map[string]*pem.Block{
		certFile: {Type: "CERTIFICATE", Bytes: server.Certificate().Raw},
		keyFile:  {Type: "PRIVATE KEY", Bytes: key},
	} {
		if err := os.WriteFile(file, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return certFile, keyFile
}

// securePlan trusts server's certificate.
func securePlan(t *testing.T, server *httptest.Server, protocol scenarios.Protocol) Plan {
	plan := planFor(server.URL, 100, 200*time.Millisecond)
	plan.Traffic.Protocol = protocol
	plan.Traffic.TLS.CAFile, _ = writePEM(t, server)
	return plan
}

var secureProtocols = []scenarios.Protocol{scenarios.HTTP1, scenarios.HTTP2}

func TestTLS(t *testing.T) {
	for _, protocol := range secureProtocols {
		t.Run(string(protocol), func(t *testing.T) {
			checkLeaks(t)
			var wrong atomic.Value
			server := secureServer(t, func(c *tls.Config) { c.ClientAuth = tls.RequireAnyClientCert }, func(w http.ResponseWriter, r *http.Request) {
				if strings.ToLower(r.Proto[:6]) != string(protocol)[:6] || r.TLS.ServerName != "example.com" || len(r.TLS.PeerCertificates) != 1 {
					wrong.Store(fmt.Sprintf("%s to %q with %d certificates", r.Proto, r.TLS.ServerName, len(r.TLS.PeerCertificates)))
				}
			})
			plan := securePlan(t, server, protocol)
			plan.Traffic.TLS.ServerName = "example.com"
			plan.Traffic.TLS.CertFile, plan.Traffic.TLS.KeyFile = writePEM(t, server)
			wantAll(t, plan, OK, "")
			if got := wrong.Load(); got != nil {
				t.Errorf("the server got %v", got)
			}
		})
	}
}

func TestTLSFailures(t *testing.T) {
	for _, protocol := range secureProtocols {
		for name, test := range map[string]struct {
			change func(*Plan)
			says   string
		}{
			"unknown authority": {func(p *Plan) { p.Traffic.TLS.CAFile = "" }, "unknown authority"},
			"another name":      {func(p *Plan) { p.Traffic.TLS.ServerName = "another.test" }, "another.test"},
		} {
			t.Run(string(protocol)+" "+name, func(t *testing.T) {
				checkLeaks(t)
				server := secureServer(t, nil, func(http.ResponseWriter, *http.Request) {})
				plan := securePlan(t, server, protocol)
				test.change(&plan)
				wantAll(t, plan, tlsFailure, test.says)
			})
		}
		t.Run(string(protocol)+" to a server without TLS", func(t *testing.T) {
			checkLeaks(t)
			plan := planFor(rawServer(t, func(conn net.Conn) { conn.Write([]byte("220 mail ready\r\n")); silent(conn) }), 100, 100*time.Millisecond)
			plan.Traffic.URL = strings.Replace(plan.Traffic.URL, "http:", "https:", 1)
			plan.Traffic.Protocol = protocol
			wantAll(t, plan, tlsFailure, "TLS")
		})
	}
}

// Hits and replies of many TLS records, on connections that are used again.
func TestLargeBodiesOverTLS(t *testing.T) {
	checkLeaks(t)
	var clients sync.Map
	server := secureServer(t, nil, func(w http.ResponseWriter, r *http.Request) {
		clients.Store(r.RemoteAddr, true)
		if n, _ := io.Copy(io.Discard, r.Body); n == 200_000 {
			_, _ = io.WriteString(w, strings.Repeat("x", 300_000)+"end")
		}
	})
	plan := securePlan(t, server, scenarios.HTTP1)
	hit := &plan.Traffic.Hits[0]
	hit.Method, hit.Body, hit.BodyContains = "POST", scenarios.NewSecret(strings.Repeat("y", 200_000)), "xend"
	plan.Closed, plan.Connections = true, 3
	r := wantAll(t, plan, OK, "")
	connections := 0
	clients.Range(func(any, any) bool { connections++; return true })
	if connections != 3 {
		t.Errorf("%d requests on %d connections, want 3", r.Hits, connections)
	}
}

func TestSkipVerify(t *testing.T) {
	checkLeaks(t)
	server := secureServer(t, nil, func(http.ResponseWriter, *http.Request) {})
	plan := securePlan(t, server, scenarios.HTTP1)
	plan.Traffic.TLS = scenarios.TLS{SkipVerify: true}
	wantAll(t, plan, OK, "")
}

func TestBadTLSFiles(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty.pem")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for says, settings := range map[string]scenarios.TLS{
		"no certificate":             {CAFile: empty},
		"reading the CA":             {CAFile: empty + ".not"},
		"both cert_file and key":     {CertFile: empty},
		"reading the client certifi": {CertFile: empty, KeyFile: empty},
	} {
		plan := planFor("https://127.0.0.1:1/", 1, time.Second)
		plan.Traffic.TLS = settings
		if _, err := Run(t.Context(), plan); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("error %v, want it to say %q", err, says)
		}
	}
}

// A name has an IPv6 and an IPv4 address, as "localhost" often has, and the server listens on the second alone.
func TestOneFamilyAnswers(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	n := &names{}
	n.set(nil, "::1", "127.0.0.1", "::2", "127.0.0.2")
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	e := endpointOf(t, n, "localhost:"+port)
	want := "[127.0.0.1:" + port + " 127.0.0.2:" + port + "]"
	if got := fmt.Sprint(e.addresses.Load().addresses); got != want {
		t.Errorf("requests go to %s, want %s", got, want)
	}
	listener.Close() // a server that is too busy to accept keeps its family
	e.resolve(t.Context())
	if got := fmt.Sprint(e.addresses.Load().addresses); got != want {
		t.Errorf("after a second look requests go to %s, want %s", got, want)
	}
}

// Every connection after the first resumes its session, which spares the server most of a handshake.
func TestTLSSessionsResume(t *testing.T) {
	for _, protocol := range secureProtocols {
		t.Run(string(protocol), func(t *testing.T) {
			var full, resumed atomic.Int64
			server := secureServer(t, nil, func(_ http.ResponseWriter, r *http.Request) {
				if r.TLS.DidResume {
					resumed.Add(1)
				} else {
					full.Add(1)
				}
			})
			plan := securePlan(t, server, protocol)
			plan.Scenario.Stages[0].From, plan.Scenario.Stages[0].To = 20, 20
			plan.Scenario.Stages[0].For = time.Second
			plan.Traffic.HitsPerConnection = 1
			wantAll(t, plan, OK, "")
			if full.Load() >= resumed.Load() { // on a busy machine some connections are opened before the first ticket comes
				t.Errorf("%d full handshakes, %d resumed; want most resumed", full.Load(), resumed.Load())
			}
		})
	}
}
