package runtimes

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// FillVariable is the one whose options a JVM reads last, so that they win.
const FillVariable = "_JAVA_OPTIONS"

// FillOptions, at the end of FillVariable, make a HotSpot JVM from 8u191 on touch its whole heap at the start and keep it. The ceiling
// stays what it is under that memory limit.
func (p Program) FillOptions(limit scenarios.Bytes) string {
	const touch = "-XX:+AlwaysPreTouch -XX:MaxHeapFreeRatio=100"
	if h, known := p.javaHeap(); known && h.Share > 0 && h.Ceiling(limit) == h.Least {
		return touch // -Xms is what raises the ceiling, and the heap starts there
	}
	return "-Xms0 -XX:InitialRAMPercentage=100.0 " + touch // 0 undoes another -Xms; the JVM cuts the share down to the ceiling
}

// javaHeap follows set_heap_size in HotSpot's arguments.cpp.
func (p Program) javaHeap() (trial.Heap, bool) {
	options := p.heapOptions()
	if text := last(options, "-Xmx", "-XX:MaxHeapSize="); text != "" {
		bytes, ok := sizeIn(text)
		h, known := fixed("the JVM's -Xmx"+text, bytes)
		h.Fillable = true
		return h, ok && known
	}
	h := trial.Heap{Source: "the default of the JVM", Fillable: true}
	given := last(options, "-XX:MaxRAMPercentage=")
	if given != "" {
		h.Source = "the JVM's -XX:MaxRAMPercentage=" + given
	}
	var large, small bool
	h.Share, large = percent(cmp.Or(given, "25"))
	h.SmallShare, small = percent(cmp.Or(last(options, "-XX:MinRAMPercentage="), "50"))
	if first, ok := sizeIn(last(options, "-Xms", "-XX:InitialHeapSize=")); ok {
		h.Least = scenarios.Bytes(first)
	}
	ofLimit := last(options, "-XX:MaxRAM=", "-XX:MaxRAMFraction=") == "" && !slices.Contains(options, "-XX:-UseContainerSupport")
	return h, large && small && ofLimit && (given != "" || !slices.Contains(options, Unread))
}

// heapOptions: later ones win. JAVA_OPTS and CATALINA_OPTS are for start scripts; java itself does not read them.
func (p Program) heapOptions() []string {
	text, words := p.variable("JAVA_TOOL_OPTIONS")+" "+p.variable("JDK_JAVA_OPTIONS"), p.words()
	for _, name := range []string{"JAVA_OPTS", "CATALINA_OPTS"} {
		if len(words) == 0 || path.Base(words[0]) != "java" || strings.Contains(strings.Join(words, " "), name) {
			text += " " + p.variable(name)
		}
	}
	a := adviser{env: map[string]string{"JAVA_TOOL_OPTIONS": text, FillVariable: p.variable(FillVariable)}, words: words}
	return a.javaOptions()
}

// FillNotice is what a JVM prints first if FillVariable is set.
const FillNotice = "Picked up " + FillVariable

// serialBelow is the memory limit below which HotSpot takes the serial collector by default.
const serialBelow = 1792 * scenarios.MiB

var otherCollector = regexp.MustCompile(`^-XX:\+Use(G1|Parallel|ParallelOld|ConcMarkSweep|Z|Shenandoah)GC$`)

// tightOptions make a heap grow only once 90% of it is live after a collection; the default is 60%. The serial collector also gives back
// at once what a start has left behind, in which growth could hide. The others might shrink and grow all the time, so they keep their
// default. It is written out because a JVM refuses a maximum below the minimum.
func (p Program) tightOptions(limit scenarios.Bytes) string {
	options := p.heapOptions()
	if slices.Contains(options, "-XX:+UseSerialGC") || limit > 0 && limit < serialBelow && !slices.ContainsFunc(options, otherCollector.MatchString) {
		return "-XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=10 -XX:+IgnoreUnrecognizedVMOptions -XX:-ShrinkHeapInSteps" // Java 8 lacks the last
	}
	return "-XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=70"
}

// HeapChanges name the containers whose JVM does not run as in production: see trial.Step.FullHeaps and TightHeaps.
type HeapChanges struct{ Full, Tight []string }

// Any is true if a container is named.
func (h HeapChanges) Any() bool { return len(h.Full)+len(h.Tight) > 0 }

// Has is true if this container is named.
func (h HeapChanges) Has(container string) bool {
	return slices.Contains(h.Full, container) || slices.Contains(h.Tight, container)
}

// Equal is true if both name the same containers.
func (h HeapChanges) Equal(other HeapChanges) bool {
	return slices.Equal(h.Full, other.Full) && slices.Equal(h.Tight, other.Tight)
}

// Options are for the end of FillVariable; "" if the container runs as always.
func (h HeapChanges) Options(container string, p Program, limit scenarios.Bytes) string {
	switch {
	case slices.Contains(h.Full, container) && limit > 0: // without a limit, the heap is a share of the machine
		return p.FillOptions(limit)
	case slices.Contains(h.Tight, container):
		return p.tightOptions(limit)
	}
	return ""
}
