package scenarios

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// MilliCPU is thousandths of a core: 250 is a quarter, "250m" in Kubernetes. 0 means "not set", never "unknown".
type MilliCPU int64

// Bytes of memory. 0 means "not set", never "unknown".
type Bytes int64

// MiB is 1024² bytes, "Mi" in Kubernetes. MB is not used.
const (
	KiB Bytes = 1 << 10
	MiB Bytes = 1 << 20
	GiB Bytes = 1 << 30
)

func (m MilliCPU) Cores() float64 { return float64(m) / 1000 }

// Resources are the requests and limits in a container's manifest. 0: not set. Kubernetes takes the limit as the
// request if only the limit is set.
type Resources struct {
	CPURequest    MilliCPU `json:"cpu_request_millicores"`
	CPULimit      MilliCPU `json:"cpu_limit_millicores"`
	MemoryRequest Bytes    `json:"memory_request_bytes"`
	MemoryLimit   Bytes    `json:"memory_limit_bytes"`
}

// Bounds include both ends.
type Bounds struct {
	CPUMin    MilliCPU `json:"cpu_min_millicores"`
	CPUMax    MilliCPU `json:"cpu_max_millicores"`
	MemoryMin Bytes    `json:"memory_min_bytes"`
	MemoryMax Bytes    `json:"memory_max_bytes"`
}

// Only this file converts amounts of CPU and memory to and from Kubernetes quantities.

// String writes 250 as "250m" and 2000 as "2".
func (m MilliCPU) String() string {
	if m%1000 == 0 {
		return strconv.FormatInt(int64(m)/1000, 10)
	}
	return strconv.FormatInt(int64(m), 10) + "m"
}

// String is exact: it uses the first of byteUnits that leaves a whole number, otherwise bytes. 96·1024² is "96Mi", 1001
// is "1001".
func (b Bytes) String() string {
	for _, u := range byteUnits {
		if b != 0 && b%u.size == 0 {
			return strconv.FormatInt(int64(b/u.size), 10) + u.suffix
		}
	}
	return strconv.FormatInt(int64(b), 10)
}

var byteUnits = []struct {
	suffix string
	size   Bytes
}{{"Gi", GiB}, {"Mi", MiB}, {"G", 1e9}, {"M", 1e6}, {"Ki", KiB}, {"k", 1e3}}

// ParseMilliCPU reads a quantity of Kubernetes ("250m", "0.25", "2"), and rounds up to 1m as Kubernetes does.
func ParseMilliCPU(text string) (MilliCPU, error) {
	q, ok := quantity(text, resource.Milli)
	if !ok {
		return 0, fmt.Errorf("%q is not an amount of CPU; write it like 250m, 0.5 or 2", text)
	}
	return MilliCPU(q), nil
}

// ParseBytes reads a quantity of Kubernetes ("96Mi", "1.2Gi", "129e6"; 1M is 1000² bytes), and rounds up to a byte as Kubernetes does.
// It refuses "256m", a quarter of a byte, which is never meant.
func ParseBytes(text string) (Bytes, error) {
	q, ok := quantity(text, 0)
	meant, guessed := binary(text)
	switch {
	case ok && guessed && strings.HasSuffix(text, "m") && Bytes(q) < KiB:
		return 0, fmt.Errorf("%q is in thousandths of a byte; did you mean %s?", text, meant)
	case ok:
		return Bytes(q), nil
	case guessed && meant != text:
		return 0, fmt.Errorf("%q has no unit of Kubernetes; did you mean %s?", text, meant)
	}
	return 0, fmt.Errorf("%q is not an amount of memory; write it like 96Mi, 1Gi or 64Ki", text)
}

// quantityShape is the grammar of Kubernetes, without negative amounts, and with a space allowed before the unit. The limits on
// digits keep the arithmetic quick.
var quantityShape = regexp.MustCompile(`^\+?([0-9]{1,40}(\.[0-9]{0,40})?|\.[0-9]{1,40})( *([KMGTPE]i|[numkMGTPE])|[eE][-+]?[0-9]{1,2})?$`)

// quantity is text in units of 10^scale, rounded up; false if it is no quantity, or too large.
func quantity(text string, scale resource.Scale) (int64, bool) {
	if !quantityShape.MatchString(text) {
		return 0, false
	}
	q, err := resource.ParseQuantity(strings.ReplaceAll(text, " ", ""))
	if err != nil || q.Cmp(*resource.NewScaledQuantity(math.MaxInt64, scale)) >= 0 {
		return 0, false
	}
	return q.ScaledValue(scale), true
}

// binary guesses what "100MB", "1g" or "64kb" means: 100Mi, 1Gi, 64Ki.
func binary(text string) (string, bool) {
	number := strings.TrimRight(text, "kKmMgGtTbBiI ")
	if _, err := decimal(number); err != nil || number == text {
		return "", false
	}
	unit := strings.ToUpper(strings.TrimSpace(text[len(number):]))
	if unit == "" || !strings.Contains("KMGT", unit[:1]) {
		return "", false
	}
	return number + unit[:1] + "i", true
}
