package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// grpcStatuses by number (github.com/grpc/grpc, doc/statuscodes.md).
var grpcStatuses = [...]string{
	"OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED",
	"RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS",
	"UNAUTHENTICATED",
}

// StatusText is "404" for a status of HTTP, and "5 NOT_FOUND" for one of gRPC.
func StatusText(status int) string {
	text := strconv.Itoa(status)
	if status >= 0 && status < len(grpcStatuses) {
		text += " " + grpcStatuses[status]
	}
	return text
}

// StatusCounts is like "200 ×14980, 503 ×20", the most frequent first; empty if there was no reply.
func StatusCounts(counts map[int]int64) string {
	statuses := slices.SortedFunc(maps.Keys(counts), func(a, b int) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	texts := lists.Map(statuses, func(status int) string { return fmt.Sprintf("%s ×%d", StatusText(status), counts[status]) })
	return strings.Join(texts, ", ")
}
