package loadgen

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"golang.org/x/net/http2"
)

// http2Conn is the client's state of a connection (RFC 9113). It has no socket: feed takes what arrives, and out
// gathers what is to be sent. Where the RFC leaves a choice, it does what net/http does.
type http2Conn struct {
	framer *http2.Framer
	out    appender
	// frame is what framer reads. partial is the beginning of a frame whose end has not arrived.
	frame   bytes.Reader
	partial []byte
	encoder *requestEncoder
	decoder *headDecoder
	// block gathers a header block that has several frames; endsStream is the flag of the first.
	block      []byte
	endsStream bool

	// streams by ascending id. ended gets each when it leaves, unless by cancel; the error is nil after a whole reply.
	streams []*stream
	ended   func(*stream, error, time.Duration)
	nextID  uint32
	// limit on streams. greeted is true after the server's first settings.
	limit   int
	greeted bool
	// window is how much may be sent, streamWindow the same for a new stream. unreturned is what has arrived since the
	// server's window was last widened.
	window, streamWindow, unreturned int64
	// heard is nextID when something last arrived. unconfirmed streams were cancelled on a silent connection, and count
	// against the limit until a ping is answered: so a dead connection fills up. gRPC servers allow no second ping
	// before they have sent a reply, which pinged stands for.
	heard       uint32
	unconfirmed int
	pinged      bool
	// closing is true if no stream may begin.
	closing bool
	goAway  *goAwayError
}

// goAwayError is what a server said when it ended a connection.
type goAwayError struct {
	last  uint32
	code  http2.ErrCode
	debug string
}

func (e goAwayError) Error() string {
	return fmt.Sprintf("the server sent GOAWAY with %v after stream %d, and closed the connection: %q", e.code, e.last, e.debug)
}

// stream is a hit over HTTP/2. It is used again, with its buffers.
type stream struct {
	hit     hitState
	request *http2Request
	values  values
	link    link[stream]
	conn    *sharedConn
	// prompt is true if it waits for nothing but its batch.
	prompt, repeated bool

	id                     uint32
	body, rendered, unsent []byte
	window, unreturned     int64
	// head has no status before it has arrived.
	head     replyHead
	received int64
	search   textSearch
	// start is the beginning of the body, or a whole message of gRPC that has to be searched.
	start []byte
}

const (
	frameHeader = 9
	// longestFrame is what every peer takes, and so the most that is sent or accepted.
	longestFrame = 16 << 10
	// Windows: that of RFC 9113 before any settings, and those that the server gets.
	firstWindow      = 1<<16 - 1
	ourStreamWindow  = 4 << 20
	ourConnWindow    = 1 << 30
	assumedStreams   = 100  // until the server's settings
	unlimitedStreams = 1000 // if they set no limit
)

var (
	errBrokenProtocol = http2.ConnectionError(http2.ErrCodeProtocol)
	errFromServer     = errors.New("received from peer")
)

type appender []byte

func (a *appender) Write(b []byte) (int, error) {
	*a = append(*a, b...)
	return len(b), nil
}

// The framer's writes can't fail: they go to memory, and their arguments are valid.
func newHTTP2Conn(kinds, limit int, ended func(*stream, error, time.Duration)) *http2Conn {
	c := &http2Conn{
		out: appender(http2.ClientPreface), encoder: newRequestEncoder(kinds), decoder: newHeadDecoder(), ended: ended,
		nextID: 1, limit: limit, window: firstWindow, streamWindow: firstWindow,
	}
	c.framer = http2.NewFramer(&c.out, &c.frame)
	c.framer.SetMaxReadFrameSize(longestFrame)
	_ = c.framer.WriteSettings(http2.Setting{ID: http2.SettingEnablePush}, http2.Setting{ID: http2.SettingInitialWindowSize, Val: ourStreamWindow},
		http2.Setting{ID: http2.SettingMaxHeaderListSize, Val: longestHeaderList})
	_ = c.framer.WriteWindowUpdate(0, ourConnWindow)
	return c
}

// room is how many more streams may begin.
func (c *http2Conn) room() int {
	return min(c.limit-len(c.streams)-c.unconfirmed, int((math.MaxInt32-int64(c.nextID))/2))
}

