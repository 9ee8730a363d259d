// Package features tries each feature of the manual in each place where a workload can run.
//
// table.go lists the features, and what each place must do with them. The places are in test/e2e (local), test/engine
// (Docker) and test/e2e/kube (a copy, --live and the operator).
package features
