// Package policy decides the requests and limits of a container from what is known of that container.
//
// Size takes one struct of Evidence, and decides each value in three steps:
//
//  1. What the container needs: memory_limit.go, memory_request.go, cpu.go and generous.go.
//  2. The bounds that the scenario file, the cluster and the owners set: bounds.go.
//  3. The table of reasons to keep today's value: keep.go.
//
// The value is the largest floor of these steps, cut to the upper bound. No caller changes the value afterwards.
// docs/values.md explains the same rules to users. The package reads no file, network or clock.
package policy
