package pulls

import "github.com/plimsoll/plimsoll/trial"

// moreCases run only if -cases names them. They vary what the proof covers, and help to try a change of one rule.
var moreCases = []pullRequest{
	{name: "nodejs-same-256mi", kind: unchanged, before: version{memory: "128Mi", limit: "256Mi"}, deployed: true},
	{name: "python-same", kind: unchanged},
	{name: "java-same-busy", kind: unchanged, neighbour: true},
	{name: "fastify-same", kind: unchanged, deployed: true},
	{name: "gohtml-same-64mi", kind: unchanged, before: version{memory: "32Mi", limit: "64Mi"}},
	{name: "fastapi-same", kind: unchanged, deployed: true},
	{name: "fastapi-same-busy", kind: unchanged, neighbour: true},
	{name: "tomcat-same", kind: unchanged},

	{name: "nodejs-cache", kind: harmless, after: version{release: "cache"}, throwaway: true},
	{name: "nodejs-22", kind: harmless, after: version{runtime: "22"}, deployed: true},
	{name: "go-cache", kind: harmless, after: version{release: "cache"}},
	{name: "python-worker-busy", kind: harmless, after: version{release: "worker"}, neighbour: true},
	{name: "java-25", kind: harmless, after: version{runtime: "25"}},
	{name: "fastify-lru", kind: harmless, after: version{release: "lru"}},
	{name: "fastify-24-busy", kind: harmless, after: version{runtime: "24"}, neighbour: true},
	{name: "fastapi-313", kind: harmless, after: version{runtime: "3.13"}},

	{
		name: "nodejs-leak-1kb", kind: leak, after: version{release: "leak-1kb"}, deployed: true,
		truth: heap(175, `text \(server\.js`),
	},
	{
		name: "python-cpu-250", kind: tooLarge, before: version{cpu: "100m"}, after: version{release: "cpu-250"},
		says: `CPU request`,
	},
	{name: "java-heap", kind: tooLarge, after: version{options: "-Xmx1g"}, says: `heap`},
	{
		name: "fastapi-postcodes", kind: tooLarge, after: version{release: "postcodes"},
		says: `memory.*request|request.*memory`,
	},
	{
		name: "fastify-previews", kind: tooLarge, before: version{cpu: "180m"}, after: version{release: "previews"},
		says: `killed|cache`,
	},
	{name: "nodejs-errors", kind: onlyErrors, after: version{release: "errors"}, says: `error|500`},
	{name: "gohtml-call-each", kind: onlyErrors, after: version{release: "call-each"}, says: `p99|SLO\b`},

	{name: "go-cpu-130", kind: fits, after: version{release: "cpu-130"}, says: `CPU.*%|%.*CPU`},
	{name: "python-slow", kind: fits, after: version{release: "slow"}, says: `times as long`},
	{name: "tomcat-pricing", kind: fits, after: version{release: "pricing"}, says: `times as long`},

	{name: "java-cache", kind: harmless, after: version{release: "cache"}},
	{name: "gohtml-views", kind: harmless, after: version{release: "views"}, deployed: true},
	{name: "express-lru", kind: harmless, after: version{release: "lru"}},
	{name: "python-ttl", kind: harmless, after: version{release: "ttl", module: "cachetools==7.2.1"}},
	leakIn("nodejs-file", "file", truth{of: trial.DescriptorLeak, perHour: 180_000, where: `files in /etc`}),
	{
		name: "gohtml-listener", kind: leak, after: version{release: "listener"}, deployed: true,
		truth: truth{of: trial.MemoryLeak, perHour: 600, where: `goroutines that main\.`},
	},
}
