package session

import (
	"fmt"
	"os"
	"regexp"
	"time"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/reports"
)

// A learned file outlives its run, and may meet another cluster. So a comment says where it is from.
var originComment = regexp.MustCompile(`# Learned at (\S+) in the cluster (.*)\.\r?\n`)

func originText(now time.Time, cluster string) string {
	return fmt.Sprintf("Learned at %s in the cluster %s.", now.UTC().Format(time.RFC3339), reports.Clean(cluster))
}

// OriginOf says how old a learned file is, and warns if it is of another cluster than this one.
func OriginOf(path string, file []byte, cluster string) string {
	m := originComment.FindSubmatch(file)
	if m != nil {
		at, err := time.Parse(time.RFC3339, string(m[1]))
		from := reports.Clean(string(m[2]))
		switch {
		case err == nil && from == reports.Clean(cluster):
			return units.Ago(time.Since(at)) + ", in this cluster"
		case err == nil:
			return units.Ago(time.Since(at)) + ", in ANOTHER cluster: " + from
		}
	}
	text := "in a cluster that the file does not name"
	if info, err := os.Stat(path); err == nil {
		text += "; it was last changed " + units.Ago(time.Since(info.ModTime()))
	}
	return text
}
