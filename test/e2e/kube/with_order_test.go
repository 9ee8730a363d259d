package kube

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// awaitMigration is an init container whose image the cluster lacks, so the copy starts only without the container.
const awaitMigration = `      initContainers:
        - {name: await-schema, image: localhost/kubectl:absent, args: [wait, --for=condition=complete, job/migrate-7]}
`

// The Job seed and the workload caller end with an error unless the copy answers them.
func TestWhatNeedsTheCopyComesAfterIt(t *testing.T) {
	tier.E2E(t)
	s := newEmptySite(t)
	s.Victim(t)
	s.write(t, file{Trials: 1, Rate: 20, For: 3 * time.Second, SLOs: "[restarts <= 0]"})
	const once = `-last-mib, "1", -takes, 1ms`
	caller := strings.NewReplacer("db", "caller", "pods", "callers", "args: []", `args: [-needs, "http://web"]`)
	s.writeAll(t, map[string]string{
		"k8s/web.yaml":    strings.Replace(webWithDatabase, "      initContainers:\n", awaitMigration, 1),
		"k8s/db.yaml":     victimAsDatabase,
		"k8s/caller.yaml": caller.Replace(victimAsDatabase),
		"k8s/jobs.yaml": victimJob("migrate-7", `-needs, "http://db", `+once) +
			victimJob("seed", `-needs, "http://web", `+once),
	})
	const check = "check k8s deploy/web -f scenarios.yaml "
	s.wantEnd(t, check+"--dry-run=server", 2, "--with sts/db,job/migrate", "--dry-run=server")
	s.wantAnswers(t, check+"--with db,caller,seed,job/migrate --allow unfenced",
		"the init container await-schema of the copy", "job/seed, which runs once the copy is Ready",
		"sts/caller is not Ready yet", "sts/caller is Ready", "job/seed is complete")
	kube.Await(t, "an empty namespace", func(context.Context) bool { return s.everything(t) == "" })
}
