package pulls

import "github.com/plimsoll/plimsoll/trial"

// laterCases are the second half of the proof. They were chosen without a look at how Plimsoll judges, and without
// running it on them, so do not fit them to its results.
var laterCases = []pullRequest{
	{name: "fastify-same", kind: unchanged, deployed: true},
	// Both versions allow a heap that is larger than the limit, and use little of it.
	{name: "fastify-same-large-heap", kind: unchanged, before: version{options: "--max-old-space-size=2048"}},
	{name: "gohtml-same-64mi", kind: unchanged, before: version{memory: "32Mi", limit: "64Mi"}},
	{name: "fastapi-same", kind: unchanged, deployed: true},
	{name: "fastapi-same-busy", kind: unchanged, neighbour: true},
	{name: "tomcat-same", kind: unchanged},

	{name: "fastify-lru", kind: harmless, after: version{release: "lru"}},
	{name: "fastify-24-busy", kind: harmless, after: version{runtime: "24"}, neighbour: true},
	{name: "gohtml-views", kind: harmless, after: version{release: "views"}, deployed: true},
	{name: "fastapi-third-worker", kind: harmless, before: version{options: "2"}, after: version{options: "3"}},
	{name: "fastapi-313", kind: harmless, after: version{runtime: "3.13"}},
	{name: "tomcat-export-busy", kind: harmless, after: version{release: "export"}, neighbour: true},

	leakIn("fastapi-sessions-100mi", "sessions", truth{of: trial.MemoryLeak, perHour: 100}),
	{
		name: "gohtml-listener", kind: leak, after: version{release: "listener"}, deployed: true,
		truth: truth{of: trial.MemoryLeak, perHour: 600, where: `goroutines that main\.`},
	},
	{
		name: "fastapi-postcodes", kind: tooLarge, after: version{release: "postcodes"},
		says: `memory.*request|request.*memory`,
	},
	{
		name: "fastify-previews", kind: tooLarge, before: version{cpu: "180m"}, after: version{release: "previews"},
		says: `killed|cache`,
	},
	{name: "gohtml-call-each", kind: onlyErrors, after: version{release: "call-each"}, says: `p99|SLO\b`},
	{name: "tomcat-maker", kind: onlyErrors, after: version{release: "maker"}, deployed: true, says: `error|500`},

	{name: "fastify-signature", kind: fits, after: version{release: "signature"}, says: `CPU.*%|%.*CPU`},
	{name: "tomcat-pricing", kind: fits, after: version{release: "pricing"}, says: `times as long`},
}
