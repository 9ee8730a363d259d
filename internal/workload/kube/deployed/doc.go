// Package deployed reads a deployed workload and its live Pods, and changes nothing.
//
// A Target names a workload. A Reader reads one workload for a run, Present is one workload with its Pods as they run
// now, and Listed is one of the many workloads of a scan. They tell what the Pods use, how they are configured, how
// requests reach them, and what the owners have decided.
package deployed
