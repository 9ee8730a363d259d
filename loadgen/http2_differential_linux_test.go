package loadgen

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// wantAlike sends plan through the event loop and through the library, which follow_redirects chooses. All hits must have the outcome want, with the same
// statuses and the same first unexpected reply. It returns how many hits were sent in all.
func wantAlike(t *testing.T, plan Plan, want Outcome) (sent int64) {
	t.Helper()
	var told [2]string
	for i, name := range []string{"event loop", "library"} {
		plan.Traffic.FollowRedirects = name == "library"
		quoted := quotesOf(&plan)
		var r Result
		for tries := 0; r.Outcomes[Late] == r.Hits; tries++ {
			var err error
			if r, err = Run(t.Context(), plan); err != nil || tries == 10 {
				t.Fatalf("%s: %v; outcomes %v", name, err, r.Outcomes)
			}
		}
		if sent += r.Hits - r.Outcomes[Late]; r.Outcomes[want]+r.Outcomes[Late] != r.Hits {
			t.Errorf("%s: outcomes %v of %d requests, want all %s; errors: %v", name, r.Outcomes, r.Hits, want, r.Errors)
		}
		told[i] = fmt.Sprint(slices.Sorted(maps.Keys(r.Kinds[0].Statuses)), r.Kinds[0].Unexpected)
		if r.Kinds[0].Unexpected != nil {
			told[i] += quoted.of(r.Kinds[0].Name)
		}
	}
	if told[0] != told[1] {
		t.Errorf("the event loop tells %s, the library %s", told[0], told[1])
	}
	return sent
}

func shortPlan(url string, hit scenarios.Hit) Plan {
	plan := planFor(url, 100, 50*time.Millisecond)
	hit.Name, hit.Weight, hit.Path = "hit", 1, cmp.Or(hit.Path, "/")
	plan.Traffic.Protocol, plan.Traffic.Connections, plan.Traffic.Hits, plan.Traffic.TLS.SkipVerify = scenarios.HTTP2, 1, []scenarios.Hit{hit}, true
	plan.Grace = time.Minute
	return plan
}

// together changes plan to a closed loop with so many hits at a time.
func together(plan Plan, connections, streams int) Plan {
	plan.Closed, plan.Connections, plan.Streams = true, connections, streams
	return plan
}

// script writes frames as a server. id is the stream that is to be answered.
type script struct {
	*http2.Framer
	id      uint32
	block   bytes.Buffer
	encoder *hpack.Encoder
}

func newScript(w io.Writer, r io.Reader) *script {
	s := &script{Framer: http2.NewFramer(w, r), id: 1}
	s.AllowIllegalWrites, s.encoder = true, hpack.NewEncoder(&s.block)
	return s
}

func (s *script) encode(fields ...string) []byte {
	s.block.Reset()
	for i := 0; i < len(fields); i += 2 {
		s.encoder.WriteField(hpack.HeaderField{Name: fields[i], Value: fields[i+1]})
	}
	return s.block.Bytes()
}

func (s *script) head(end bool, fields ...string) *script {
	s.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: s.encode(fields...), EndStream: end, EndHeaders: true})
	return s
}

func (s *script) ok(fields ...string) *script {
	return s.head(false, append([]string{":status", "200"}, fields...)...)
}

func (s *script) data(end bool, text string) *script {
	s.WriteData(s.id, end, []byte(text))
	return s
}

// scripted answers each stream as soon as it has its header.
func scripted(answer func(*script), settings ...http2.Setting) func(net.Conn) {
	return func(conn net.Conn) {
		if _, err := io.ReadFull(conn, make([]byte, len(http2.ClientPreface))); err != nil {
			return
		}
		s := newScript(conn, conn)
		s.WriteSettings(settings...)
		for {
			frame, err := s.ReadFrame()
			if err != nil {
				return
			}
			if f, is := frame.(*http2.HeadersFrame); is {
				s.id = f.StreamID
				answer(s)
			}
		}
	}
}

const emptyMessage = "\x00\x00\x00\x00\x00"

