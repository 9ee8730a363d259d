package fault

import "testing"

func TestTheLinesOfAMessageBecomeSentences(t *testing.T) {
	const message = "it may need longer\n  Pod web:\n  its probe fails.\n  If it can't start, wait"
	const want = "it may need longer. Pod web: its probe fails. If it can't start, wait"
	if got := InOneLine(message); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
