package agent

import (
	"fmt"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/scenarios"
)

// largestSecret is the API server's limit. A load's Pod gets its plan in one Secret.
const largestSecret = 1 << 20

// FitsALoadPod fails if the bodies and data files of the traffic are too large to send to one.
func FitsALoadPod(traffic scenarios.Traffic) error {
	_, err := encodeForSecret(loadgen.Plan{Traffic: traffic}, "")
	return err
}

func encodeForSecret(plan loadgen.Plan, version string) ([]byte, error) {
	content, err := wire.EncodePlan(plan, version)
	if err != nil || len(content) <= largestSecret {
		return content, err
	}
	return nil, fmt.Errorf("the requests take %.1f MiB compressed, and a load Pod can get 1 MiB. "+
		"The largest part is %s. Make it smaller, or pass --load-from here",
		float64(len(content))/(1<<20), largestPart(plan.Traffic))
}

func largestPart(traffic scenarios.Traffic) string {
	name, most := "its certificates and .proto files", 0
	for _, h := range traffic.AllHits() {
		if size := len(h.Body.Reveal()); size > most {
			name, most = fmt.Sprintf("the body of request %q", h.Name), size
		}
		if h.Data != nil && sizeOf(h.Data) > most {
			name, most = "the data file "+h.Data.File, sizeOf(h.Data)
		}
	}
	return name
}

func sizeOf(data *scenarios.Data) (bytes int) {
	for _, row := range data.Rows {
		bytes += lists.Sum(row, func(value string) int { return len(value) })
	}
	return bytes
}
