package learn

import (
	"fmt"
	"os"
	"regexp"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/printable"
	"github.com/plimsoll/plimsoll/internal/display/units"
)

// originComment matches the comment that says when and in which cluster a file was learned. A learned file outlives
// its run, and may later be used with another cluster.
var originComment = regexp.MustCompile(`# Learned at (\S+) in the cluster (.*)\.\r?\n`)

// formatOrigin returns the comment for a learned scenario file that says when and in which cluster the traffic was
// learned. originComment parses this comment.
func formatOrigin(now time.Time, cluster string) string {
	return fmt.Sprintf("Learned at %s in the cluster %s.", now.UTC().Format(time.RFC3339), printable.Line(cluster))
}

// DescribeOrigin returns a phrase that says how long ago the scenario file at path was learned, and whether that was
// in the given cluster or in another one. text is the content of the file.
func DescribeOrigin(path string, text []byte, cluster string) string {
	if match := originComment.FindSubmatch(text); match != nil {
		at, err := time.Parse(time.RFC3339, string(match[1]))
		from := printable.Line(string(match[2]))
		switch {
		case err == nil && from == printable.Line(cluster):
			return units.Ago(time.Since(at)) + ", in this cluster"
		case err == nil:
			return units.Ago(time.Since(at)) + ", in ANOTHER cluster: " + from
		}
	}
	phrase := "in a cluster that the file does not name"
	if info, err := os.Stat(path); err == nil {
		phrase += "; it was last changed " + units.Ago(time.Since(info.ModTime()))
	}
	return phrase
}
