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

// The JVM is a day old. Its last collection ended after ten seconds, and left 20Mi of a heap of 700Mi.
func TestTheCollectionsOfAStartDoNotShowTheLiveData(t *testing.T) {
	now := time.Now()
	for collections, mib := range map[uint64]int64{3: 700, 30: 20} {
		file := countersWith("java.rt.vmArgs", 'B', []byte{0})
		for name, value := range map[string]uint64{
			"sun.rt.vmInitDoneTime":            1,
			"sun.rt.createVmBeginTime":         uint64(now.Add(-24 * time.Hour).UnixMilli()),
			"sun.os.hrt.frequency":             1000,
			"sun.gc.collector.0.lastExitTime":  10_000,
			"sun.gc.collector.0.invocations":   collections,
			"sun.gc.generation.1.capacity":     700 << 20,
			"sun.gc.generation.1.space.0.used": 20 << 20,
		} {
			file += countersWith(name, 'J', binary.NativeEndian.AppendUint64(nil, value))[32:]
		}
		if h, known := HeapIn(file, "", now); !known || h.Data != mib<<20 || h.Uncollected != (collections == 3) {
			t.Errorf("after %d collections: %+v", collections, h)
		}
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
		if h, known := HeapIn(file, "", time.Now()); known && (h.Data <= 0 || h.Data > h.Size) {
			t.Errorf("%+v", h)
		}
		if c.capacity(); size > 2*len(file) {
			t.Errorf("%d bytes of text from a file of %d", size, len(file))
		}
	})
}
