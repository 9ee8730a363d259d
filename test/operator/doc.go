// Package operator tests "plimsoll operator" against a real API server and garbage collector, with the roles of deploy/operator.yaml.
// There is no node: a test stands in for the Pod of each Job, or runs its command on this machine. test/e2e/kube has whole runs.
//
//	go test ./test/operator -run .                           all tests
//	go test ./test/operator -run '^$' -bench ThousandTests   the benchmark
package operator