// scriptedReplies are to hits that expect "needle", or to calls of gRPC if their names say so.
var scriptedReplies = map[string]struct {
	answer func(*script)
	want   Outcome
}{
	"body in pieces": {func(s *script) { s.ok("content-length", "6").data(false, "nee").data(false, "").data(true, "dle") }, OK},
	"another body":   {func(s *script) { s.ok().data(true, "noodle") }, UnexpectedBody},
	"location":       {func(s *script) { s.head(true, ":status", "300", "location", "/there") }, UnexpectedStatus},
	"trailers":       {func(s *script) { s.ok().data(false, "needle").head(true, "x-sum", "1") }, OK},
	"interim":        {func(s *script) { s.head(false, ":status", "103", "link", "<a>").ok().data(true, "needle") }, OK},
	"compressed":     {func(s *script) { s.ok("content-encoding", "gzip").data(true, gzipped("a needle")) }, OK},
	"padding and priority": {func(s *script) {
		s.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: s.encode(":status", "200"), EndHeaders: true, PadLength: 9, Priority: http2.PriorityParam{Weight: 3}})
		s.WriteDataPadded(s.id, true, []byte("needle"), make([]byte, 20))
	}, OK},
	"continuation": {func(s *script) {
		block := s.encode(":status", "200", "x-long", strings.Repeat("x", 5000))
		s.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: block[:5]})
		s.WriteContinuation(s.id, false, block[5:900])
		s.WriteContinuation(s.id, true, block[900:])
		s.data(true, "needle")
	}, OK},
	"other frames": {func(s *script) {
		s.WritePing(false, [8]byte{1})
		s.WriteRawFrame(0x77, 0, s.id, []byte("unknown"))
		s.WriteSettings(http2.Setting{ID: http2.SettingHeaderTableSize, Val: s.id * 40 % 300})
		s.WriteWindowUpdate(s.id, 1)
		s.ok().data(true, "needle")
	}, OK},
	"last request of a connection": {func(s *script) { s.WriteGoAway(1, http2.ErrCodeNo, nil); s.ok().data(true, "needle") }, OK},
	"always refused": {func(s *script) { s.WriteRSTStream(s.id, http2.ErrCodeRefusedStream) },
		connectionReset},
	"always gone away":  {func(s *script) { s.WriteGoAway(0, http2.ErrCodeNo, nil) }, connectionReset},
	"reset in the body": {func(s *script) { s.ok().data(false, "needle").WriteRSTStream(s.id, http2.ErrCodeInternal) }, connectionReset},
	"shorter than said": {func(s *script) { s.ok("content-length", "9").data(true, "needle") },
		connectionReset},
	"longer than said": {func(s *script) { s.ok("content-length", "2").data(true, "needle") },
		invalidReply},
	"no status":         {func(s *script) { s.head(true, "server", "x") }, connectionReset},
	"status of letters": {func(s *script) { s.head(true, ":status", "ok") }, connectionReset},
	"status after a field": {func(s *script) { s.head(true, "server", "x", ":status", "200") },
		connectionReset},
	"name in capitals": {func(s *script) { s.head(true, ":status", "200", "Server", "x") },
		connectionReset},
	"line break in a value": {func(s *script) { s.head(true, ":status", "200", "server", "a\nb") },
		connectionReset},
	"only interim":         {func(s *script) { s.head(true, ":status", "100") }, connectionReset},
	"body before the head": {func(s *script) { s.data(true, "needle") }, connectionReset},
	"window widened by 0":  {func(s *script) { s.WriteWindowUpdate(s.id, 0) }, connectionReset},
	"trailers that go on":  {func(s *script) { s.ok().head(false, "x-sum", "1") }, invalidReply},
	"body of no stream":    {func(s *script) { s.WriteData(1001, true, nil) }, invalidReply},
	"entry that no table has": {func(s *script) {
		s.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: []byte{0xfe}, EndHeaders: true})
	}, invalidReply},
	"push": {func(s *script) {
		s.WritePushPromise(http2.PushPromiseParam{StreamID: s.id, PromiseID: 2, EndHeaders: true})
	}, invalidReply},
	"never answered": {func(*script) {}, Timeout},
	"never ended":    {func(s *script) { s.ok().data(false, "needle") }, Timeout},

	"gRPC": {func(s *script) {
		s.ok().data(false, emptyMessage[:2]).data(false, emptyMessage[2:]).head(true, "grpc-status", "0")
	}, OK},
	"gRPC only trailers":     {func(s *script) { s.head(true, ":status", "200", "grpc-status", "8", "grpc-message", "too%20much") }, UnexpectedStatus},
	"gRPC fails late":        {func(s *script) { s.ok().data(false, emptyMessage).head(true, "grpc-status", "13") }, UnexpectedStatus},
	"gRPC behind a proxy":    {func(s *script) { s.head(false, ":status", "503").data(true, "no upstream") }, UnexpectedStatus},
	"gRPC without status":    {func(s *script) { s.ok().data(true, emptyMessage) }, invalidReply},
	"gRPC status of letters": {func(s *script) { s.ok().head(true, "grpc-status", "ok") }, invalidReply},
	"gRPC without a message": {func(s *script) { s.ok().head(true, "grpc-status", "0") }, invalidReply},
	"gRPC two messages":      {func(s *script) { s.ok().data(false, emptyMessage+emptyMessage).head(true, "grpc-status", "0") }, invalidReply},
	"gRPC compressed":        {func(s *script) { s.ok().data(false, "\x01\x00\x00\x00\x00").head(true, "grpc-status", "0") }, invalidReply},
}

