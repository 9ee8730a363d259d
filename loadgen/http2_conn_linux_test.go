package loadgen

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/url"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/plimsoll/plimsoll/scenarios"
)

func requestOf(tb testing.TB, hit scenarios.Hit) *http2Request {
	hit.Weight = 1
	kind, err := newKind(hit, &url.URL{Host: "shop.test"}, scenarios.HTTP2, &vocabulary{})
	if err != nil {
		tb.Fatal(err)
	}
	return new(newHTTP2Request(&kind, "http", nil))
}

// FuzzHTTP2Conn checks that it does not matter how the server's bytes are cut into pieces, that each stream ends at
// most once, and that what is sent in return consists of valid frames.
func FuzzHTTP2Conn(f *testing.F) {
	for _, reply := range scriptedReplies {
		var frames bytes.Buffer
		s := newScript(&frames, nil)
		s.WriteSettings()
		for ; s.id <= 3; s.id += 2 {
			reply.answer(s)
		}
		f.Add(frames.Bytes(), uint8(3))
	}
	request := requestOf(f, scenarios.Hit{Method: "POST", Body: scenarios.NewSecret(strings.Repeat("x", 30_000)), BodyContains: "needle"})
	f.Fuzz(func(t *testing.T, frames []byte, size uint8) {
		read := func(size int) (story []string, sent []byte) {
			ended := map[uint32]bool{}
			c := newHTTP2Conn(1, assumedStreams, func(s *stream, err error, _ time.Duration) {
				if ended[s.id] || err == nil && s.head.status < 200 {
					t.Fatalf("stream %d ends again, or with status %d", s.id, s.head.status)
				}
				ended[s.id] = true
				story = append(story, fmt.Sprint(s.id, s.head, s.received, s.search.found(), s.start, err))
			})
			for range 3 { // the last one waits for the window
				c.start(&stream{request: request, body: request.fixedBody})
			}
			var err error
			for at := 0; at < len(frames) && err == nil; at += size {
				err = c.feed(frames[at:min(at+size, len(frames))], 0)
			}
			if len(ended)+len(c.streams) != 3 {
				t.Fatalf("%d streams have ended, %d are left", len(ended), len(c.streams))
			}
			return append(story, fmt.Sprint(err)), c.out
		}
		whole, sent := read(len(frames))
		if pieces, sentInPieces := read(int(size) + 1); !reflect.DeepEqual(whole, pieces) || !bytes.Equal(sent, sentInPieces) {
			t.Fatalf("whole: %q; in pieces: %q", whole, pieces)
		}
		for server := http2.NewFramer(nil, bytes.NewReader(sent[len(http2.ClientPreface):])); ; {
			if _, err := server.ReadFrame(); err == io.EOF {
				return
			} else if err != nil {
				t.Fatalf("the server can't read what was sent: %v", err)
			}
		}
	})
}

// decodeAlike fails t if a headDecoder reads blocks otherwise than an hpack.Decoder that gets every one of them.
func decodeAlike(t *testing.T, blocks [][]byte) {
	var want replyHead
	ours, plain := newHeadDecoder(), hpack.NewDecoder(tableSize, want.add)
	for i, block := range blocks {
		want = replyHead{length: -1}
		_, wantErr := plain.Write(block)
		if wantErr == nil {
			wantErr = plain.Close()
		}
		got, err := ours.decode(block)
		if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(*got, want) {
			t.Fatalf("block %d, %x: %+v, %v; want %+v, %v", i, block, got, err, want, wantErr)
		}
		if err != nil {
			return
		}
	}
}

// nginxBlock is as nginx writes them: it adds each field to the table.
func nginxBlock(length string) []byte {
	return fmt.Appendf(nil, "\x88\x76\x05nginx\x61\x1dMon, 02 Jan 2006 15:04:05 GMT\x5f\x0atext/plain\x5c%c%s", len(length), length)
}

// FuzzHeadDecoder: each byte of order names one of three blocks, and how often it comes.
func FuzzHeadDecoder(f *testing.F) {
	f.Add(nginxBlock("44"), nginxBlock("5"), []byte{0x88, 0xbe, 0xe0}, []byte{0xfc, 2, 1, 2, 0xf1, 0xf0, 2})
	f.Add([]byte("\x3f\x45\x88"), []byte("\x40\x0bgrpc-status\x010"), []byte("\x0f\x2f\x015"), []byte{1, 2, 0, 9, 2})
	f.Fuzz(func(t *testing.T, a, b, c, order []byte) {
		var blocks [][]byte
		for _, o := range order[:min(len(order), 20)] {
			for range 1 + o/4 {
				blocks = append(blocks, [][]byte{a, b, c, c}[o%4])
			}
		}
		decodeAlike(t, blocks)
	})
}

