package input

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

const (
	gzipMark      = "\x1f\x8b"
	byteOrderMark = "\ufeff"
	headSize      = 264 // tar has its mark at 257
)

// Text turns a file as it was saved into UTF-8 whose lines end in "\n". It unpacks gzip, decodes UTF-16 and UTF-32, and drops byte
// order marks. Bytes that are not UTF-8 stay as they are. Read fails with TooLargeError after limit unpacked bytes.
func Text(saved io.Reader, limit int64) (io.Reader, error) {
	in := bufio.NewReaderSize(&limited{from: saved, limit: limit}, 64<<10)
	head, err := peek(in)
	if err == nil && bytes.HasPrefix(head, []byte(gzipMark)) {
		var packed *gzip.Reader
		if packed, err = gzip.NewReader(in); err != nil {
			return nil, damaged(err)
		}
		in = bufio.NewReaderSize(&limited{from: unpacked{packed}, limit: limit}, 64<<10)
		head, err = peek(in)
	}
	if err != nil {
		return nil, err
	}
	if err := notText(head); err != nil {
		return nil, err
	}
	var text io.Reader = in
	if wide := wideEncoding(head); wide != nil {
		text = wide.NewDecoder().Reader(in)
	}
	return transform.NewReader(text, &lineEnds{}), nil
}

// Decode is Text for a file in memory. It may return saved itself.
func Decode(saved []byte, limit int64) ([]byte, error) {
	text, err := Text(bytes.NewReader(saved), limit)
	size := int64(len(saved))
	switch {
	case err != nil:
		return nil, err
	case size > limit:
		return nil, TooLargeError{limit}
	case bytes.HasPrefix(saved, []byte(gzipMark)):
		// Counting first refuses a small file that unpacks to too much, without the memory for it.
		packed, err := gzip.NewReader(bytes.NewReader(saved))
		if err == nil {
			size, err = io.Copy(io.Discard, &limited{from: unpacked{packed}, limit: limit})
		}
		if err != nil {
			return nil, err
		}
	case wideEncoding(saved) == nil && bytes.IndexByte(saved, '\r') < 0 && !bytes.Contains(saved, []byte(byteOrderMark)):
		return saved, nil
	}
	whole := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if _, err := whole.ReadFrom(text); err != nil {
		return nil, err
	}
	return whole.Bytes(), nil
}

func peek(in *bufio.Reader) ([]byte, error) {
	head, err := in.Peek(headSize)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return head, err
}

// unpacked says that an error comes from gzip.
type unpacked struct{ from io.Reader }

func (u unpacked) Read(p []byte) (int, error) {
	n, err := u.from.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = damaged(err)
	}
	return n, err
}

func damaged(err error) error {
	switch {
	case errors.As(err, &TooLargeError{}):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("it is gzip, but its end is missing; copy it again")
	}
	return fmt.Errorf("it is gzip, but damaged (%w); copy it again", err)
}

// notText names the kinds of file that people mistake for text.
func notText(head []byte) error {
	for _, kind := range []struct {
		at         int
		mark, text string
	}{
		{0, "PK\x03\x04", "a zip archive or a workbook; unpack it, or save the sheet as CSV"},
		{0, "\xd0\xcf\x11\xe0", "an Excel workbook; save the sheet as CSV"},
		{0, "\x28\xb5\x2f\xfd", "packed with zstd; unpack it with \"zstd -d\""},
		{0, "\xfd7zXZ\x00", "packed with xz; unpack it with \"xz -d\""},
		{4, "1AY&SY", "packed with bzip2; unpack it with \"bzip2 -d\""},
		{0, gzipMark, "packed with gzip twice; unpack it with \"gzip -d\""},
		{257, "ustar\x00", "a tar archive; unpack it with \"tar -xf\""},
		{257, "ustar  \x00", "a tar archive; unpack it with \"tar -xf\""},
		{0, "%PDF-", "a PDF document, not text"},
		{0, "{\\rtf", "rich text; save it as plain text"},
	} {
		if len(head) > kind.at && bytes.HasPrefix(head[kind.at:], []byte(kind.mark)) {
			return errors.New("it is " + kind.text)
		}
	}
	return nil
}

// wideEncoding is nil unless head begins UTF-16 or UTF-32. Without a byte order mark, the zeros of two Latin letters tell.
func wideEncoding(head []byte) encoding.Encoding {
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	letters := func(at int) bool {
		return len(head) >= 4 && head[at] != 0 && head[at+2] != 0 && head[1-at] == 0 && head[3-at] == 0
	}
	switch {
	case begins("\xff\xfe\x00\x00"):
		return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	case begins("\x00\x00\xfe\xff"):
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
	case begins("\xff\xfe"), letters(0):
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case begins("\xfe\xff"), letters(1):
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// lineEnds makes every line end in "\n", and drops byte order marks at the start of a line, where joining files leaves them.
// A lone "\r" ends a line only if the first line ends so; in other files it is part of a value.
type lineEnds struct {
	transform.NopResetter
	inLine    bool
	firstDone bool // the first line has ended
	returns   bool // with a lone "\r"
}

func (l *lineEnds) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		rest := src[nSrc:]
		switch {
		case nDst == len(dst):
			return nDst, nSrc, transform.ErrShortDst
		case !atEOF && len(rest) < len(byteOrderMark) && (rest[0] == '\r' || !l.inLine && rest[0] == byteOrderMark[0]):
			return nDst, nSrc, transform.ErrShortSrc
		case !l.inLine && bytes.HasPrefix(rest, []byte(byteOrderMark)):
			nSrc += len(byteOrderMark)
		case bytes.HasPrefix(rest, []byte("\r\n")), bytes.HasPrefix(rest, []byte("\r\r\n")): // converted twice
			nSrc++
		case rest[0] == '\n', rest[0] == '\r' && (l.returns || !l.firstDone):
			l.returns = l.returns || rest[0] == '\r'
			l.inLine, l.firstDone = false, true
			dst[nDst] = '\n'
			nDst, nSrc = nDst+1, nSrc+1
		default:
			n := len(rest)
			for _, end := range []byte{'\n', '\r'} {
				if i := bytes.IndexByte(rest[1:n], end); i >= 0 {
					n = i + 1
				}
			}
			n = copy(dst[nDst:], rest[:n])
			nDst, nSrc, l.inLine = nDst+n, nSrc+n, true
		}
	}
	return nDst, nSrc, nil
}
