// Package kind tests Plimsoll on real clusters of kind, in a Docker engine that reaches no registry.
// "make no-registry" runs the tests.
package kind
