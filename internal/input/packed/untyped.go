package packed

import (
	"bytes"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// DecodeUntyped returns the one value in b as maps, slices and plain values, which Encode turns into the same value
// again. A map is a map[string]any, or a map[int64]any if its keys are numbers.
func DecodeUntyped(b []byte) (any, error) {
	if err := checkShape(b); err != nil {
		return nil, err
	}
	d := msgpack.NewDecoder(bytes.NewReader(b))
	d.SetMapDecoder(decodeMap)
	return d.DecodeInterface()
}

// decodeMap reads a map. The library's own decoder refuses numbers as keys, such as HTTP status codes.
func decodeMap(d *msgpack.Decoder) (any, error) {
	length, err := d.DecodeMapLen()
	if err != nil {
		return nil, err
	}
	if code, err := d.PeekCode(); length > 0 && err == nil && !msgpcode.IsString(code) {
		return decodeEntries(d, length, d.DecodeInt64)
	}
	return decodeEntries(d, length, d.DecodeString)
}

func decodeEntries[K comparable](d *msgpack.Decoder, length int, decodeKey func() (K, error)) (map[K]any, error) {
	entries := map[K]any{}
	for range length {
		key, err := decodeKey()
		if err != nil {
			return nil, err
		}
		if entries[key], err = d.DecodeInterface(); err != nil {
			return nil, err
		}
	}
	return entries, nil
}
