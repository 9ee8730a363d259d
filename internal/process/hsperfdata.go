package process

import (
	"encoding/binary"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
)

// counters are those that a HotSpot JVM shares in /tmp/hsperfdata_USER/PID.
type counters struct {
	numbers map[string]int64
	texts   map[string]string
}

// parseCounters returns those before any damage, and the zero value for another kind of file. The layout is that of PerfDataPrologue and
// PerfDataEntry in HotSpot's perfMemory.hpp, in the machine's byte order.
func parseCounters(file string) (c counters) {
	const prologue, header = 32, 20
	if len(file) < prologue || !strings.HasPrefix(file, "\xca\xfe\xc0\xc0") {
		return c
	}
	c = counters{map[string]int64{}, map[string]string{}}
	offset := func(in string, at int) int {
		return int(min(binary.NativeEndian.Uint32([]byte(in[at:at+4])), uint32(len(in))))
	}
	for rest := file[offset(file, 24):]; len(rest) >= header && offset(rest, 0) >= header; {
		entry := rest[:offset(rest, 0)]
		name, _, _ := strings.Cut(entry[offset(entry, 4):], "\x00")
		switch value := entry[offset(entry, 16):]; {
		case entry[12] == 'J' && len(value) >= 8:
			c.numbers[name] = int64(binary.NativeEndian.Uint64([]byte(value[:8])))
		case entry[12] == 'B':
			c.texts[name], _, _ = strings.Cut(value, "\x00")
		}
		rest = rest[len(entry):]
	}
	return c
}

// complete is false while the JVM starts. HotSpot sets vmInitDoneTime before it shares its options.
func (c counters) complete() bool {
	_, hasOptions := c.texts["java.rt.vmArgs"]
	return hasOptions && c.numbers["sun.rt.vmInitDoneTime"] != 0
}

// capacity is the ceiling of the heap. A policy like "Copy:MSC" divides it in two; the others let each generation have all of it.
func (c counters) capacity() scenarios.Bytes {
	young, old := c.numbers["sun.gc.generation.0.maxCapacity"], c.numbers["sun.gc.generation.1.maxCapacity"]
	if strings.Contains(c.texts["sun.gc.policy.name"], ":") {
		return scenarios.Bytes(young + old)
	}
	return scenarios.Bytes(max(young, old)) &^ (scenarios.KiB - 1) // G1 adds a few bytes
}
