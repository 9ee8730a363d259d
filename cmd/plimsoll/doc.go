// Plimsoll finds the CPU and memory requests and limits of a service by testing them under load.
//
//	plimsoll --help           lists the commands, with examples
//	plimsoll COMMAND --help   explains one
//	plimsoll options          lists the flags that all take
//
// Results go to standard output, progress and errors to standard error. Each run of tune, check, capacity and demo has its own
// folder in plimsoll-report (or --report-dir), with report.html and report.json; latest leads to the last one. It also keeps
// run.plimsoll there: one record for each trial, on disk before the next begins.
//
// The tool's own settings (--report-dir, --color, --no-color, --quiet) come from flags, else from PLIMSOLL_REPORT_DIR
// and so on, else from a settings file (--settings, PLIMSOLL_SETTINGS, or plimsoll/settings.yaml in the user's
// configuration directory), else from defaults. What is tested is in the scenario file: docs/scenario-file.md.
//
// The first interrupt ends the trial in progress gracefully and still reports; the second quits at once, and the next
// tune cleans up what a local workload left.
//
// Exit codes, whatever the output format:
//
//	0  found and confirmed, SLOs met, nothing found (warnings do not change it)
//	1  SLO missed, infeasible, regression
//	2  bad usage or a bad file
//	3  not measured or not confirmed: inconclusive, generator too slow, interrupted; the safest values are still printed
//	4  restore not confirmed; overrides all others
package main
