package pulls

import (
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// cases are the pull requests of the proof. The name of each begins with its service.
var cases = slices.Concat(firstCases, laterCases, leakCases, reportedCases)

// firstCases are the half of the proof that was known while the code was written.
var firstCases = []pullRequest{
	{name: "nodejs-same-256mi", kind: unchanged, before: version{memory: "128Mi", limit: "256Mi"}, deployed: true},
	{name: "nodejs-same-with", kind: unchanged, throwaway: true},
	{name: "go-same-busy", kind: unchanged, neighbour: true},
	{name: "python-same", kind: unchanged},
	{name: "java-same", kind: unchanged, deployed: true},
	{name: "java-same-busy", kind: unchanged, neighbour: true},

	{name: "nodejs-cache", kind: harmless, after: version{release: "cache"}, throwaway: true},
	{name: "nodejs-22", kind: harmless, after: version{runtime: "22"}, deployed: true},
	{name: "go-cache", kind: harmless, after: version{release: "cache"}},
	{name: "python-worker-busy", kind: harmless, after: version{release: "worker"}, neighbour: true},
	{name: "java-cache", kind: harmless, after: version{release: "cache"}},
	{name: "java-25", kind: harmless, after: version{runtime: "25"}},

	{
		name: "nodejs-leak-1kb", kind: leak, after: version{release: "leak-1kb"}, deployed: true,
		truth: heap(175, `text \(server\.js`),
	},
	leakIn("java-leak-100mi", "leak-100mi", heap(100, `byte\[\]`)),
	{
		name: "python-cpu-250", kind: tooLarge, before: version{cpu: "100m"}, after: version{release: "cpu-250"},
		says: `CPU request`,
	},
	{name: "go-kill", kind: tooLarge, after: version{release: "kill"}, says: `killed`},
	{name: "java-heap", kind: tooLarge, after: version{options: "-Xmx1g"}, says: `heap`},
	{name: "nodejs-errors", kind: onlyErrors, after: version{release: "errors"}, says: `error|500`},

	{name: "go-cpu-130", kind: fits, after: version{release: "cpu-130"}, says: `CPU.*%|%.*CPU`},
	{name: "python-slow", kind: fits, after: version{release: "slow"}, says: `times as long`},
}

// pullRequest is one case of the proof.
type pullRequest struct {
	name string
	kind kind
	// before is how the target branch differs from the service's usual version, and after is what the pull request
	// changes in the target branch.
	before, after version
	// says is a regular expression that the first line of the comment has to match, in upper or lower case.
	says string
	// truth is what a pull request of the kind leak really does.
	truth truth
	// deployed is true if the target branch runs in the namespace.
	deployed bool
	// throwaway is true if the job brings the database with --with. Otherwise a service with a database finds one in
	// the namespace.
	throwaway bool
	// neighbour is true if another Pod burns CPU meanwhile.
	neighbour bool
}

// truth describes a leak as it was measured without Plimsoll, or as it follows from the source.
type truth struct {
	of trial.LeakKind
	// perHour is in Mi for memory. It is 0 if the pace is not known.
	perHour float64
	// where is a regular expression for the right place. Without one, the comment must name no place.
	where string
}

// kind says what the job has to do with a pull request.
type kind string

const (
	unchanged  kind = "unchanged"   // The job is green.
	harmless   kind = "harmless"    // The job is green.
	fits       kind = "fits"        // The job is green, and names the change.
	leak       kind = "leak"        // The job is red, and shows no diff.
	onlyErrors kind = "only errors" // The job is red, and shows no diff.
	tooLarge   kind = "too large"   // The job is red, and shows a diff.
)

// harmful reports whether the job has to be red.
func (k kind) harmful() bool {
	return k == leak || k == onlyErrors || k == tooLarge
}
