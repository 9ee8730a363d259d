package loadgen

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"io"
	"strings"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"
)

// coding is the Content-Encoding of a reply in lower case. It is empty for gzip too, which its first byte tells.
type coding string

// codingOf allocates only for a coding that can't be unpacked.
func codingOf(header []byte) coding {
	header = bytes.TrimSpace(header)
	for _, known := range []string{"br", "deflate", "zstd"} {
		if isField(header, known) {
			return coding(known)
		}
	}
	if isField(header, "gzip") || isField(header, "x-gzip") || isField(header, "identity") {
		return ""
	}
	return coding(strings.ToLower(string(header)))
}

// reader returns nil if body is not packed in a way that is known.
func (c coding) reader(body []byte) io.Reader {
	switch c {
	case "br":
		return brotli.NewReader(bytes.NewReader(body))
	case "deflate":
		if r, err := zlib.NewReader(bytes.NewReader(body)); err == nil {
			return r
		}
		return flate.NewReader(bytes.NewReader(body)) // some servers leave out the frame of zlib
	case "zstd":
		// With a concurrency of 1 it starts no goroutine, and needs no Close. Browsers allow a window of 8 MiB (RFC 9659).
		if r, err := zstd.NewReader(bytes.NewReader(body), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20)); err == nil {
			return r
		}
	}
	if r, err := gzip.NewReader(bytes.NewReader(body)); err == nil {
		return r
	}
	return nil
}

// unpacked is the first most bytes of body's text. body may be only a beginning. What can't be unpacked stays as it is.
func (c coding) unpacked(body []byte, most int64) (text []byte, ok bool) {
	r := c.reader(body)
	if r == nil {
		return body, false
	}
	text, err := io.ReadAll(io.LimitReader(r, most)) // a beginning ends with an error
	if err != nil && len(text) == 0 {
		return body, false
	}
	return text, true
}
