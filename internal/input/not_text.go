package input

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// NotTextError says where a file stops being valid text. Line and Column count from 1.
type NotTextError struct {
	Line, Column int
	// Reason completes "the line is", and says how to save the file. It quotes nothing, as a file may hold secrets.
	Reason string
}

func (e NotTextError) Error() string { return fmt.Sprintf("line %d is %s", e.Line, e.Reason) }

// CheckText returns a NotTextError if text has a NUL byte, is not UTF-8, or has CR as its only line end. A reader would
// take such text for other characters, or for a single line.
func CheckText(text []byte) error {
	if at := bytes.IndexByte(text, 0); at >= 0 {
		return notTextAt(text, at, "not text, as it has a NUL byte; save the file as UTF-8 text, or unpack an archive")
	}
	if !utf8.Valid(text) {
		return notTextAt(text, firstInvalidByte(text), "not UTF-8 text; save the file as UTF-8")
	}
	if at := bytes.IndexByte(text, '\r'); at >= 0 && bytes.IndexByte(text[:len(text)-1], '\n') < 0 {
		return notTextAt(text, at, "ended by CR alone; save the file with LF or CRLF as its line ends")
	}
	return nil
}

// firstInvalidByte returns the offset of the first byte that is not UTF-8, or the length of a valid text.
func firstInvalidByte(text []byte) (at int) {
	for {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size <= 1 {
			return at
		}
		at += size
	}
}

// notTextAt returns the error for the byte at this offset.
func notTextAt(text []byte, at int, reason string) error {
	before := text[:at]
	inLine := before[bytes.LastIndexByte(before, '\n')+1:]
	return NotTextError{Line: bytes.Count(before, []byte("\n")) + 1, Column: utf8.RuneCount(inLine) + 1, Reason: reason}
}
