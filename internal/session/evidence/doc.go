// Package evidence reads what a workload has used in production, so that a run can compare its trials with that.
//
// A Source reaches the cluster and Prometheus, and each of its methods makes one reading. A Collector belongs to one
// workload of one run: it reads before, during and after the trials, and keeps the readings. Package production/live
// turns the readings into facts, and package sizing/policy decides what the facts mean for requests and limits.
package evidence