func (c *http2Conn) start(s *stream) {
	s.id, s.window, s.unsent = c.nextID, c.streamWindow, s.body
	s.head, s.received, s.unreturned, s.start = replyHead{}, 0, 0, s.start[:0]
	s.search.begin(s.request.text, s.request.keep)
	c.nextID += 2
	c.streams = append(c.streams, s)
	block := c.encoder.encode(s)
	n := min(len(block), longestFrame)
	_ = c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: block[:n], EndStream: len(s.body) == 0, EndHeaders: n == len(block)})
	for block = block[n:]; len(block) > 0; block = block[n:] {
		n = min(len(block), longestFrame)
		_ = c.framer.WriteContinuation(s.id, n == len(block), block[:n])
	}
	c.upload(s)
}

// upload sends as much of the body as the windows allow.
func (c *http2Conn) upload(s *stream) {
	for {
		n := min(int64(len(s.unsent)), longestFrame, s.window, c.window)
		if n <= 0 {
			return
		}
		_ = c.framer.WriteData(s.id, n == int64(len(s.unsent)), s.unsent[:n])
		s.unsent, s.window, c.window = s.unsent[n:], s.window-n, c.window-n
	}
}

func (c *http2Conn) uploadAll() {
	for _, s := range c.streams {
		c.upload(s)
	}
}

// find returns nil for a stream that has left.
func (c *http2Conn) find(id uint32) *stream {
	if len(c.streams) > 0 && c.streams[0].id == id { // most replies come in order
		return c.streams[0]
	}
	if i, ok := slices.BinarySearchFunc(c.streams, id, func(s *stream, id uint32) int { return cmp.Compare(s.id, id) }); ok {
		return c.streams[i]
	}
	return nil
}

func (c *http2Conn) remove(s *stream) {
	i := slices.Index(c.streams, s)
	c.streams = slices.Delete(c.streams, i, i+1)
}

// cancel tells the server that nobody waits for s.
func (c *http2Conn) cancel(s *stream) {
	c.remove(s)
	_ = c.framer.WriteRSTStream(s.id, http2.ErrCodeCancel)
	if c.heard <= s.id && !c.pinged && !c.closing {
		if c.unconfirmed++; c.unconfirmed == 1 {
			_ = c.framer.WritePing(false, [8]byte{})
		}
	}
}

// reject ends a stream whose reply breaks the rules. The connection goes on.
func (c *http2Conn) reject(s *stream, code http2.ErrCode, cause error, now time.Duration) {
	_ = c.framer.WriteRSTStream(s.id, code)
	c.end(s, http2.StreamError{StreamID: s.id, Code: code, Cause: cause}, now)
}

func (c *http2Conn) end(s *stream, err error, now time.Duration) {
	c.remove(s)
	c.ended(s, err, now)
}

// complete ends a stream whose reply has ended.
func (c *http2Conn) complete(s *stream, now time.Duration) {
	if len(s.unsent) > 0 { // the server did not wait for the body
		_ = c.framer.WriteRSTStream(s.id, http2.ErrCodeCancel)
	}
	var err error
	if s.received < s.head.length && !s.request.headOnly && s.head.status != 204 && s.head.status != 304 { // RFC 9113 8.1.1
		err = fmt.Errorf("the reply is shorter than it says: %w", io.ErrUnexpectedEOF)
	}
	c.end(s, err, now)
}

// cause is why the streams of a connection fail that ends with err.
func (c *http2Conn) cause(err error) error {
	if c.goAway != nil && outcomeOf(err) == outcomeReset {
		return *c.goAway
	}
	return err
}

// feed takes bytes in pieces of any size. After an error the connection has to be closed.
func (c *http2Conn) feed(b []byte, now time.Duration) error {
	c.heard = c.nextID
	for len(b) > 0 {
		var frame []byte
		if n := frameSize(b); len(c.partial) == 0 && n <= len(b) {
			frame, b = b[:n], b[n:]
		} else {
			n = min(frameSize(c.partial)-len(c.partial), len(b))
			if c.partial, b = append(c.partial, b[:n]...), b[n:]; len(c.partial) < frameSize(c.partial) {
				continue
			}
			frame, c.partial = c.partial, c.partial[:0]
		}
		if err := c.read(frame, now); err != nil {
			return err
		}
	}
	return nil
}

