package main

import (
	"fmt"
	"os"
	"sync"

	"golang.org/x/term"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/loadgen"
)

// replies returns the function that shows each kind of unexpected reply once, with its body. It returns nil unless a
// person reads standard error on a terminal, because a file or the log of a pipeline would keep the body.
func (v *view) replies() loadgen.ReplyFunc {
	if f, isFile := v.app.Err.(*os.File); !isFile || !term.IsTerminal(int(f.Fd())) || v.app.inCI() {
		return nil
	}
	var seen sync.Map
	return func(q loadgen.Quote) {
		if _, isSeen := seen.LoadOrStore([2]string{q.Hit, q.Brief}, true); isSeen {
			return
		}
		if v.width > 0 && v.app.stage != nil {
			fmt.Fprint(shown{v.app.stage}, eraseLine)
		}
		v.app.notice(printable.Line(fmt.Sprintf("reply to %s (not saved): %s", q.Hit, q.Text)))
	}
}
