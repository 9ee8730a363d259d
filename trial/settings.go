package trial

import (
	"math"
	"slices"
	"strconv"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// Resource is CPU or memory.
type Resource string

// The two resources.
const (
	CPU    Resource = "cpu"
	Memory Resource = "memory"
)

// ContainerSettings are the requests and limits of one container; 0 is "not set".
type ContainerSettings struct {
	Container string `json:"container"`
	scenarios.Resources
}

// Settings are the requests and limits under test, by container in the order of the scenario file.
type Settings []ContainerSettings

// Of returns the settings of one container; ok is false if there are none.
func (s Settings) Of(container string) (c ContainerSettings, ok bool) {
	return lists.Find(s, func(c ContainerSettings) bool { return c.Container == container })
}

// Limit names one limit of one container. A step changes one at most.
type Limit struct {
	Container string   `json:"container"`
	Resource  Resource `json:"resource"`
}

// Change of one limit, in millicores or bytes; 0 is "not set".
type Change struct {
	Limit
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// Limit returns millicores or bytes; 0 is "not set".
func (s Settings) Limit(l Limit) int64 {
	c, _ := s.Of(l.Container)
	if l.Resource == CPU {
		return int64(c.CPULimit)
	}
	return int64(c.MemoryLimit)
}

// Request returns the request beside a limit; 0 is "not set".
func (s Settings) Request(l Limit) int64 {
	c, _ := s.Of(l.Container)
	if l.Resource == CPU {
		return int64(c.CPURequest)
	}
	return int64(c.MemoryRequest)
}

// With returns a copy with one limit changed. A request above it is lowered to it.
func (s Settings) With(l Limit, value int64) Settings {
	out := append(Settings(nil), s...)
	for i := range out {
		c := &out[i]
		switch {
		case c.Container != l.Container:
		case l.Resource == CPU:
			c.CPULimit = scenarios.MilliCPU(value)
			c.CPURequest = min(c.CPURequest, c.CPULimit)
		default:
			c.MemoryLimit = scenarios.Bytes(value)
			c.MemoryRequest = min(c.MemoryRequest, c.MemoryLimit)
		}
	}
	return out
}

// WithRequest returns a copy with the request beside one limit changed.
func (s Settings) WithRequest(l Limit, value int64) Settings {
	out := slices.Clone(s)
	for i := range out {
		switch c := &out[i]; {
		case c.Container != l.Container:
		case l.Resource == CPU:
			c.CPURequest = scenarios.MilliCPU(value)
		default:
			c.MemoryRequest = scenarios.Bytes(value)
		}
	}
	return out
}

// String is "app CPU", "app memory".
func (l Limit) String() string { return l.Container + " " + l.Resource.Name() }

// Name is "CPU" or "memory".
func (r Resource) Name() string {
	if r == CPU {
		return "CPU"
	}
	return string(r)
}

// Text writes millicores in m and bytes in Mi, so that values beside each other share a unit: 1000m → 280m, 1024Mi → 46.25Mi. 0,
// "not set", is "none".
func (r Resource) Text(value int64) string {
	switch {
	case value == 0:
		return "none"
	case r == CPU:
		return strconv.FormatInt(value, 10) + "m"
	case value < int64(scenarios.MiB):
		return units.Memory(scenarios.Bytes(value))
	}
	return strconv.FormatFloat(math.Round(float64(value)/float64(scenarios.MiB)*100)/100, 'f', -1, 64) + "Mi"
}

// RoundUp returns the next round value: a multiple of 1, 2 or 5 times a power of ten (millicores or MiB), the coarsest that adds at
// most 0.5%.
//
//	CPU 103.2 → 104, 231.4 → 232, 1031 → 1040 millicores     memory 71.3Mi → 72Mi, 391.2Mi → 392Mi
func (r Resource) RoundUp(x float64) int64 {
	step := 1.0
	if r == Memory {
		step = float64(scenarios.MiB)
	}
	for i := 0; ; i++ {
		next := step * []float64{2, 2.5, 2}[i%3]
		if next > 0.005*x {
			// 1e-9 keeps a product such as 104.0000001 from becoming 106.
			return int64(math.Ceil(x/step-1e-9) * step)
		}
		step = next
	}
}
