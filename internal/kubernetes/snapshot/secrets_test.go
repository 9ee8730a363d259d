package snapshot

import (
	"encoding/json"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/test/support/expect"
)

// The run log holds the snapshot.
func TestContainersKeepTheirSizesAndNoSecret(t *testing.T) {
	for seed := range uint64(50) {
		text, secrets := expect.Planted(seed, `{command: [ARGUMENTS], args: [/bin/gunicorn, -w, "9", ARGUMENTS], env: [{name: JDK_JAVA_OPTIONS, value: -Dkey=SECRET}]}`)
		var c corev1.Container
		if err := yaml.UnmarshalStrict([]byte(text), &c); err != nil {
			t.Fatal(err)
		}
		kept := Container(c, autoscaling.App)
		stored, _ := json.Marshal(kept)
		expect.NoSecret(t, t.TempDir(), string(stored), secrets...)
		if at := slices.Index(kept.Command, "gunicorn"); at < 0 || kept.Command[at+2] != "9" || !slices.Contains(kept.Command, "-Xmx64m") {
			t.Fatalf("seed %d: %q", seed, kept.Command)
		}
	}
}
