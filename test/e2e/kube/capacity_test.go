package kube

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The capacity of a Deployment is that of a copy, and the API server takes the autoscalers that are written for it.
func TestCapacity(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	for _, source := range []string{"sidecar", "reader"} {
		t.Run(source, func(t *testing.T) { capacityFrom(t, source) })
	}
}

func capacityFrom(t *testing.T, source string) {
	s := newSite(t, "deploy/web", workloadOf("Deployment", "")+withService)
	s.write(t, file{Trials: 1, Replicas: 2})
	s.loadPlimsoll(t)
	if source == "reader" {
		grantReader(t, s.Clients, s.ns, true)
	} else {
		s = s.asEditor(t)
	}
	before := s.snapshot(t)
	code, printed := s.run(t, "capacity", "deploy/web", "-f", "scenarios.yaml", "--yes", "--slo", "p90 < 900ms", "--rate", "40/s", "--max-rate", "25/s",
		"--load-from", "here", "--metrics", source, "--image", kube.PlimsollImage,
		"-o", "hpa-hits=hpa.yaml", "-o", "vpa=vpa.yaml", "-o", "json=capacity.json")
	if code != 0 || !strings.Contains(printed, "at least") {
		t.Fatalf("code %d, and a capacity is wanted:\n%s", code, printed)
	}
	s.unchanged(t, before, printed)
	for _, name := range []string{"hpa.yaml", "vpa.yaml"} {
		text, err := os.ReadFile(filepath.Join(s.dir, name))
		if err != nil {
			t.Fatal(err)
		}
		s.Apply(t, s.ns, string(text))
	}
}
