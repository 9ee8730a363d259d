package loadgen

import (
	"bytes"
	"compress/gzip"
	"io"
)

// textSearch finds a text in a body that arrives in pieces. It unpacks a compressed body only if there is a text to
// find: the generator's CPU time would be missing to the service.
type textSearch struct {
	text string
	seen bool
	// begun is true after the first byte.
	begun bool
	// tail is the end of what was searched, shorter than text.
	tail []byte
	// coding is set before the first byte. packed is all of a body that has one or may be gzip; empty for others.
	coding   coding
	packed   []byte
	unpacker *gzip.Reader
	// keep is set before the first byte if the body itself is needed. Then packed holds so many bytes of any body, and
	// plain is the memory for their text.
	keep  int
	plain bytes.Buffer
}

// newTextSearch has found an empty text at once.
func newTextSearch(text string) textSearch { return textSearch{text: text, seen: text == ""} }

// lookFor begins anew with the same buffers.
func (s *textSearch) lookFor(text string) {
	s.text, s.seen, s.begun, s.tail, s.packed = text, text == "", false, s.tail[:0], s.packed[:0]
	s.coding = ""
	s.keep = 0
}

// begin makes s ready for a reply to a hit that needs keep bytes of the body.
func (s *textSearch) begin(text string, keep int) {
	s.lookFor(text)
	if s.keep = keep; keep > 0 && text != "" { // the text may come later
		s.keep = longestBody
	}
}

func (s *textSearch) restart() { s.lookFor(s.text) }

// gzipStart is the first byte of every gzip stream (RFC 1952). It is a control character, so no text begins with it.
const gzipStart = 0x1f

func (s *textSearch) scan(piece []byte) {
	switch {
	case s.keep > 0:
		s.packed = append(s.packed, piece[:min(len(piece), s.keep-len(s.packed))]...)
	case s.seen || len(piece) == 0:
	case len(s.packed) > 0 || !s.begun && (piece[0] == gzipStart || s.coding != ""):
		s.packed = append(s.packed, piece...)
	default:
		s.search(piece)
	}
	s.begun = s.begun || len(piece) > 0
}

func (s *textSearch) search(piece []byte) {
	overlap := len(s.text) - 1
	s.tail = append(s.tail, piece[:min(overlap, len(piece))]...)
	s.seen = bytes.Contains(s.tail, []byte(s.text)) || bytes.Contains(piece, []byte(s.text))
	if len(piece) > overlap {
		s.tail = append(s.tail[:0], piece[len(piece)-overlap:]...)
	} else {
		s.tail = s.tail[:copy(s.tail, s.tail[max(0, len(s.tail)-overlap):])]
	}
}

// found is for a complete body.
func (s *textSearch) found() bool {
	if !s.seen && len(s.packed) > 0 {
		s.unpack()
	}
	return s.seen
}

// kept is the most that is known of the body, of which start is the beginning.
func (s *textSearch) kept(start []byte) replyBody {
	if len(s.packed) == 0 {
		return replyBody{start, s.coding}
	}
	var text io.Reader
	if s.keep > 0 && (s.coding != "" || s.packed[0] == gzipStart) {
		text = s.reader()
	}
	if text == nil {
		return replyBody{s.packed, s.coding}
	}
	s.plain.Reset()
	_, _ = s.plain.ReadFrom(io.LimitReader(text, int64(s.keep))) // a beginning ends with an error
	return replyBody{bytes: s.plain.Bytes()}
}

// reader returns nil if the body can't be unpacked. It reuses that of gzip, the usual one.
func (s *textSearch) reader() io.Reader {
	if s.coding != "" {
		return s.coding.reader(s.packed)
	}
	if s.unpacker == nil {
		s.unpacker = new(gzip.Reader)
	}
	if s.unpacker.Reset(bytes.NewReader(s.packed)) != nil {
		return nil
	}
	return s.unpacker
}

func (s *textSearch) unpack() {
	text := s.reader()
	if text == nil {
		s.search(s.packed)
		return
	}
	buffer := make([]byte, 16<<10)
	for !s.seen {
		n, err := text.Read(buffer)
		s.search(buffer[:n])
		if err != nil { // the end, or damage: what is left does not have the text
			return
		}
	}
}