// Long runs of blocks that only add to the table, and then one that refers to any entry of it.
func TestPostponedBlocksReachTheTable(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		var blocks [][]byte
		for range 5 {
			long := strings.Repeat("x", r.IntN(2)*r.IntN(100))
			for range 40 + r.IntN(400) {
				location := fmt.Sprint(r.IntN(12), long)
				blocks = append(blocks, fmt.Appendf(nil, "\x6e%c%s", len(location), location))
			}
			for entry := range byte(28) {
				blocks = append(blocks, []byte{0xbe + entry})
			}
		}
		decodeAlike(t, blocks)
	}
}

// hitOver sends a hit on c, and feeds it reply, in which it sets the stream.
func hitOver(c *http2Conn, s *stream, reply []byte) error {
	if err := s.renderBody(); err != nil {
		return err
	}
	c.start(s)
	c.out = c.out[:0]
	for frames := reply; len(frames) > 0; frames = frames[frameSize(frames):] {
		if http2.FrameType(frames[3]) != http2.FramePing {
			frames[5], frames[6], frames[7], frames[8] = byte(s.id>>24), byte(s.id>>16), byte(s.id>>8), byte(s.id)
		}
	}
	return c.feed(reply, 0)
}

func TestHTTP2HitAllocatesNothing(t *testing.T) {
	for name, answer := range map[string]func(*script){
		"nginx": func(s *script) {
			s.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: nginxBlock("6"), EndHeaders: true})
			s.data(true, "needle")
		},
		"grpc-go": func(s *script) {
			s.WriteWindowUpdate(1, 5)
			s.WritePing(false, [8]byte{})
			s.ok("content-type", "application/grpc").data(false, "needle").head(true, "grpc-status", "0", "grpc-message", "")
		},
	} {
		for _, path := range []string{"/", "/{{.hit}}"} {
			var frames bytes.Buffer
			server, found := newScript(&frames, nil), 0
			c := newHTTP2Conn(1, assumedStreams, func(s *stream, err error, _ time.Duration) {
				if err == nil && s.search.found() {
					found++
				}
			})
			server.WriteSettings()
			c.feed(frames.Bytes(), 0)
			s := &stream{request: requestOf(t, scenarios.Hit{Method: "POST", Path: path, Body: scenarios.NewSecret(path), BodyContains: "needle"})}
			for range 2 { // the first reply fills the table
				frames.Reset()
				answer(server)
				hitOver(c, s, frames.Bytes())
			}
			if n := testing.AllocsPerRun(1000, func() { s.values.number++; hitOver(c, s, frames.Bytes()) }); n != 0 || found != 1003 {
				t.Errorf("%s, %s: %v allocations for a request, %d requests ok", name, path, n, found)
			}
		}
	}
}

// serveFixedStreams is serveFixed for HTTP/2. Its replies pass for those of gRPC.
func serveFixedStreams(l net.Listener) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer c.Close()
			var out bytes.Buffer
			in := bufio.NewReader(c)
			s := newScript(&out, in)
			head, trailers, message := []byte{0x88}, []byte("\x00\x0bgrpc-status\x010"), []byte("\x00\x00\x00\x00\x02\x08\x01")
			in.Discard(len(http2.ClientPreface))
			s.WriteSettings()
			s.WriteWindowUpdate(0, 1<<30)
			for h, err := s.ReadFrameHeader(); err == nil; h, err = s.ReadFrameHeader() {
				if in.Discard(int(h.Length)); h.Type == http2.FrameHeaders {
					s.WriteHeaders(http2.HeadersFrameParam{StreamID: h.StreamID, BlockFragment: head, EndHeaders: true})
					s.WriteData(h.StreamID, false, message)
					s.WriteHeaders(http2.HeadersFrameParam{StreamID: h.StreamID, BlockFragment: trailers, EndHeaders: true, EndStream: true})
					out.WriteTo(c)
				}
			}
		}()
	}
}

// BenchmarkHTTP2Hit and BenchmarkGRPCHit are as BenchmarkHTTP1Hit.
func BenchmarkHTTP2Hit(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(mallocsPerHit(b, serveFixedStreams, func(p *Plan) { p.Traffic.Protocol = scenarios.HTTP2 }), "allocs/hit")
	}
}

