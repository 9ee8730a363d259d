// Package pulls sends pull requests through the job that "plimsoll init --ci github" writes, on a real cluster, and
// shows whether the job is red for the harmful ones only. `make pull-requests` runs it.
//
// cases_test.go lists the pull requests, and services/README.md says what each release changes.
package pulls
