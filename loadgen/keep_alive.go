package loadgen

import (
	"bytes"
	"time"
)

// idleLimitOf reads a header such as "Keep-Alive: timeout=5, max=100". It returns how long a connection may be idle and
// still get a hit, or 0 if the header has no timeout. A hit that is sent later could cross the server's close on its
// way, and would fail although the server is healthy.
func idleLimitOf(header []byte) time.Duration {
	for parameter := range bytes.SplitSeq(header, []byte(",")) {
		name, value, _ := bytes.Cut(parameter, []byte("="))
		seconds, isNumber := parseNumber(bytes.TrimSpace(value), 10)
		if isNumber && isField(bytes.TrimSpace(name), "timeout") {
			timeout := time.Duration(min(seconds, 1<<20)) * time.Second
			return timeout - min(timeout/2, time.Second)
		}
	}
	return 0
}

// idleTooLong reports whether the server may be about to close a connection. A limit of 0 is none.
func idleTooLong(idle, limit time.Duration) bool { return limit > 0 && idle >= limit }
