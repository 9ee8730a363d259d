// Package scan tests the values that come from production alone, with a real API server and a real Prometheus. The
// Pods do not run: their objects and their series are made from traces.
package scan
