package pulls

import (
	"fmt"

	"github.com/plimsoll/plimsoll/trial"
)

// runtimeCases leak in runtimes whose heap is hard to read. services/README.md has the reports and the measurements.
var runtimeCases = []pullRequest{
	leakIn("nextjs-queryclient", "shared-client", heap(53, `chunks/ssr/`)), // the build has renamed the functions
	leakIn("ruby-subscribe-per-request", "subscribe", truth{of: trial.MemoryLeak, perHour: 940}),
}

// expiringCases returns the pull requests that add a cache without a size limit, whose entries live for 1, 5 or 10
// minutes. Each request adds an entry, so the cache grows like a leak until the first entries expire.
func expiringCases() (all []pullRequest) {
	for _, cache := range []string{"express-ttl", "java-ttl", "dotnet-memorycache", "ruby-ttl"} {
		for _, minutes := range []int{1, 5, 10} {
			all = append(all, pullRequest{
				name: fmt.Sprintf("%s-%dmin", cache, minutes), kind: harmless, before: version{memory: "384Mi"},
				after: version{release: fmt.Sprintf("ttl-%d", 60*minutes)},
			})
		}
	}
	return all
}