func BenchmarkGRPCHit(b *testing.B) {
	for b.Loop() {
		b.ReportMetric(mallocsPerHit(b, serveFixedStreams, func(p *Plan) {
			p.Traffic.Protocol, p.Traffic.Hits = scenarios.GRPCP, grpcPlan("", "a").Traffic.Hits
			p.Traffic.Hits[0].BodyContains, p.Traffic.GRPC = "SERVING", &scenarios.GRPC{ProtoFiles: []string{writeProto(b)}}
		}), "allocs/hit")
	}
}

// A server does everything wrong at random. Each hit has one outcome all the same, none is processed twice, and none is
// ok unless it was answered.
func TestEveryHitCountsOnce(t *testing.T) {
	for name, change := range map[string]func(Plan) Plan{
		"open":   func(p Plan) Plan { return p },
		"closed": func(p Plan) Plan { return together(p, 3, 8) },
	} {
		t.Run(name, func(t *testing.T) {
			checkLeaks(t)
			var mu sync.Mutex
			processed, answered, random := map[string]int{}, int64(0), rand.New(rand.NewPCG(3, 4))
			url := rawServer(t, func(conn net.Conn) {
				io.ReadFull(conn, make([]byte, len(http2.ClientPreface)))
				s := newScript(conn, conn)
				s.ReadMetaHeaders = hpack.NewDecoder(tableSize, nil)
				s.WriteSettings(http2.Setting{ID: http2.SettingMaxConcurrentStreams, Val: 6})
				gone := false
				for frame, err := s.ReadFrame(); err == nil; frame, err = s.ReadFrame() {
					f, is := frame.(*http2.MetaHeadersFrame)
					if !is || gone {
						continue
					}
					mu.Lock()
					fate := random.IntN(40)
					if fate >= 2 {
						processed[f.PseudoValue("path")]++
						s.id = f.StreamID // a GOAWAY has to cover it, also if it gets no reply
					}
					if fate >= 5 {
						answered++
					}
					mu.Unlock()
					switch last := s.id; fate {
					case 0:
						s.WriteRSTStream(f.StreamID, http2.ErrCodeRefusedStream)
					case 1:
						gone = s.WriteGoAway(min(last, f.StreamID-1), http2.ErrCodeNo, nil) == nil
					case 2:
						return
					case 3:
						s.WriteRSTStream(f.StreamID, http2.ErrCodeInternal)
					case 4: // no reply
					default:
						s.ok().data(true, "")
					}
				}
			})
			plan := shortPlan(url, scenarios.Hit{Path: "/{{.hit}}"})
			plan.Traffic.Connections, plan.Traffic.HitsPerConnection, plan.Traffic.Timeout = 3, 25, 40*time.Millisecond
			plan.Scenario.Stages[0] = scenarios.Stage{From: 4000, To: 4000, For: 300 * time.Millisecond}
			var last Second
			plan.OnSecond = func(s Second) { last = s }
			r, err := Run(t.Context(), change(plan))
			mu.Lock()
			defer mu.Unlock()
			if err != nil || sumOf(r.Outcomes) != r.Hits || last.InFlight != 0 || r.Outcomes[OK] > answered || r.Outcomes[unfinishedAtEnd]+r.Outcomes[invalidReply] > 0 {
				t.Errorf("outcomes %v of %d requests, %d answered, %d left in flight; %v, %v", r.Outcomes, r.Hits, answered, last.InFlight, r.Errors, err)
			}
			for path, times := range processed {
				if times > 1 {
					t.Errorf("request %s was processed %d times", path, times)
				}
			}
			t.Log(r.Outcomes)
		})
	}
}

// The time that a refused hit has lost is part of its response time and of its service time.
func TestRepeatedHitKeepsItsStamps(t *testing.T) {
	const delay = 30 * time.Millisecond
	url := rawServer(t, scripted(func(s *script) {
		if s.id%4 == 3 {
			s.ok().data(true, "")
			return
		}
		time.Sleep(delay)
		s.WriteRSTStream(s.id, http2.ErrCodeRefusedStream)
	}))
	r := wantAll(t, together(shortPlan(url, scenarios.Hit{}), 1, 1), OK, "")
	for name, d := range map[string]Distribution{"response": r.Response, "service": r.Service, "first byte": r.Wait} {
		if least := quantile(t, d, 0); least < delay {
			t.Errorf("%s: %v, want at least %v", name, least, delay)
		}
	}
}