// frameSize is how many bytes the framer needs of the frame that b begins with, as far as b tells. It refuses a frame
// that is too long by its header.
func frameSize(b []byte) int {
	if len(b) >= frameHeader {
		if n := int(binary.BigEndian.Uint32(b) >> 8); n <= longestFrame {
			return frameHeader + n
		}
	}
	return frameHeader
}

// read takes one whole frame. The framer copies and allocates for each payload, so the plain forms of those that come with
// every hit are read in place.
func (c *http2Conn) read(frame []byte, now time.Duration) error {
	c.frame.Reset(frame)
	h, err := c.framer.ReadFrameHeader()
	payload := frame[frameHeader:]
	switch {
	case err != nil:
		return err
	case !c.greeted && h.Type != http2.FrameSettings:
		return errBrokenProtocol
	case h.Type == http2.FrameHeaders && h.StreamID != 0 && h.Flags&(http2.FlagHeadersPadded|http2.FlagHeadersPriority) == 0:
		return c.readHeaders(h, payload, now)
	case h.Type == http2.FrameData && h.StreamID != 0 && h.Flags&http2.FlagDataPadded == 0:
		return c.readData(h, payload, now)
	case h.Type == http2.FrameWindowUpdate && len(payload) == 4 && binary.BigEndian.Uint32(payload)&math.MaxInt32 != 0:
		return c.widen(h.StreamID, int64(binary.BigEndian.Uint32(payload)&math.MaxInt32), now)
	case h.Type != http2.FramePing || h.StreamID != 0 || len(payload) != 8:
		return c.readOther(h, now)
	case !h.Flags.Has(http2.FlagPingAck):
		_ = c.framer.WritePing(true, [8]byte(payload))
	case c.unconfirmed > 0:
		c.unconfirmed, c.pinged = 0, true
	}
	return nil
}

func (c *http2Conn) readOther(h http2.FrameHeader, now time.Duration) error {
	frame, err := c.framer.ReadFrameForHeader(h)
	if broken, is := err.(http2.StreamError); is && h.Type != http2.FrameHeaders { // no later block can be read without this one
		if s := c.find(broken.StreamID); s != nil {
			c.reject(s, broken.Code, broken.Cause, now)
		}
		return nil
	}
	switch f := frame.(type) {
	case *http2.HeadersFrame:
		return c.readHeaders(h, f.HeaderBlockFragment(), now)
	case *http2.ContinuationFrame:
		return c.readHeaders(h, f.HeaderBlockFragment(), now)
	case *http2.DataFrame:
		return c.readData(h, f.Data(), now)
	case *http2.SettingsFrame:
		return c.readSettings(f)
	case *http2.GoAwayFrame:
		c.readGoAway(f, now)
	case *http2.PushPromiseFrame:
		return errBrokenProtocol
	case *http2.RSTStreamFrame:
		if s := c.find(h.StreamID); s != nil {
			c.closing = c.closing || f.ErrCode == http2.ErrCodeProtocol
			c.end(s, http2.StreamError{StreamID: s.id, Code: f.ErrCode, Cause: errFromServer}, now)
		}
	}
	return err
}

func (c *http2Conn) readHeaders(h http2.FrameHeader, block []byte, now time.Duration) error {
	s, last := c.find(h.StreamID), h.Flags.Has(http2.FlagHeadersEndHeaders)
	if h.Type == http2.FrameHeaders {
		c.block, c.endsStream, c.pinged = nil, h.Flags.Has(http2.FlagHeadersEndStream), false
	}
	if s != nil && s.hit.firstByte == notSent {
		s.hit.firstByte = now
	}
	if !last || len(c.block) > 0 {
		if c.block = append(c.block, block...); len(c.block) > longestHeaderList {
			return errLongHead
		}
		if block = c.block; !last {
			return nil
		}
	}
	head, err := c.decoder.decode(block) // also for a stream that has left: it may change the table
	switch {
	case err != nil || s == nil:
		return err
	case head.malformed != nil:
		c.reject(s, http2.ErrCodeProtocol, head.malformed, now)
		return nil
	case s.head.status != 0: // trailers
		if !c.endsStream || head.status != 0 {
			return errBrokenProtocol
		}
		s.head.grpcStatus, s.head.grpcMessage = cmp.Or(head.grpcStatus, s.head.grpcStatus), cmp.Or(head.grpcMessage, s.head.grpcMessage)
	case head.status >= 200:
		s.head, s.search.coding = *head, head.coding
	case head.status == 0 || c.endsStream:
		c.reject(s, http2.ErrCodeProtocol, errors.New("the reply has no final status"), now)
		return nil
	}
	if c.endsStream {
		c.complete(s, now)
	}
	return nil
}

