package printable

import "testing"

func TestLine(t *testing.T) {
	got, want := Line("reply \x1b[31m\tÄ\u202e\xff\n"), `reply \x1b[31m\x09Ä\u202e\xff\x0a`
	if got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
