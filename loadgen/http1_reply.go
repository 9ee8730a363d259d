package loadgen

import (
	"bytes"
	"errors"
	"fmt"
	"time"
)

// maxHead limits a reply's heads and trailers together, in bytes.
const maxHead = 64<<10 - 1

var (
	errTruncated = errors.New("the connection was closed in the middle of the reply")
	errTooLong   = errors.New("the reply is longer than it says")
)

// replyReader reads HTTP/1.x replies (RFC 9112) in pieces of any size. A whole reply costs no copy and no allocation.
//
// net/http and fasthttp read from a blocking stream, so they need a goroutine for each connection. net/http takes 24 µs
// of CPU time per hit at 32 connections, this reader 8. Parsers in C need cgo.
//
// It is strict only about what decides where a reply ends.
type replyReader struct {
	state replyState
	// line is the start of a line whose end has not arrived.
	line []byte
	// headBytes counts heads and trailers, not chunk sizes.
	headBytes int
	// left of the body or chunk, in bytes.
	left int64

	status int
	// minor is the x of HTTP/1.x.
	minor byte
	// closes is true if the connection can't be used again.
	closes   bool
	headOnly bool
	// length is the Content-Length; −1: none.
	length                int64
	coded, chunked, alive bool
	location              []byte
	// cookies holds the values of Set-Cookie, one a line.
	cookies []byte
	// headers holds all header lines if keepsHeaders is true.
	headers      []byte
	keepsHeaders bool
	// idleLimit is what idleLimitOf makes of the header Keep-Alive.
	idleLimit time.Duration

	body textSearch
	// start is what a Reply keeps of the body.
	start []byte
}

type replyState uint8

const (
	inStatusLine replyState = iota
	inHeader
	inLength    // a body of known length
	inUntilEnd  // a body that ends with the connection
	inChunkSize // the line before a chunk
	inChunk
	inChunkEnd // the line end after a chunk
	inTrailer
	replyDone
)

func (r *replyReader) reset(headOnly bool) {
	line := r.line[:0]
	if cap(line) > 4<<10 { // one huge head must not keep its memory for the whole run
		line = nil
	}
	cookies := r.cookies[:0]
	if cap(cookies) > 4<<10 {
		cookies = nil
	}
	*r = replyReader{line: line, location: r.location[:0], cookies: cookies, headOnly: headOnly, length: -1,
		body: r.body, start: r.start[:0], headers: r.headers[:0]}
	r.body.restart()
}

// feed returns how much of b belongs to the reply, and whether the reply is complete.
func (r *replyReader) feed(b []byte) (used int, done bool, err error) {
	rest := b
	for r.state != replyDone {
		if len(rest) == 0 {
			return len(b), false, nil
		}
		switch r.state {
		case inLength, inChunk:
			rest = r.takeBody(rest)
		case inUntilEnd:
			r.readBody(rest)
			rest = nil
		default:
			var line []byte
			var whole bool
			line, rest, whole = r.takeLine(rest)
			if err := r.checkHead(len(line)); err != nil {
				return len(b) - len(rest), false, err
			}
			if !whole {
				continue
			}
			if err := r.readLine(line); err != nil {
				return len(b) - len(rest), false, err
			}
		}
	}
	return len(b) - len(rest), true, nil
}

// end is called when the server has closed the connection. It returns nil if that completes the reply.
func (r *replyReader) end() error {
	if r.state == inUntilEnd || r.state == replyDone {
		r.state = replyDone
		r.closes = true
		return nil
	}
	if r.state > inHeader {
		return fmt.Errorf("%w, whose status was %d", errTruncated, r.status)
	}
	return errTruncated
}

func (r *replyReader) begun() bool {
	return r.state != inStatusLine || r.headBytes > 0 || len(r.line) > 0
}

func (r *replyReader) takeBody(b []byte) (rest []byte) {
	n := min(r.left, int64(len(b)))
	r.readBody(b[:n])
	r.left -= n
	if r.left == 0 {
		if r.state == inChunk {
			r.state = inChunkEnd
		} else {
			r.state = replyDone
		}
	}
	return b[n:]
}

func (r *replyReader) readBody(piece []byte) {
	r.body.scan(piece)
	r.start = append(r.start, piece[:min(len(piece), keptBody-len(r.start))]...)
}

// takeLine returns the line without its end, or what there is of it.
func (r *replyReader) takeLine(b []byte) (line, rest []byte, whole bool) {
	end := bytes.IndexByte(b, '\n')
	if end < 0 {
		r.line = append(r.line, b...)
		return r.line, nil, false
	}
	line, rest = b[:end], b[end+1:]
	if len(r.line) > 0 {
		r.line = append(r.line, line...)
		line, r.line = r.line, r.line[:0]
	}
	if n := len(line); n > 0 && line[n-1] == '\r' {
		line = line[:n-1]
	}
	return line, rest, true
}

func (r *replyReader) checkHead(n int) error {
	if r.headBytes+n > maxHead {
		return fmt.Errorf("the head of the reply is over %d KiB", (maxHead+1)>>10)
	}
	return nil
}

func (r *replyReader) readLine(line []byte) error {
	switch r.state {
	case inStatusLine:
		r.headBytes += len(line) + 2
		return r.readStatus(line)
	case inHeader:
		r.headBytes += len(line) + 2
		if len(line) == 0 {
			return r.endHead()
		}
		return r.readField(line)
	case inChunkSize:
		return r.readChunkSize(line)
	case inChunkEnd:
		if len(line) != 0 {
			return errors.New("a chunk of the reply is longer than it says")
		}
		r.state = inChunkSize
	case inTrailer:
		r.headBytes += len(line) + 2
		if len(line) == 0 {
			r.state = replyDone
		}
	}
	return nil
}