// readData counts padding too, which data leaves out.
func (c *http2Conn) readData(h http2.FrameHeader, data []byte, now time.Duration) error {
	c.pinged = false
	c.giveBack(0, &c.unreturned, h.Length, ourConnWindow)
	s := c.find(h.StreamID)
	switch {
	case h.StreamID >= c.nextID:
		return errBrokenProtocol
	case s == nil:
		return nil
	case s.head.status == 0 || s.request.headOnly && len(data) > 0:
		c.reject(s, http2.ErrCodeProtocol, errors.New("the reply has a body where none may be"), now)
		return nil
	}
	s.received += int64(len(data))
	s.search.scan(data)
	s.start = append(s.start, data[:min(len(data), s.request.kept-len(s.start))]...)
	switch {
	case s.head.length >= 0 && s.received > s.head.length:
		_ = c.framer.WriteRSTStream(s.id, http2.ErrCodeCancel)
		c.end(s, errTooLong, now)
	case h.Flags.Has(http2.FlagDataEndStream):
		c.complete(s, now)
	default:
		c.giveBack(s.id, &s.unreturned, h.Length, ourStreamWindow)
	}
	return nil
}

// giveBack widens the server's window when a quarter of it is used. Nothing that arrives is held, so it never has to close.
func (c *http2Conn) giveBack(id uint32, unreturned *int64, more uint32, window int64) {
	if *unreturned += int64(more); *unreturned >= window/4 {
		_ = c.framer.WriteWindowUpdate(id, uint32(*unreturned))
		*unreturned = 0
	}
}

func (c *http2Conn) widen(id uint32, by int64, now time.Duration) error {
	if id == 0 {
		if c.window += by; c.window > math.MaxInt32 {
			return http2.ConnectionError(http2.ErrCodeFlowControl)
		}
		if c.window <= by { // else no stream waited for it
			c.uploadAll()
		}
	} else if s := c.find(id); s != nil {
		if s.window += by; s.window > math.MaxInt32 {
			c.reject(s, http2.ErrCodeFlowControl, nil, now)
		} else {
			c.upload(s)
		}
	}
	return nil
}

func (c *http2Conn) readSettings(f *http2.SettingsFrame) error {
	if f.IsAck() {
		return nil
	}
	if !c.greeted {
		c.greeted, c.limit = true, unlimitedStreams
	}
	err := f.ForeachSetting(func(setting http2.Setting) error {
		switch setting.ID {
		case http2.SettingMaxConcurrentStreams:
			c.limit = int(min(setting.Val, math.MaxInt32))
		case http2.SettingHeaderTableSize:
			c.encoder.resize(setting.Val)
		case http2.SettingInitialWindowSize:
			for _, s := range c.streams {
				s.window += int64(setting.Val) - c.streamWindow
			}
			c.streamWindow = int64(setting.Val)
		}
		return setting.Valid()
	})
	_ = c.framer.WriteSettingsAck()
	c.uploadAll()
	return err
}

// readGoAway ends the streams that the server will not process.
func (c *http2Conn) readGoAway(f *http2.GoAwayFrame, now time.Duration) {
	before := cmp.Or(c.goAway, &goAwayError{})
	c.closing = true
	c.goAway = &goAwayError{last: f.LastStreamID, code: cmp.Or(before.code, f.ErrCode), debug: cmp.Or(before.debug, string(f.DebugData()))}
	for _, s := range slices.Clone(c.streams) {
		switch {
		case s.id <= f.LastStreamID:
		case s.id == 1 && c.goAway.code != http2.ErrCodeNo: // the next connection would be refused too
			c.end(s, *c.goAway, now)
		default:
			c.end(s, errGoneAway, now)
		}
	}
}
