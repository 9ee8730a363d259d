package input

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const gzipMark = "\x1f\x8b"

// stream unpacks gzip, and decodes the text by its byte order mark. Text without a mark is taken for UTF-8, and passes
// unchecked. Read fails with TooLargeError after limit unpacked bytes.
func stream(saved io.Reader, limit int64) (io.Reader, error) {
	in := bufio.NewReaderSize(&limited{from: saved, limit: limit}, 64<<10)
	head, err := in.Peek(len(gzipMark))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	var plain io.Reader = in
	if string(head) == gzipMark {
		packed, err := gzip.NewReader(in)
		if err != nil {
			return nil, damaged(err)
		}
		plain = &limited{from: unpacked{packed}, limit: limit}
	}
	// The decoder of UTF-8 is no fallback, because it would replace invalid bytes in silence.
	return transform.NewReader(plain, unicode.BOMOverride(transform.Nop)), nil
}

// Decode turns a file as it was saved into UTF-8 whose lines end in "\n". Decode unpacks gzip, honours a byte order
// mark, and refuses more than limit unpacked bytes. A NotTextError comes with the text, for callers that only search.
// The result may be saved itself.
func Decode(saved []byte, limit int64) ([]byte, error) {
	text, err := decodeWhole(saved, limit)
	if err != nil {
		return nil, err
	}
	// Joining files leaves their byte order marks at the start of lines.
	for _, lineEnd := range [][]byte{[]byte("\r\n"), []byte("\n\ufeff")} {
		if bytes.Contains(text, lineEnd) { // ReplaceAll would copy a large file in any case
			text = bytes.ReplaceAll(text, lineEnd, []byte("\n"))
		}
	}
	return text, CheckText(text)
}

// decodeWhole returns all that stream reads from saved. The file is read twice, because counting first refuses a small
// file that unpacks to too much, without the memory for it.
func decodeWhole(saved []byte, limit int64) ([]byte, error) {
	copyTo := func(w io.Writer) (int64, error) {
		text, err := stream(bytes.NewReader(saved), limit)
		if err != nil {
			return 0, err
		}
		return io.Copy(w, text)
	}
	size, err := copyTo(io.Discard)
	if err != nil {
		return nil, err
	}
	if size == int64(len(saved)) && utf8.Valid(saved) { // neither gzip nor UTF-16 begins with valid UTF-8
		return saved, nil
	}
	whole := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	_, err = copyTo(whole)
	return whole.Bytes(), err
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
