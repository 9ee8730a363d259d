// Package reference has the test that writes docs/reference.md from the source: the size limits, the versions of the
// stored formats, and the RBAC roles. `make golden` rewrites the page, and the test fails if the page is stale.
package reference
