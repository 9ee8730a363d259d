package fault

import "strings"

// InOneLine returns the lines of a message as the sentences of one line. A line gets a full stop, because the line
// would otherwise run into the next one.
func InOneLine(message string) string {
	joined := ""
	for line := range strings.Lines(message) {
		if joined != "" && !strings.HasSuffix(joined, ":") && !strings.HasSuffix(joined, ".") {
			joined += "."
		}
		joined = strings.TrimSpace(joined + " " + strings.Join(strings.Fields(line), " "))
	}
	return joined
}
