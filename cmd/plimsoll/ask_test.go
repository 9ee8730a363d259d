package main

import (
	"context"
	"io"
	"strings"
	"testing"
)

// Ctrl-C at the question quits, although nobody ends the line.
func TestSaysYes(t *testing.T) {
	for answer, want := range map[string]bool{"y\n": true, " YES\n": true, "n\n": false, "\n": false, "y": false} {
		if a := (&app{streams: streams{In: strings.NewReader(answer)}}); (agreed(a.readAnswer(t.Context())) == nil) != want {
			t.Errorf("%q: want %v", answer, want)
		}
	}
	in, end := io.Pipe()
	defer end.Close()
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if agreed((&app{streams: streams{In: in}}).readAnswer(ctx)) == nil {
		t.Error("an interrupt is taken for a yes")
	}
}
