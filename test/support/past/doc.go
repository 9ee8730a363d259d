// Package past makes up the past of workloads: their series in a real Prometheus, and their objects in a real API
// server.
package past
