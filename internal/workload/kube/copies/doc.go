// Package copies builds the temporary copies of workloads, Jobs, workers and applications.
//
// A copy is tested in place of the user's workload. It runs the same Pod template, but no live Service selects it.
// Package kube runs the trials on a copy, and deletes the copy at the end.
package copies
