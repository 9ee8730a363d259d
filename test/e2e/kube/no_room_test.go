package kube

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The deployed version, one copy and its load take three Pods. Two copies with their loads take five.
func TestVersionBeforeRunsAfterwardsUnderAQuota(t *testing.T) {
	tier.E2E(t)
	for lacking, pods := range map[string]string{"both loads": "3", "one load": "4"} {
		t.Run("no room for "+lacking, func(t *testing.T) {
			deployed := cacheOf(8) + "---\n" + databaseSecret + "\n---\n" + cachingService + withService
			s := newSite(t, "deploy/web", deployed).asEditor(t)
			s.loadPlimsoll(t)
			s.write(t, shortTraffic())
			s.writeAll(t, map[string]string{"k8s/web.yaml": cachingService, "k8s/cache.yaml": cacheOf(8)})
			s.Kubectl(t, "-n", s.ns, "create", "quota", "team", "--hard=pods="+pods)

			code, printed := s.run(t, "check", "k8s", "-f", "scenarios.yaml", "-n", s.ns, "--yes",
				"--allow", skipFence, "--image", kube.PlimsollImage, "--load-from", "job")
			const want = "and then the deployed version got the same"
			if code != 0 || !strings.Contains(strings.Join(strings.Fields(printed), " "), want) {
				t.Errorf("exit code %d, want 0 and %q:\n%s", code, want, printed)
			}
		})
	}
}
