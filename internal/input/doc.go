// Package input opens the files that users bring. Whatever a file was saved with, its reader gets UTF-8 text whose lines end in
// "\n", and never more of it than a stated limit.
//
// Errors of the functions that take a name say that name.
package input
