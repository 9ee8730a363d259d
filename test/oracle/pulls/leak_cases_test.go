package pulls

import "github.com/plimsoll/plimsoll/trial"

// recycled makes Gunicorn replace each worker after about four minutes at the soak's rate.
const recycled = "--max-requests 6000 --max-requests-jitter 1000"

// inDebug matches the two functions of the package debug that allocate about half of each logger. Which of them
// allocates more depends on the version of Node.js.
const inDebug = `in (createDebug|init) \((debug/src/|bundle\.js)`

// leakCases are real upgrades, faults after public bug reports, and caches that look like leaks for minutes. They were
// known while the judge of leaks was written. services/README.md has the reports.
var leakCases = []pullRequest{
	{name: "express-5", kind: harmless, after: version{module: "express@5.1.0"}},
	{name: "express-lru-30min", kind: harmless, before: version{memory: "256Mi"}, after: version{release: "lru-30min"}},
	{name: "express-same-lru", kind: unchanged, before: version{release: "lru"}},
	{name: "go-memlimit", kind: harmless, before: version{memory: "448Mi"}, after: version{release: "memlimit"}},
	{name: "go-same-large-heap", kind: unchanged, before: version{release: "large-heap", memory: "320Mi"}},
	{
		name: "python-recycled", kind: harmless, before: version{options: recycled, memory: "256Mi"},
		after: version{release: "leak-2gi"},
	},

	upgrade("express-debug", "debug", "debug@2.6.9", "debug@4.1.1", heap(94, inDebug)),
	upgrade("express-debug-beside-lru", "debug+lru", "debug@2.6.9", "debug@4.1.1", heap(94, inDebug)),
	upgrade("express-debug-bundled", "debug+bundled", "debug@2.6.9", "debug@4.1.1", heap(94, inDebug)),
	upgrade("express-zod", "schema", "zod@3.25.76", "zod@4.1.5", heap(0, `zod/`)),
	upgrade("express-crc32", "checksums", "@node-rs/crc32@1.2.2", "@node-rs/crc32@1.5.1",
		truth{of: trial.NativeLeak, perHour: 482}),
	upgrade("python-pydantic", "adapter", "pydantic==2.4.2", "pydantic==2.5.0", truth{of: trial.MemoryLeak}),
	{
		name: "express-debug-busy", kind: leak, before: version{release: "debug", module: "debug@2.6.9"},
		after: version{module: "debug@4.1.1"}, truth: heap(94, inDebug), neighbour: true,
	},
	{
		name: "express-label", kind: leak, before: version{release: "metrics-by-route", module: "prom-client@15.1.3"},
		after: version{release: "metrics-by-request"}, truth: heap(94, `prom-client/`),
	},
	{
		name: "express-jsonwebtoken", kind: tooLarge, says: `CPU request`, after: version{module: "jsonwebtoken@9.0.2"},
		before: version{release: "tokens", module: "jsonwebtoken@8.5.1", cpu: "70m"},
	},
	{
		name: "gootel-upgrade", kind: leak, before: version{runtime: "0.45.0"}, after: version{runtime: "0.51.0"},
		truth: truth{of: trial.MemoryLeak, perHour: 75, where: `opentelemetry`},
	},
	leakIn("nodejs-connection", "connection", truth{of: trial.ConnectionLeak, perHour: 450, where: `to db:3306`}),
	leakIn("go-leak-30mi", "leak-30mi", truth{of: trial.MemoryLeak, perHour: 30}),
	leakIn("go-transport", "transport", truth{of: trial.ConnectionLeak, perHour: 180_000, where: `127\.0\.0\.1:8080`}),
	leakIn("java-delete-on-exit", "delete-on-exit", heap(25, `LinkedHashMap`)),
	leakIn("java-executor", "executor", truth{of: trial.ThreadLeak, perHour: 180_000, where: `pool-N-`}),
	{
		name: "java-read-only", kind: leak, before: version{readOnly: true}, after: version{release: "leak-100mi"},
		truth: heap(100, `byte\[\]`),
	},
	{
		name: "go-large-heap", kind: leak, before: version{release: "large-heap", memory: "320Mi"},
		after: version{release: "large-heap+leak-100mi"}, truth: truth{of: trial.MemoryLeak, perHour: 100},
	},
}

// heap returns the truth about a leak of so many Mi an hour in a heap.
func heap(perHour float64, where string) truth {
	return truth{of: trial.HeapLeak, perHour: perHour, where: where}
}

// leakIn returns a pull request that changes the service's usual version into a release with a leak.
func leakIn(name, release string, leaks truth) pullRequest {
	return pullRequest{name: name, kind: leak, after: version{release: release}, truth: leaks}
}

// upgrade returns a pull request that changes only the version of a package, and thereby leaks.
func upgrade(name, release, from, to string, leaks truth) pullRequest {
	before := version{release: release, module: from}
	return pullRequest{name: name, kind: leak, before: before, after: version{module: to}, truth: leaks}
}
