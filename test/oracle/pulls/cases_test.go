package pulls

import (
	"slices"

	"github.com/plimsoll/plimsoll/trial"
)

// cases are the pull requests of the proof. The name of each begins with its service.
var cases = slices.Concat(
	ordinaryCases, leakCases, runtimeCases, expiringCases(), reportedCases, unseenCases, largeCases,
)

// ordinaryCases are changes of our own invention, with at least one of each kind.
var ordinaryCases = []pullRequest{
	{name: "nodejs-same-with", kind: unchanged, throwaway: true},
	{name: "go-same-busy", kind: unchanged, neighbour: true},
	{name: "java-same", kind: unchanged, deployed: true},
	// Both versions allow a heap that is larger than the limit, and use little of it.
	{name: "fastify-same-large-heap", kind: unchanged, before: version{options: "--max-old-space-size=2048"}},

	{name: "fastapi-third-worker", kind: harmless, before: version{options: "2"}, after: version{options: "3"}},
	{name: "tomcat-export", kind: harmless, after: version{release: "export"}},

	{
		name: "java-leak-100mi-busy", kind: leak, after: version{release: "leak-100mi"}, neighbour: true,
		truth: heap(100, `byte\[\]`),
	},
	{
		name: "fastapi-sessions-busy", kind: leak, after: version{release: "sessions"}, neighbour: true,
		truth: truth{of: trial.MemoryLeak, perHour: 100},
	},
	{name: "go-kill", kind: tooLarge, after: version{release: "kill"}, says: `killed`},
	{name: "tomcat-maker", kind: onlyErrors, after: version{release: "maker"}, deployed: true, says: `error|500`},

	{name: "fastify-signature", kind: fits, after: version{release: "signature"}, says: `CPU.*%|%.*CPU`},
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
	// neighbour is true if another Pod burns every core of the node meanwhile.
	neighbour bool
	// large is the application of a case that uses none of our own services.
	large *application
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