func TestScriptedRepliesAlike(t *testing.T) {
	log.SetOutput(io.Discard) // the library tells each broken reply
	defer log.SetOutput(os.Stderr)
	for name, test := range scriptedReplies {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			plan := shortPlan(rawServer(t, scripted(test.answer)), scenarios.Hit{BodyContains: "needle"})
			if strings.HasPrefix(name, "gRPC") {
				plan.Traffic.Protocol, plan.Traffic.Hits[0].Method, plan.Traffic.Hits[0].BodyContains = scenarios.GRPCP, "grpc.health.v1.Health/Check", ""
				plan.Traffic.GRPC = &scenarios.GRPC{ProtoFiles: []string{writeProto(t)}}
			}
			if test.want == Timeout {
				plan.Traffic.Timeout = 30 * time.Millisecond
			}
			plan.Scenario.Stages[0].For = 20 * time.Millisecond
			wantAlike(t, together(plan, 1, 1), test.want) // one hit at a time: an error of the connection ends no other
		})
	}
}

// The library is left out: it waits for a lock of its own for ever.
func TestWindowTooWide(t *testing.T) {
	url := rawServer(t, scripted(func(s *script) { s.WriteWindowUpdate(s.id, 1<<31-1) }))
	wantAll(t, shortPlan(url, scenarios.Hit{}), connectionReset, "FLOW_CONTROL_ERROR")
}

// The server refuses each hit once, and processes it once.
func TestRefusedStreamsAlike(t *testing.T) {
	checkLeaks(t)
	var streams, processed atomic.Int64
	url := rawServer(t, scripted(func(s *script) {
		if streams.Add(1)%2 == 1 {
			s.WriteRSTStream(s.id, http2.ErrCodeRefusedStream)
			return
		}
		processed.Add(1)
		s.ok().data(true, "")
	}))
	if sent := wantAlike(t, together(shortPlan(url, scenarios.Hit{Method: "POST", Body: scenarios.NewSecret("{{.hit}}")}), 1, 1), OK); processed.Load() != sent {
		t.Errorf("%d requests were processed %d times", sent, processed.Load())
	}
}

