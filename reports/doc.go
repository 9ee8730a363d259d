// Package reports turns the trials of a search into text, HTML, JSON and other formats. It is pure: a Run in, bytes
// out.
//
// Text from a scenario file, a service or a cluster is hostile. Each format neutralises it: clean for terminals and
// plain text, html/template for HTML.
package reports
