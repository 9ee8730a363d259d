// Package runlog saves each trial of a run in a file that is only appended to, so that a search can be resumed after a crash and
// reports can be drawn again.
//
// The file is a MessagePack stream of records, each an array of four:
//
//	number    uint32   0, 1, 2 …
//	payload   uint32   CRC-32C of the payload
//	head      uint32   CRC-32C of number, payload checksum and payload length, 4 bytes each, big-endian
//	payload   bin32    a map with one key: "header" (record 0 only), "trial", "extra", "result", "beside", "report" or "format_version"
//
// Numbers have their full width, so a head is always 21 bytes. Its own checksum tells a record that was cut short (the head is
// whole, the payload is not) from damage in the middle of the file: a damaged record is dropped only if no later head follows.
//
// Unknown fields are skipped, so a field can be added without a new format version. Only old logs have the record
// "format_version", which says in which format a later build went on with the log.
//
// Secrets are never in the file: scenarios.File keeps them out of every encoding.
package runlog

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
)

// headSize is in bytes.
const headSize = 21

// MessagePack codes of a head, in order.
const (
	codeArray4 = 0x94
	codeUint32 = 0xce
	codeBin32  = 0xc6
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// head is what comes before the payload of a record.
type head struct {
	number, payloadSum uint32
	length             uint32
}

func (h head) sum() uint32 {
	var b [12]byte
	binary.BigEndian.PutUint32(b[0:], h.number)
	binary.BigEndian.PutUint32(b[4:], h.payloadSum)
	binary.BigEndian.PutUint32(b[8:], h.length)
	return crc32.Checksum(b[:], castagnoli)
}

// frame returns the record for a payload of 4 GiB at most.
func frame(number uint32, payload []byte) ([]byte, error) {
	if len(payload) > math.MaxUint32 {
		return nil, fmt.Errorf("a record of %d bytes is over the %d that one may have", len(payload), uint32(math.MaxUint32))
	}
	h := head{number, crc32.Checksum(payload, castagnoli), uint32(len(payload))}
	b := make([]byte, 0, headSize+len(payload))
	b = append(b, codeArray4, codeUint32)
	b = binary.BigEndian.AppendUint32(b, h.number)
	b = append(b, codeUint32)
	b = binary.BigEndian.AppendUint32(b, h.payloadSum)
	b = append(b, codeUint32)
	b = binary.BigEndian.AppendUint32(b, h.sum())
	b = append(b, codeBin32)
	b = binary.BigEndian.AppendUint32(b, h.length)
	return append(b, payload...), nil
}

// parseHead returns false if b does not begin with a whole and undamaged head.
func parseHead(b []byte) (h head, ok bool) {
	if len(b) < headSize || b[0] != codeArray4 || b[1] != codeUint32 || b[6] != codeUint32 || b[11] != codeUint32 ||
		b[16] != codeBin32 {
		return head{}, false
	}
	h = head{binary.BigEndian.Uint32(b[2:]), binary.BigEndian.Uint32(b[7:]), binary.BigEndian.Uint32(b[17:])}
	return h, binary.BigEndian.Uint32(b[12:]) == h.sum()
}

// laterHead says whether b holds an undamaged head after number.
func laterHead(b []byte, number uint32) bool {
	for i := range b {
		if b[i] != codeArray4 {
			continue
		}
		if h, ok := parseHead(b[i:]); ok && h.number > number {
			return true
		}
	}
	return false
}

// split returns the payloads. A damaged last record is left out and described by repair; damage before it is a *damageError.
func split(log []byte) (payloads [][]byte, repair *Repair, err error) {
	for offset := 0; offset < len(log); {
		rest, number := log[offset:], uint32(len(payloads))
		payload, reason := record(rest, number)
		if reason == "" {
			payloads = append(payloads, payload)
			offset += headSize + len(payload)
			continue
		}
		if laterHead(rest[1:], number) {
			return nil, nil, &damageError{int64(offset), reason + ", and whole records follow"}
		}
		return payloads, &Repair{int64(offset), int64(len(rest)), reason}, nil
	}
	return payloads, nil, nil
}

// record returns the payload of the first record in b, or why there is none.
func record(b []byte, number uint32) (payload []byte, reason string) {
	h, ok := parseHead(b)
	switch {
	case !ok && len(b) < headSize:
		return nil, fmt.Sprintf("record %d ends after %d bytes", number, len(b))
	case !ok:
		return nil, fmt.Sprintf("the head of record %d does not match its checksum", number)
	case h.number != number:
		return nil, fmt.Sprintf("record %d was found where record %d was expected", h.number, number)
	case int64(h.length) > int64(len(b)-headSize):
		return nil, fmt.Sprintf("record %d ends after %d of %d bytes", number, len(b), headSize+int64(h.length))
	}
	payload = b[headSize : headSize+int(h.length)]
	if crc32.Checksum(payload, castagnoli) != h.payloadSum {
		return nil, fmt.Sprintf("the payload of record %d does not match its checksum", number)
	}
	return payload, ""
}