// A connection on which nothing comes any more fills up with hits that have timed out, and is replaced.
func TestSilentConnectionAlike(t *testing.T) {
	for _, library := range []bool{false, true} {
		var connections atomic.Int64
		url := rawServer(t, func(conn net.Conn) {
			alive := connections.Add(1) > 1
			scripted(func(s *script) {
				if alive {
					s.ok().data(true, "")
				}
			}, http2.Setting{ID: http2.SettingMaxConcurrentStreams, Val: 2})(conn)
		})
		ctx, enough := context.WithCancel(t.Context())
		plan := together(shortPlan(url, scenarios.Hit{}), 1, 1)
		plan.Traffic.FollowRedirects, plan.Traffic.Timeout, plan.Scenario.Stages[0].For = library, 100*time.Millisecond, time.Minute
		plan.Traffic.HitsPerConnection = 50
		go func() {
			for connections.Load() < 3 && sleep.For(ctx, time.Millisecond) {
			}
			enough()
		}()
		if r, err := Run(ctx, plan); err != nil || r.Outcomes[OK] == 0 || r.Outcomes[Timeout] == 0 || r.Outcomes[Timeout] > 20 {
			t.Errorf("library: %v; outcomes %v, %v", library, r.Outcomes, err)
		}
		enough()
	}
}

// The handshake of the second connection hangs. Only the hit that opened it waits, since the first one has room.
func TestSlowHandshakeAlike(t *testing.T) {
	serve := scripted(func(s *script) { s.ok().data(true, "") })
	config := &tls.Config{Certificates: secureServer(t, nil, nil).TLS.Certificates, NextProtos: []string{http2.NextProtoTLS}}
	for _, library := range []bool{false, true} {
		var connections atomic.Int64
		url := rawServer(t, func(conn net.Conn) {
			if connections.Add(1) == 1 {
				serve(tls.Server(conn, config))
			}
			silent(conn)
		})
		plan := shortPlan(strings.Replace(url, "http", "https", 1), scenarios.Hit{})
		plan.Traffic.FollowRedirects, plan.Traffic.Connections, plan.Grace = library, 2, 500*time.Millisecond
		plan.Scenario.Stages[0].For = 400 * time.Millisecond
		if r, err := Run(t.Context(), plan); err != nil || r.Outcomes[OK]+r.Outcomes[Late] < r.Hits-1 {
			t.Errorf("library: %v; outcomes %v, %v", library, r.Outcomes, err)
		}
	}
}

// The server gets the same requests from both, whatever their templates are.
func TestRequestsAlike(t *testing.T) {
	checkLeaks(t)
	var mu sync.Mutex
	got := map[string][]string{} // by the hit's number
	url, _ := h2cServer(t, func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		key := r.Method + r.RequestURI
		got[key] = append(got[key], fmt.Sprint(r.Host, r.Header, r.ContentLength, sha256.Sum256(body)))
	})
	headers := func(pairs ...string) (all []scenarios.Variable) {
		for i := 0; i < len(pairs); i += 2 {
			all = append(all, scenarios.NewHeader(pairs[i], pairs[i+1]))
		}
		return all
	}
	plan := shortPlan(url, scenarios.Hit{})
	plan.Scenario.Stages = []scenarios.Stage{{From: 400, To: 400, For: 400 * time.Millisecond}}
	plan.Traffic.Hits = []scenarios.Hit{
		{Path: "/plain"},
		{Path: "/head", Method: "HEAD"},
		{Path: "/empty", Method: "POST"},
		{Path: "/a%2Fb?n={{.hit}}", Method: "PUT", Body: scenarios.NewSecret(`{"n": {{.hit}}}`), Headers: headers("X-Hit", "n{{.hit}}", "X-Empty", "")},
		{Path: "/own", Headers: headers("Host", "shop.test", "User-Agent", "mine", "Accept-Encoding", "br", "Connection", "keep-alive", "Cookie", "a=1; b=2", "X-Two", "1", "x-two", "2")},
		{Path: "/te-gzip", Headers: headers("TE", "gzip")},
		{Path: "/te-trailers", Headers: headers("TE", "trailers")},
		// These push the others out of the table, and the last needs several frames.
		{Path: "/large", Headers: headers("X-Large", strings.Repeat("a", 3000))},
		{Path: "/larger", Headers: headers("X-Large", strings.Repeat("b", 3500))},
		{Path: "/huge", Method: "POST", Body: scenarios.NewSecret(strings.Repeat("c", 100_000)), Headers: headers("X-Large", strings.Repeat("~", 40_000))},
	}
	for i := range plan.Traffic.Hits {
		plan.Traffic.Hits[i].Name, plan.Traffic.Hits[i].Weight = fmt.Sprint(i), 1
	}
	sent := wantAlike(t, plan, OK)
	for key, all := range got {
		if sent -= int64(len(all)); len(slices.Compact(all)) > 1 {
			t.Errorf("%s came in several forms: %.300q", key, slices.Compact(all))
		}
	}
	if sent != 0 {
		t.Errorf("%d requests more were sent than came", sent)
	}
}

