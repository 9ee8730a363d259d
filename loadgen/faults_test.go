package loadgen

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"
)

// rawServer serves each connection with serve, which gets it after it was accepted and need not close it.
func rawServer(t *testing.T, serve func(net.Conn)) (url string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	var mu sync.Mutex
	var open []net.Conn
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			mu.Lock()
			open = append(open, conn)
			mu.Unlock()
			serving.Go(func() { defer conn.Close(); serve(conn) })
		}
	})
	t.Cleanup(func() {
		listener.Close()
		mu.Lock()
		for _, conn := range open {
			conn.Close()
		}
		mu.Unlock()
		serving.Wait()
	})
	return "http://" + listener.Addr().String()
}

// answering serves hits with reply, each after it was read to the end of its head.
func answering(reply string) func(net.Conn) {
	return func(conn net.Conn) {
		for hits := bufio.NewReader(conn); readHead(hits) == nil; {
			if _, err := io.WriteString(conn, reply); err != nil {
				return
			}
		}
	}
}

// answeringOnce answers one hit and closes the connection.
func answeringOnce(reply string) func(net.Conn) {
	return func(conn net.Conn) {
		if readHead(bufio.NewReader(conn)) == nil {
			io.WriteString(conn, reply)
		}
	}
}

// resetting answers one hit with the start of a reply, lets it arrive, and resets the connection.
func resetting(reply string) func(net.Conn) {
	return func(conn net.Conn) {
		if readHead(bufio.NewReader(conn)) == nil {
			io.WriteString(conn, reply)
			if secured, is := conn.(*tls.Conn); is {
				conn = secured.NetConn()
			}
			conn.(*net.TCPConn).SetLinger(0)
			conn.Close()
		}
	}
}

// overTLS serves with the certificates of server.
func overTLS(server *httptest.Server, serve func(net.Conn)) func(net.Conn) {
	return func(conn net.Conn) {
		secured := tls.Server(conn, &tls.Config{Certificates: server.TLS.Certificates})
		if secured.Handshake() == nil {
			serve(secured)
			secured.Close()
		}
	}
}

// silent reads and never answers.
func silent(conn net.Conn) { io.Copy(io.Discard, conn) }

// readHead reads a hit without a body.
func readHead(r *bufio.Reader) error {
	for {
		line, err := r.ReadString('\n')
		if err != nil || line == "\r\n" {
			return err
		}
	}
}

// engines are the ways of making HTTP/1.1 hits, as changes to a plan that wants the one or the other.
var engines = map[string]func(*Plan){
	"event loop":  func(*Plan) {},
	"worker pool": func(p *Plan) { p.Traffic.FollowRedirects = true },
}

// forEngines runs test for each engine, and checks that no descriptor and no goroutine is left behind.
func forEngines(t *testing.T, test func(t *testing.T, choose func(*Plan))) {
	for name, choose := range engines {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			test(t, choose)
		})
	}
}

// checkLeaks fails t if more goroutines or descriptors are open at its end than now. Call it before anything that is
// cleaned up.
func checkLeaks(t *testing.T) {
	goroutines, descriptors := runtime.NumGoroutine(), countDescriptors(t)
	t.Cleanup(func() {
		deadline := time.Now().Add(10 * time.Second)
		for runtime.NumGoroutine() > goroutines || countDescriptors(t) > descriptors {
			if time.Now().After(deadline) {
				buffer := make([]byte, 64<<10)
				t.Errorf("left behind: %d goroutines (%d before), %d descriptors (%d before)\n%s", runtime.NumGoroutine(),
					goroutines, countDescriptors(t), descriptors, buffer[:runtime.Stack(buffer, true)])
				return
			}
			runtime.Gosched()
		}
	})
}

func countDescriptors(t *testing.T) int {
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return 0 // not Linux
	}
	return len(entries)
}

