// Package pods runs some of the oracle's services as Pods, and measures how long "plimsoll check" and "plimsoll tune" take there and how
// good the values are. `make oracle-pods` runs it; docs/internals/oracle.md has the results.
package pods