func TestGRPCServerAlike(t *testing.T) {
	tier.E2E(t)
	certificates := secureServer(t, nil, nil)
	large := strings.Repeat("x", 1<<20)
	for name, test := range map[string]struct {
		option        grpc.ServerOption
		body, service string
		streams       int
		want          Outcome
	}{
		"plain":          {grpc.EmptyServerOption{}, "", "", 8, OK},
		"status":         {grpc.EmptyServerOption{}, "", "unknown", 1, UnexpectedStatus},
		"large messages": {grpc.StaticStreamWindowSize(1 << 16), large, "", 3, OK},
		"too large":      {grpc.MaxRecvMsgSize(1000), large, "", 1, UnexpectedStatus},
		"GOAWAY":         {grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: 10 * time.Millisecond}), "", "", 4, OK},
	} {
		for _, scheme := range []string{"http", "https"} {
			t.Run(name+" over "+scheme, func(t *testing.T) {
				var calls atomic.Int64
				options := []grpc.ServerOption{test.option, grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
					calls.Add(1)
					if r := request.(interface{ GetService() string }); r.GetService() == large {
						ctx = metadata.NewIncomingContext(ctx, metadata.Pairs("x-service", large))
					} else if test.body != "" {
						return nil, status.Error(codes.DataLoss, "another message")
					}
					return handle(ctx, request)
				})}
				if scheme == "https" {
					options = append(options, grpc.Creds(credentials.NewServerTLSFromCert(&certificates.TLS.Certificates[0])))
				}
				plan := grpcPlan(scheme+"://"+grpcServer(t, false, options...), test.service)
				plan.Traffic.GRPC, plan.Traffic.TLS.SkipVerify = &scenarios.GRPC{ProtoFiles: []string{writeProto(t)}}, true
				plan.Traffic.Hits[0].Body, plan.Traffic.Hits[0].BodyContains = scenarios.NewSecret(`{"service": "`+test.service+test.body+`"}`), "SERVING"
				plan.Scenario.Stages[0].For = 50 * time.Millisecond
				if sent := wantAlike(t, together(plan, 2, test.streams), test.want); calls.Load() != sent && name != "too large" {
					t.Errorf("%d requests made %d calls", sent, calls.Load())
				}
			})
		}
	}
}

func TestLimitOnStreamsAlike(t *testing.T) {
	address := grpcServer(t, false, grpc.MaxConcurrentStreams(2), grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		sleep.For(ctx, 250*time.Millisecond)
		return handle(ctx, request)
	}))
	plan := grpcPlan("http://"+address, "a")
	plan.Traffic.Connections, plan.Scenario.Stages[0] = 1, scenarios.Stage{From: 20, To: 20, For: 300 * time.Millisecond}
	wantAlike(t, plan, OK)
}

// More hits are in flight than one connection may carry. Those that the server refuses before it has told its limit are repeated.
func TestLimitOnStreams(t *testing.T) {
	checkLeaks(t)
	const hits, limit = 12, 3
	var arrived atomic.Int64
	all := make(chan struct{})
	address := grpcServer(t, false, grpc.MaxConcurrentStreams(limit), grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		if arrived.Add(1) == hits {
			close(all)
		}
		select {
		case <-all:
		case <-ctx.Done():
		}
		return handle(ctx, request)
	}))
	if r := wantAll(t, together(grpcPlan("http://"+address, "a"), 1, hits), OK, ""); r.Hits != arrived.Load() {
		t.Errorf("%d requests made %d calls", r.Hits, arrived.Load())
	}
}

