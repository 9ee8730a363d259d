package pulls

import "github.com/plimsoll/plimsoll/trial"

// unseenCases follow public bug reports that were chosen after the judge of leaks was written, so do not fit them to
// its results. Only dotnet-root-transient has led to a rule. services/README.md has the reports.
var unseenCases = []pullRequest{
	{name: "php-timer-cycle", kind: harmless, after: version{release: "view-report"}},
	{name: "python-page-cache", kind: harmless, after: version{release: "page-cache"}},

	leakIn("php-libxml-errors", "html-notice", truth{of: trial.MemoryLeak, perHour: 31}),
	leakIn("php-twig-template", "voucher", truth{of: trial.MemoryLeak, perHour: 790}),
	leakIn("ruby-tagged-logger", "tagged-logger", truth{of: trial.MemoryLeak, perHour: 69}),
	leakIn("ruby-finalizer", "finalizer", truth{of: trial.MemoryLeak, perHour: 340}),
	leakIn("python-finalizer", "finalizer", truth{of: trial.MemoryLeak, perHour: 300}),
	leakIn("dotnet-root-transient", "root-transient", truth{of: trial.MemoryLeak, perHour: 38}),
	leakIn("dotnet-xml-serializer", "xml-serializer", truth{of: trial.MemoryLeak, perHour: 590}),
	leakIn("java-completion-queue", "completion-queue", heap(90, `byte\[\]|Quote`)),
}

// reportedCases follow public bug reports too, but the judge has been changed since they first ran.
var reportedCases = []pullRequest{
	{
		name: "express-ajv-one-schema", kind: harmless, before: version{release: "one-schema", module: "ajv@6.12.6"},
		after: version{module: "ajv@8.17.1"},
	},
	{
		name: "express-limiters", kind: harmless,
		after: version{release: "limiters", module: "rate-limiter-flexible@2.3.6"},
	},
	{name: "python-memo", kind: harmless, after: version{release: "memo"}},
	{name: "java-statistics", kind: harmless, after: version{release: "statistics"}},
	{name: "go-timers", kind: harmless, after: version{release: "timers"}},

	{
		name: "express-ajv", kind: leak, before: version{release: "validation", module: "ajv@6.12.6", cpu: "200m"},
		after: version{module: "ajv@8.17.1"}, truth: heap(570, `ajv/`),
	},
	upgrade("express-winston", "default-logger", "winston@2.4.5", "winston@3.7.2",
		heap(50, `winston/|readable-stream/|logVisit`)),
	leakIn("java-list-files", "list-files", truth{of: trial.DescriptorLeak, perHour: 360_000, where: `files in /tmp`}),
	{
		name: "gootel-contexts", kind: leak, before: version{runtime: "0.45.0"}, after: version{release: "contexts"},
		truth: truth{of: trial.MemoryLeak, perHour: 125, where: `main\.reserve`},
	},
	{
		name: "express-sessions", kind: leak, after: version{release: "sessions-for-all"},
		before: version{release: "sessions-on-demand", module: "express-session@1.18.1"},
		truth:  heap(30, `express-session/|uid-safe/`),
	},
	leakIn("express-race", "shutdown-race", heap(43, `quote`)),
	leakIn("python-loggers", "loggers", truth{of: trial.MemoryLeak, perHour: 136}),
	leakIn("java-shutdown-hook", "shutdown-hook", heap(180, `java\.lang\.Thread`)),
	leakIn("java-cache-key", "cache-key", heap(54, `byte\[\]|LabelKey`)),
	leakIn("go-ticker", "ticker", truth{of: trial.MemoryLeak, perHour: 620, where: `main\.lockShelf`}),
}
