package runtimes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Kind of a runtime.
type Kind int

const (
	Other Kind = iota
	HotSpot
	OpenJ9
	Node
	DotNet
	Go
)

// Process is a running program, with its real command line and environment.
type Process struct {
	Program
	Kind Kind
	// Limit is that of its container's memory; 0: none.
	Limit scenarios.Bytes
	// Arguments and Capacity are from the counters of a HotSpot JVM, and are zero without those.
	Arguments string
	Capacity  scenarios.Bytes
	// Serial is true if a HotSpot JVM has the serial collector.
	Serial bool
	// Config is the runtimeconfig.json of .NET.
	Config string
	// HidesCommand is true if process.title of Node.js has overwritten options that are not known otherwise.
	HidesCommand bool
}

// Heap returns the heap of the process, or nil if the process has none with a known ceiling. A HotSpot JVM and Node.js
// always get one, because their live data can be read even if they hide their options.
func (p Process) Heap() *trial.Heap {
	var h trial.Heap
	var known bool
	switch p.Kind {
	case HotSpot:
		h, known = p.hotSpotHeap()
		h.Assumed = !known
		h.Lean = p.Serial && last(p.jvmOptions(), "-Xms", "-Xmn", "-XX:InitialHeapSize=", "-XX:InitialRAMPercentage=", "-XX:MinHeapFreeRatio=") == ""
	case OpenJ9: // its defaults are others
		h, known = javaHeap(p.jvmOptions())
		h.Fillable, known = false, known && h.Share == 0
	case Node:
		h, known = p.nodeHeap()
		h.Assumed = p.HidesCommand && h.Source == nodeDefault
	case DotNet:
		p.Inherited = dotnetSettings(p.Config)
		h, known = p.dotnetHeap()
	case Go:
		h, known = p.goHeap()
	}
	if !known && !h.Assumed {
		return nil
	}
	return &h
}

// longestArguments is where HotSpot cuts the text of a counter.
const longestArguments = 1024

func (p Process) jvmOptions() []string {
	counted := strings.Fields(p.Arguments) // also those from files
	if p.Capacity > 0 && len(p.Arguments) < longestArguments {
		return counted
	}
	return append(counted[:max(len(counted)-1, 0)], p.javaOptions()...)
}

var fileOfOptions = regexp.MustCompile(`^(@|-XX:(Flags|VMOptionsFile)=)`)

// hotSpotHeap takes the options for how the ceiling follows the limit, unless the JVM's own figure contradicts them.
func (p Process) hotSpotHeap() (trial.Heap, bool) {
	options := p.jvmOptions()
	running, known := javaHeap(options)
	if p.Capacity <= 0 {
		known = known && !slices.ContainsFunc(options, fileOfOptions.MatchString)
	} else if off := running.Ceiling(p.Limit) - p.Capacity; !known || p.Limit > 0 && max(off, -off) > p.Capacity/50+4*scenarios.MiB { // it rounds
		return trial.Heap{Source: "the JVM's own figure", Least: p.Capacity, Most: p.Capacity, Fillable: true}, true
	}
	h, _ := javaHeap(slices.DeleteFunc(options, func(option string) bool { return option == noStart }))
	return p.calculated(h, options), known
}

// calculated recognises an -Xmx of Paketo's launcher by its sum: the limit, less a share of head room, and less all that it gives to the
// JVM's other memory.
func (p Process) calculated(h trial.Heap, options []string) trial.Heap {
	size := func(prefix string) float64 { bytes, _ := sizeIn(last(options, prefix)); return bytes }
	threads, _ := strconv.Atoi(cmp.Or(p.Env["BPL_JVM_THREAD_COUNT"], "250"))
	room, _ := percent(cmp.Or(p.Env["BPL_JVM_HEAD_ROOM"], p.Env["BPL_JVM_HEADROOM"], "0"))
	rest := size("-XX:MaxDirectMemorySize=") + size("-XX:MaxMetaspaceSize=") + size("-XX:ReservedCodeCacheSize=") + float64(threads)*size("-Xss")
	launcher := trial.Heap{Source: "the -Xmx that the buildpack computes", Share: 1 - room, Less: scenarios.Bytes(rest), Fillable: true}
	if off := launcher.Ceiling(p.Limit) - h.Most; h.Most > 0 && rest > 0 && max(off, -off) < scenarios.MiB {
		return launcher
	}
	return h
}

// Collected is true if the process was started with collectOptions.
func (p Process) Collected() bool { return strings.Contains(p.Env[FillVariable], collectMark) }

var sizesHeap = regexp.MustCompile(`^-(Xm[xs]|XX:(MaxHeapSize|InitialHeapSize|M(ax|in)RAMPercentage)=)[\d.]+[kKmMgGtT]?$|^-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah)GC$`)

// LastOptions are those in FillVariable that size the heap or choose its collector. No other can pass, so they hold no secret.
func (p Process) LastOptions() string {
	return strings.Join(slices.DeleteFunc(strings.Fields(p.Env[FillVariable]), func(option string) bool { return !sizesHeap.MatchString(option) }), " ")
}

var dotnetSetting = regexp.MustCompile(`"System\.GC\.(HeapHardLimit(?:Percent)?)"\s*:\s*"?(\w+)`)

// dotnetSettings turns a runtimeconfig.json into the variables that mean the same.
func dotnetSettings(config string) map[string]string {
	all := map[string]string{}
	for _, found := range dotnetSetting.FindAllStringSubmatch(config, -1) {
		if n, _ := strconv.ParseUint(found[2], 0, 62); n > 0 {
			all["COMPlus_GC"+found[1]] = fmt.Sprintf("0x%X", n) // the name that every other one wins over
		}
	}
	return all
}
