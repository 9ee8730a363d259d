package recorded

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/plimsoll/plimsoll/internal/input"
)

// newStream returns a decoder that reads JSON of any length, and refuses to hold more than maxEntry at a time.
func newStream(from io.Reader) *json.Decoder {
	w := &window{from: from}
	w.decoder = json.NewDecoder(w)
	return w.decoder
}

type window struct {
	from    io.Reader
	decoder *json.Decoder
	read    int64
}

func (w *window) Read(p []byte) (int, error) {
	room := maxEntry - (w.read - w.decoder.InputOffset())
	if room <= 0 {
		return 0, input.TooLargeError{Limit: maxEntry}
	}
	n, err := w.from.Read(p[:min(int64(len(p)), room)])
	w.read += int64(n)
	return n, err
}

func eachMember(in *json.Decoder, read func(name string) error) error {
	if err := expect(in, '{'); err != nil {
		return err
	}
	for in.More() {
		name, err := in.Token()
		if err != nil {
			return err
		}
		if err := read(fmt.Sprint(name)); err != nil {
			return err
		}
	}
	return expect(in, '}')
}

// eachElement takes null for an empty array.
func eachElement(in *json.Decoder, read func() error) error {
	switch start, err := in.Token(); {
	case err == io.EOF:
		return io.ErrUnexpectedEOF
	case err != nil || start == nil:
		return err
	case start != json.Delim('['):
		return fmt.Errorf("[ is missing at byte %d", in.InputOffset())
	}
	for in.More() {
		if err := read(); err != nil {
			return err
		}
	}
	return expect(in, ']')
}

func expect(in *json.Decoder, want json.Delim) error {
	switch got, err := in.Token(); {
	case err == io.EOF:
		return io.ErrUnexpectedEOF
	case err != nil:
		return err
	case got != want:
		return fmt.Errorf("%v is missing at byte %d", want, in.InputOffset())
	}
	return nil
}

func skip(in *json.Decoder) error { return in.Decode(new(skipped)) }

type skipped struct{}

func (*skipped) UnmarshalJSON([]byte) error { return nil }

// eachValue calls read for each value at the top of the stream, so that files which cat has joined are read to their end.
func eachValue(in *json.Decoder, read func() error) error {
	for in.More() {
		if err := read(); err != nil {
			return err
		}
	}
	if _, err := in.Token(); err != io.EOF {
		return err
	}
	return nil
}
