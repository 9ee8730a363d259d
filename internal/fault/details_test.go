package fault

import (
	"errors"
	"testing"
)

func TestBriefLeavesOutDetailsWhateverThePunctuation(t *testing.T) {
	cause := BadInput(errors.New("a; b.yaml is broken"))
	err := WithRemedy(WithDetails(WithDetails(cause, ":\n  line 3"), "; add --to"), Allow("or", "cluster"))
	if got := Brief(err); got != "a; b.yaml is broken" {
		t.Errorf("in brief: %s", got)
	}
	want := "a; b.yaml is broken:\n  line 3; add --to; or add --allow cluster"
	if got := Message(err); got != want || KindOf(err) != Input {
		t.Errorf("got %q of kind %v, want %q", got, KindOf(err), want)
	}
}