// endHead decides how the body is framed (RFC 9112 6.3).
func (r *replyReader) endHead() error {
	r.closes = r.closes || r.minor == 0 && !r.alive
	switch {
	case r.status < 200 && r.status != 101:
		size := r.headBytes // counts on, so that endless interim replies fail
		*r = replyReader{line: r.line, location: r.location[:0], headOnly: r.headOnly, length: -1,
			body: r.body, start: r.start, headBytes: size, keepsHeaders: r.keepsHeaders}
	case r.headOnly || r.status == 204 || r.status == 304:
		r.state = replyDone
	case r.status == 101: // nobody asked for another protocol; what follows is not HTTP
		r.state, r.closes = replyDone, true
	case r.chunked:
		r.state = inChunkSize
		r.closes = r.closes || r.length >= 0 // with both framings, a proxy may have read the other one
	case r.coded || r.length < 0:
		r.state, r.closes = inUntilEnd, true
	case r.length == 0:
		r.state = replyDone
	default:
		r.state, r.left = inLength, r.length
	}
	return nil
}

// readStatus reads "HTTP/1.1 200 OK".
func (r *replyReader) readStatus(line []byte) error {
	const shortest = len("HTTP/1.1 200")
	if len(line) < shortest || string(line[:7]) != "HTTP/1." || line[7] < '0' || line[7] > '9' || line[8] != ' ' ||
		len(line) > shortest && line[shortest] != ' ' {
		return fmt.Errorf("not HTTP/1: the reply begins with %q", line[:min(len(line), 40)])
	}
	status := 0
	for _, c := range line[9:shortest] {
		if c < '0' || c > '9' {
			return fmt.Errorf("no status in %q", line[:min(len(line), 40)])
		}
		status = status*10 + int(c-'0')
	}
	if status < 100 {
		return fmt.Errorf("no such status: %d", status)
	}
	r.status, r.minor, r.state = status, line[7]-'0', inHeader
	return nil
}

// readField skips fields that do not matter here.
func (r *replyReader) readField(line []byte) error {
	colon := bytes.IndexByte(line, ':')
	if colon <= 0 || line[0] == ' ' || line[0] == '\t' || line[colon-1] == ' ' || line[colon-1] == '\t' {
		return fmt.Errorf("not a header field: %q", line[:min(len(line), 40)])
	}
	name, value := line[:colon], line[colon+1:]
	if r.keepsHeaders {
		r.headers = append(append(r.headers, line...), '\n')
	}
	switch {
	case isField(name, "content-length"):
		return r.readLength(bytes.TrimSpace(value))
	case isField(name, "transfer-encoding"):
		r.coded = true
		r.chunked = isField(lastItem(value), "chunked")
	case isField(name, "connection"):
		for more := true; more; {
			var item []byte
			item, value, more = bytes.Cut(value, []byte(","))
			item = bytes.TrimSpace(item)
			r.closes = r.closes || isField(item, "close")
			r.alive = r.alive || isField(item, "keep-alive")
		}
	case isField(name, "keep-alive"):
		r.idleLimit = idleLimitOf(value)
	case isField(name, "content-encoding"):
		r.body.coding = codingOf(value)
	case isField(name, "set-cookie"):
		if len(r.cookies) > 0 {
			r.cookies = append(r.cookies, '\n')
		}
		r.cookies = append(r.cookies, bytes.TrimSpace(value)...)
	case isField(name, "location"):
		r.location = append(r.location[:0], bytes.TrimSpace(value)...)
	}
	return nil
}

// readLength accepts several equal Content-Lengths (RFC 9110 8.6).
func (r *replyReader) readLength(value []byte) error {
	length, ok := parseNumber(value, 10)
	if !ok || r.length >= 0 && r.length != length {
		return fmt.Errorf("no usable Content-Length: %q", value[:min(len(value), 40)])
	}
	r.length = length
	return nil
}

// readChunkSize reads "1a2b;extension".
func (r *replyReader) readChunkSize(line []byte) error {
	size, _, _ := bytes.Cut(line, []byte(";"))
	size = bytes.TrimRight(size, " \t")
	n, ok := parseNumber(size, 16)
	if !ok {
		return fmt.Errorf("not the size of a chunk: %q", line[:min(len(line), 40)])
	}
	r.state, r.left = inChunk, n
	if n == 0 {
		r.state = inTrailer
	}
	return nil
}

// parseNumber takes at most 15 digits, so it can't overflow.
func parseNumber(b []byte, base int64) (n int64, ok bool) {
	if len(b) == 0 || len(b) > 15 {
		return 0, false
	}
	for _, c := range b {
		var digit int64
		switch lower := c | 0x20; {
		case '0' <= c && c <= '9':
			digit = int64(c - '0')
		case base == 16 && 'a' <= lower && lower <= 'f':
			digit = int64(lower-'a') + 10
		default:
			return 0, false
		}
		n = n*base + digit
	}
	return n, true
}

// isField ignores the case of b; want is in lower case.
func isField(b []byte, want string) bool {
	if len(b) != len(want) {
		return false
	}
	for i := range len(want) {
		c := b[i]
		if 'A' <= c && c <= 'Z' {
			c |= 0x20
		}
		if c != want[i] {
			return false
		}
	}
	return true
}

func lastItem(list []byte) []byte {
	return bytes.TrimSpace(list[bytes.LastIndexByte(list, ',')+1:])
}
