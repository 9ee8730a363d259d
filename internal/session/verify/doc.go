// Package verify checks whether requests and limits that were applied hold in production.
//
// One checks a single workload, and Batch checks many. Both only read the cluster and Prometheus. They find the last
// change of each workload, and package production compares the time before that change with the time after it.
package verify
