package image

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCheckoutIsTheTopOfTheModule(t *testing.T) {
	file, err := filepath.Abs("own.go")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(checkoutOf(file), "cmd", "plimsoll")); err != nil {
		t.Errorf("the checkout of %s: %v", file, err)
	}
	if got := checkoutOf("github.com/plimsoll/plimsoll/internal/kubernetes/image/own.go"); got != "" {
		t.Errorf("a build without paths has the checkout %q", got)
	}
}
