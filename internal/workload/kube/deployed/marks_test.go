package deployed

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/objects"
)

// What somebody saved under a name of their own is theirs: it is never deleted.
func TestIsCopy(t *testing.T) {
	long := strings.Repeat("a", 60)
	for _, c := range []struct {
		name, of string
		want     bool
	}{
		{"web-plimsoll", "deploy/web", true},
		{CopyName(long), "sts/" + long, true},
		{"web-small", "deploy/web", false},
		{"web-plimsoll", "", false},
	} {
		var o objects.Object
		o.SetName(c.name)
		o.SetAnnotations(map[string]string{CopyAnnotation: c.of})
		if got := IsCopy(o); got != c.want {
			t.Errorf("%s of %q: %v, want %v", c.name, c.of, got, c.want)
		}
	}
}

// A Pod of the copy has a name that begins with all of the copy's: generated names keep 58 characters.
func TestCopyName(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{"web", strings.Repeat("a", 48), strings.Repeat("a", 49), strings.Repeat("a", 50),
		strings.Repeat("b.", 126) + "b"} {
		got := CopyName(name)
		if len(got)+len("-") > podPrefix || !strings.HasSuffix(got, "-plimsoll") || strings.Contains(got, ".-") ||
			seen[got] {
			t.Errorf("the copy of %s is %s", name, got)
		}
		seen[got] = true
	}
	if CopyName("web") != "web-plimsoll" {
		t.Error("a short name changed")
	}
}