func TestClosedLoopKeepsToItsStreams(t *testing.T) {
	checkLeaks(t)
	url, connections := h2cServer(t, func(http.ResponseWriter, *http.Request) {})
	if r := wantAll(t, together(http2Plan(url), 3, 5), OK, ""); connections.Load() != 3 || r.MaxInFlight != 15 {
		t.Errorf("%d connections, at most %d requests in flight; want 3 and 15", connections.Load(), r.MaxInFlight)
	}
}

// startProgram runs a server of another project until the end of the test, and waits until it accepts at address.
func startProgram(t *testing.T, address, name string, args ...string) {
	t.Helper()
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin") // where Debian has servers
	if _, err := exec.LookPath(name); err != nil {
		t.Skipf("%v; make e2e installs it", err)
	}
	cmd := exec.Command(name, args...)
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Signal(syscall.SIGTERM); cmd.Wait() })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			return
		} else if !sleep.For(ctx, 10*time.Millisecond) {
			t.Fatalf("%s: %v", name, err)
		}
	}
}

func freeAddress(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

// servedFiles has one that is larger than the window of a stream.
func servedFiles(t *testing.T) (dir string) {
	dir = t.TempDir()
	for name, text := range map[string]string{"small": "a needle", "large": strings.Repeat("hay ", 2*ourStreamWindow/4) + "needle"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// filesAlike asks for servedFiles, and uploads to /upload, which answers with a needle.
func filesAlike(t *testing.T, url string) {
	// The library may wait until the timeout if more hits than the limit are ready before the server has told it.
	t.Run("over the limit on streams", func(t *testing.T) { wantAll(t, together(shortPlan(url, scenarios.Hit{Path: "/small"}), 1, 30), OK, "") })
	upload := scenarios.NewSecret(strings.Repeat("hay ", 1<<18) + "needle")
	for name, test := range map[string]struct {
		hit  scenarios.Hit
		want Outcome
	}{
		"small":        {scenarios.Hit{Path: "/small", BodyContains: "needle"}, OK},
		"large":        {scenarios.Hit{Path: "/large", BodyContains: "needle"}, OK},
		"head":         {scenarios.Hit{Path: "/large", Method: "HEAD"}, OK},
		"another body": {scenarios.Hit{Path: "/small", BodyContains: "noodle"}, UnexpectedBody},
		"missing":      {scenarios.Hit{Path: "/missing?{{.hit}}"}, UnexpectedStatus},
		"upload":       {scenarios.Hit{Path: "/upload", Method: "POST", Body: upload, BodyContains: "needle"}, OK},
	} {
		t.Run(name, func(t *testing.T) {
			plan := shortPlan(url, test.hit)
			plan.Scenario.Stages[0].For = 200 * time.Millisecond
			wantAlike(t, together(plan, 2, 4), test.want)
			if name != "large" && name != "upload" {
				wantAlike(t, plan, test.want)
			}
		})
	}
}

func TestNginxAlike(t *testing.T) {
	tier.E2E(t)
	checkLeaks(t)
	dir, plain, secure, brief, single := servedFiles(t), freeAddress(t), freeAddress(t), freeAddress(t), freeAddress(t)
	cert, key := writePEM(t, secureServer(t, func(*tls.Config) {}, nil))
	sink := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Write(body[max(len(body)-6, 0):])
	})
	settings := fmt.Sprintf(`daemon off; master_process off; pid %[1]s/pid; error_log stderr crit; events {}
http {
  access_log off; root %[1]s; http2_max_concurrent_streams 8; client_max_body_size 2m; keepalive_requests 1000000;
  client_body_temp_path %[1]s/a; proxy_temp_path %[1]s/b; fastcgi_temp_path %[1]s/c; uwsgi_temp_path %[1]s/d; scgi_temp_path %[1]s/e;
  add_trailer x-done yes;
  server {
    listen %[2]s http2; listen %[3]s ssl http2; ssl_certificate %[4]s; ssl_certificate_key %[5]s;
    location /upload { proxy_pass %[6]s; }
    location /limited { client_max_body_size 1k; }
  }
  server { listen %[8]s http2; keepalive_timeout 0; }
  server { listen %[7]s http2; keepalive_requests 10; }
}`, dir, plain, secure, cert, key, sink, brief, single)
	if err := os.WriteFile(dir+"/nginx.conf", []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	startProgram(t, brief, "nginx", "-p", dir, "-c", dir+"/nginx.conf")
	t.Run("http", func(t *testing.T) { filesAlike(t, "http://"+plain) })
	t.Run("https", func(t *testing.T) { filesAlike(t, "https://"+secure) })
	t.Run("GOAWAY", func(t *testing.T) {
		wantAlike(t, together(shortPlan("http://"+brief, scenarios.Hit{Path: "/small"}), 1, 1), OK)
	})
	t.Run("one request on each connection", func(t *testing.T) {
		wantAll(t, together(shortPlan("http://"+single, scenarios.Hit{Path: "/small"}), 1, 6), OK, "")
	})
	t.Run("reply before the upload has ended", func(t *testing.T) {
		hit := scenarios.Hit{Path: "/limited", Method: "POST", Body: scenarios.NewSecret(strings.Repeat("x", 1<<20))}
		wantAlike(t, shortPlan("http://"+plain, hit), UnexpectedStatus)
	})
}

// nghttpd has windows of 64 KiB. Here it has a small table, pads its frames, and sends trailers.
func TestNghttpdAlike(t *testing.T) {
	tier.E2E(t)
	checkLeaks(t)
	cert, key := writePEM(t, secureServer(t, nil, nil))
	for scheme, last := range map[string][]string{"http": {"--no-tls"}, "https": {key, cert}} {
		t.Run(scheme, func(t *testing.T) {
			address := freeAddress(t)
			host, port, _ := net.SplitHostPort(address)
			startProgram(t, address, "nghttpd", append([]string{"--address", host, "--htdocs", servedFiles(t), "--echo-upload", "--max-concurrent-streams", "8",
				"--header-table-size", "256", "--padding", "7", "--trailer", "x-done: yes", port}, last...)...)
			filesAlike(t, scheme+"://"+address)
		})
	}
}

func TestALengthWithoutABodyAlike(t *testing.T) {
	for _, status := range []int{204, 304} {
		url := rawServer(t, scripted(func(s *script) { s.head(false, ":status", fmt.Sprint(status), "content-length", "9").data(true, "") }))
		wantAlike(t, shortPlan(url, scenarios.Hit{Path: "/", Status: []int{status}}), OK)
	}
}

func TestAConnectionEndsWithGoAway(t *testing.T) {
	for name, hits := range map[string]int{"at the end of the load": 0, "after its last request": 1} {
		t.Run(name, func(t *testing.T) {
			received := make(chan []byte, 100)
			plan := shortPlan(rawServer(t, func(conn net.Conn) {
				heard := &recordedConn{Conn: conn}
				scripted(func(s *script) { s.head(true, ":status", "200") })(heard)
				received <- heard.all
			}), scenarios.Hit{})
			plan.Traffic.HitsPerConnection = hits
			wantAll(t, plan, OK, "")
			var want bytes.Buffer
			http2.NewFramer(&want, nil).WriteGoAway(0, http2.ErrCodeNo, nil)
			if got := <-received; !bytes.HasSuffix(got, want.Bytes()) {
				t.Errorf("the server received %q", got)
			}
		})
	}
}

type recordedConn struct {
	net.Conn
	all []byte
}

func (c *recordedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.all = append(c.all, b[:n]...)
	return n, err
}
