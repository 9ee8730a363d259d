package pods

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/machine"
)

// peaks of a container's memory. 0: never read.
type peaks struct {
	// Kernel is the kernel's own, which includes page cache.
	Kernel scenarios.Bytes `json:"kernel"`
	// Held is the largest sample without the page cache that can be given back. Shared memory can't.
	Held scenarios.Bytes `json:"without_page_cache"`
}

// The files of a cgroup with its usage, its peak, and its statistics.
var (
	memoryFilesV1 = []string{"memory.usage_in_bytes", "memory.max_usage_in_bytes", "memory.stat"}
	memoryFilesV2 = []string{"memory.current", "memory.peak", "memory.stat"}
)

var pageCache = regexp.MustCompile(`(?m)^(?:in)?active_file (\d+)$`)

// add takes the text of these files, one after the other.
func (p *peaks) add(text string) {
	var usage, peak int64
	if _, err := fmt.Sscan(text, &usage, &peak); err != nil {
		return // between two instances
	}
	cache := pageCache.FindAllStringSubmatch(text, -1)
	if len(cache) != 2 {
		return
	}
	for _, found := range cache {
		size, _ := strconv.ParseInt(found[1], 10, 64) // it has only digits
		usage -= size
	}
	p.Kernel, p.Held = max(p.Kernel, scenarios.Bytes(peak)), max(p.Held, scenarios.Bytes(usage))
}

// watchPeaks follows the first container of the watched Pod, and those that replace it, until end is called.
func watchPeaks(p *proof, w *liveWatch) (end func() peaks) {
	var all peaks
	read, period := func() { all.add(readMemoryHere(w)) }, 100*time.Millisecond
	if w.pod.Spec.NodeName == p.cluster.VM {
		read, period = func() { all.add(readMemoryInside(p)) }, 10*time.Second // an exec is dear in an emulator
	}
	stop := machine.Every(period, read)
	p.t.Cleanup(stop)
	return sync.OnceValue(func() peaks {
		stop()
		read()
		return all
	})
}

func readMemoryHere(w *liveWatch) string {
	w.reading.Lock()
	c := w.current
	w.reading.Unlock()
	folder, names := c.Memory, memoryFilesV1
	if c.Version == 2 {
		folder, names = c.Unified, memoryFilesV2
	}
	var all strings.Builder
	for _, name := range names {
		text, _ := os.ReadFile(filepath.Join(folder, name)) // peaks.add sees what is missing
		all.Write(text)
	}
	return all.String()
}

// readMemoryInside is for the node with cgroup v2, whose files are not on this machine.
func readMemoryInside(p *proof) string {
	args := []string{"kubectl", "-n", p.namespace, "exec", "deploy/" + p.workload, "--", "cat"}
	for _, name := range memoryFilesV2 {
		args = append(args, "/sys/fs/cgroup/"+name)
	}
	cat := exec.CommandContext(p.ctx, "env", args...)
	cat.Env = p.cluster.Environment()
	text, _ := cat.Output() // it fails while the container restarts
	return string(text)
}
