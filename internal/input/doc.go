// Package input opens the files that users bring. It unpacks gzip, honours a byte order mark, and guesses no encoding.
// A reader never gets more text than a stated limit.
//
// Errors of the functions that take a name say that name.
package input
