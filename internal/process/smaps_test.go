package process

import (
	"fmt"
	"strings"
	"testing"
)

func mapped(startMi, sizeMi int64, rights string, residentMi int64) string {
	return fmt.Sprintf("%x-%x %s 00000000 00:00 0 \nSize: %d kB\nKernelPageSize: 4 kB\nRss: %d kB\nVmFlags: rd wr\n",
		startMi<<20, (startMi+sizeMi)<<20, rights, sizeMi<<10, residentMi<<10)
}

// The heap may grow to 768Mi. It has committed 500Mi in two generations, and has touched 130Mi of them.
func TestOnlyTheUntouchedPartOfTheHeapCounts(t *testing.T) {
	heap := mapped(3328, 200, "rw-p", 100) + mapped(3528, 56, "---p", 0) +
		mapped(3584, 300, "rw-p", 30) + mapped(3884, 212, "---p", 0)
	smaps := mapped(100, 900, "---p", 0) + heap + mapped(90_000, 56, "rw-p", 0)
	if got := untouchedHeap(smaps, 768<<20, 500<<20); got != 370<<20 {
		t.Errorf("%dMi", got>>20)
	}
}

func FuzzUntouchedHeap(f *testing.F) {
	f.Add(mapped(3328, 768, "rw-p", 100))
	f.Fuzz(func(t *testing.T, smaps string) {
		if got := untouchedHeap(smaps, 768<<20, 500<<20); got < 0 {
			t.Errorf("%d bytes", got)
		}
		for _, resident := range []func([]mapping) int64{residentHeapOfDotNet, residentHeapAtOwnAddresses} {
			if got := resident(mappingsIn(strings.NewReader(smaps))); got < 0 {
				t.Errorf("%d bytes are resident", got)
			}
		}
	})
}
