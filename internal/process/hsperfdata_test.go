package process

import (
	"encoding/binary"
	"testing"
	"time"
)

// countersWith has one counter of that type.
func countersWith(name string, kind byte, value []byte) string {
	file := binary.NativeEndian.AppendUint32(append([]byte("\xca\xfe\xc0\xc0"), make([]byte, 20)...), 32)
	file = append(file, 0, 0, 0, 0)
	for _, n := range []int{21 + len(name) + len(value), 20, 0} {
		file = binary.NativeEndian.AppendUint32(file, uint32(n))
	}
	file = binary.NativeEndian.AppendUint32(append(file, kind, 0, 0, 0), uint32(21+len(name)))
	return string(file) + name + "\x00" + string(value)
}

func TestCountersAreCompleteOnlyWithTheOptions(t *testing.T) {
	initialised := countersWith("sun.rt.vmInitDoneTime", 'J', binary.NativeEndian.AppendUint64(nil, 7))
	if parseCounters(initialised).complete() {
		t.Error("complete before the JVM has added its options")
	}
	if noOptions := countersWith("java.rt.vmArgs", 'B', []byte{0}); !parseCounters(initialised + noOptions[32:]).complete() {
		t.Error("a JVM without options is never complete")
	}
}

func FuzzParseCounters(f *testing.F) {
	number, text := countersWith("n", 'J', binary.NativeEndian.AppendUint64(nil, 7)), countersWith("t", 'B', []byte("G1\x00x"))
	if c := parseCounters(number + text[32:]); c.numbers["n"] != 7 || c.texts["t"] != "G1" {
		f.Fatalf("the seeds give %+v", c)
	}
	f.Add(number + text[32:])
	f.Add(number[:len(number)-1])
	f.Fuzz(func(t *testing.T, file string) {
		c, size := parseCounters(file), 0
		for name, text := range c.texts {
			size += len(name) + len(text)
		}
		if h, known := HeapIn(file, time.Now()); known && (h.Data <= 0 || h.Data > h.Size) {
			t.Errorf("%+v", h)
		}
		if c.capacity(); size > 2*len(file) {
			t.Errorf("%d bytes of text from a file of %d", size, len(file))
		}
	})
}