func TestFaultsHaveOutcomes(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
	tests := []struct {
		name  string
		serve func(net.Conn)
		want  Outcome
		says  string // part of the error; empty: there is none
	}{
		{"ok", answering(ok), OK, ""},
		{"interim replies first", answering("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: <a>\r\n\r\n" + ok), OK, ""},
		{"chunked", answering("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n"), OK, ""},
		{"until close", answeringOnce("HTTP/1.0 200 OK\r\n\r\nok"), OK, ""},
		{"Connection: close", answeringOnce("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok"), OK, ""},
		{"204", answering("HTTP/1.1 204 No Content\r\n\r\n"), OK, ""},
		{"status", answering("HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n"), UnexpectedStatus, ""},
		{"body", answering("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nno"), UnexpectedBody, ""},
		{"closed at once", func(net.Conn) {}, connectionReset, ""},
		{"closed without a reply", answeringOnce(""), connectionReset, "without a reply"},
		{"reset without a reply", resetting(""), connectionReset, "reset"},
		{"never answered", silent, Timeout, "within 50ms"},
		{"slow body", func(conn net.Conn) { answering("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok")(conn) }, Timeout, ""},
		{"truncated head", answeringOnce("HTTP/1.1 200 OK\r\nContent-"), invalidReply, "in the middle"},
		{"truncated body", answeringOnce("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok"), invalidReply,
			"in the middle"},
		{"truncated chunk", answeringOnce("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nok"), invalidReply, "in the middle"},
		{"body longer than said", answering("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nok"), invalidReply, "longer"},
		{"no number", answering("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n"), invalidReply, "Content-Length"},
		{"two lengths", answering("HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nok"), invalidReply, "Content-Length"},
		{"garbage", answering("SSH-2.0-OpenSSH_9.2\r\n"), invalidReply, "not HTTP/1"},
		{"64 KiB head", answering("HTTP/1.1 200 OK\r\nX: " + strings.Repeat("x", 64<<10) + "\r\n\r\n"), invalidReply, "64 KiB"},
	}
	certificates := httptest.NewTLSServer(nil)
	defer certificates.Close()
	for _, test := range tests {
		for scheme, serve := range map[string]func(net.Conn){"http": test.serve, "https": overTLS(certificates, test.serve)} {
			t.Run(test.name+" over "+scheme, func(t *testing.T) {
				forEngines(t, func(t *testing.T, choose func(*Plan)) {
					plan := planFor(strings.Replace(rawServer(t, serve), "http", scheme, 1), 100, 100*time.Millisecond)
					plan.Traffic.TLS.SkipVerify = true
					plan.Traffic.Hits[0].BodyContains = map[bool]string{true: "ok"}[test.want == UnexpectedBody]
					if test.want == Timeout {
						plan.Traffic.Timeout = 50 * time.Millisecond
					}
					says := test.says
					if choose(&plan); !usesLoops(plan) && test.want == invalidReply {
						if says == "longer" {
							t.Skip("net/http takes the reply as long as it says, and closes the connection")
						}
						says = "" // it has words of its own
					}
					wantAll(t, plan, test.want, says)
				})
			})
		}
	}
}

// wantAll runs plan and checks that every hit had one outcome, with an error. It leaves out late hits, which a busy
// machine makes.
func wantAll(t *testing.T, plan Plan, want Outcome, says string) Result {
	t.Helper()
	quoted := quotesOf(&plan)
	result, err := Run(t.Context(), plan)
	if err != nil {
		t.Fatal(err)
	}
	late := result.Outcomes[Late]
	if result.Hits == 0 || result.Outcomes[want]+late != result.Hits || late == result.Hits {
		t.Errorf("outcomes %v of %d requests, want all %s; errors: %v", result.Outcomes, result.Hits, want, result.Errors)
	}
	if !quoted.say(result.Errors[want], says) {
		t.Errorf("error %q, want it to say %q", result.Errors[want], says)
	}
	return result
}

func TestNobodyListens(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listener.Close()
		plan := planFor("http://"+listener.Addr().String(), 100, 100*time.Millisecond)
		choose(&plan)
		wantAll(t, plan, connectionRefused, "refused")
	})
}

func TestNameWithoutAddress(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		plan := planFor("http://no-such-name.invalid:80", 100, 100*time.Millisecond)
		choose(&plan)
		wantAll(t, plan, unresolvedName, "no-such-name.invalid")
	})
}

// TestDeadReplicaStallsNobody has one replica that never answers and one that does.
func TestDeadReplicaStallsNobody(t *testing.T) {
	forEngines(t, func(t *testing.T, choose func(*Plan)) {
		dead := rawServer(t, silent)
		alive := rawServer(t, answering("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"))
		plan := planFor(alive, 400, 500*time.Millisecond)
		plan.Addresses = []string{strings.TrimPrefix(dead, "http://"), strings.TrimPrefix(alive, "http://")}
		plan.Traffic.Timeout = time.Minute
		plan.Traffic.MaxInFlight = 40
		plan.Grace = 100 * time.Millisecond
		choose(&plan)
		result, err := Run(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if result.ReplicaOK[0] != 0 || result.ReplicaOK[1]+result.Outcomes[Late] < 100 {
			t.Errorf("ok requests by replica %v, want none and 100; outcomes %v", result.ReplicaOK, result.Outcomes)
		}
		if result.Outcomes[unfinishedAtEnd] < 38 || result.Outcomes[unfinishedAtEnd] > 40 {
			t.Errorf("outcomes %v, want up to 40 requests unfinished, all that are allowed in flight", result.Outcomes)
		}
	})
}
