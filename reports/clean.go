package reports

import "github.com/plimsoll/plimsoll/internal/display/printable"

// clean makes text from outside one safe line for a terminal. Control characters, characters that reorder text and
// invalid UTF-8 become visible, as \x1b or \u202e.
func clean(text string) string { return printable.Line(text) }
