package fault

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestEachRemedyFollowsItsCause(t *testing.T) {
	refused := WithRemedy(BadInput(errors.New("it takes real messages")), Allow("to test it anyway,", "consumer"))
	slow := WithRemedy(errors.New("a Pod stays"), Remedy{Flag: "--restore-timeout", Text: ". --restore-timeout waits longer"})
	err := errors.Join(fmt.Errorf("deploy/web: %w", refused), slow)
	if got, want := Message(err), "deploy/web: it takes real messages; to test it anyway, add --allow consumer\na Pod stays. --restore-timeout waits longer"; got != want {
		t.Errorf("on the command line:\n%s\nwant\n%s", got, want)
	}
	if got, want := MessageWith(err, func(r Remedy) string { return " [" + r.Value + "]" }), "deploy/web: it takes real messages [consumer]\na Pod stays []"; got != want {
		t.Errorf("in other words:\n%s\nwant\n%s", got, want)
	}
	if strings.Contains(err.Error(), "--") || KindOf(err) != Input {
		t.Errorf("the error itself is %q, of kind %d; want no flag in it, and bad input", err, KindOf(err))
	}
}
