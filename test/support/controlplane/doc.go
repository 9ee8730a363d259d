// Package controlplane gives a test an API server of its own, without a node, on Linux.
package controlplane
