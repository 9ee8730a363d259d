package runtimes

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// FillVariable is the one whose options a JVM reads last, so that they win.
const FillVariable = "_JAVA_OPTIONS"

// noStart undoes another -Xms.
const noStart = "-Xms0"

// fillOptions, at the end of FillVariable, make a HotSpot JVM from 8u191 on touch its whole heap at the start and keep it. The ceiling
// stays what it is under that memory limit.
func fillOptions(h trial.Heap, limit scenarios.Bytes) string {
	const touch = "-XX:+AlwaysPreTouch -XX:MaxHeapFreeRatio=100"
	if h.Share > 0 && h.Least > 0 && h.Ceiling(limit) == h.Least {
		return touch // -Xms is what raises the ceiling, and the heap starts there
	}
	return noStart + " -XX:InitialRAMPercentage=100.0 " + touch // the JVM cuts the share down to the ceiling
}

func (p Program) javaHeap() (trial.Heap, bool) { return javaHeap(p.javaOptions()) }

// javaHeap follows set_heap_size in HotSpot's arguments.cpp.
func javaHeap(options []string) (trial.Heap, bool) {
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

// scriptVariables are the usual variables of start scripts, the one that wins last.
var scriptVariables = []string{
	"JAVA_OPTS", "JAVA_OPTIONS", "JVM_OPTS", "JVM_ARGS", "CATALINA_OPTS", "KAFKA_HEAP_OPTS", "ES_JAVA_OPTS",
	"OPENSEARCH_JAVA_OPTS", "LS_JAVA_OPTS", "SOLR_JAVA_MEM", "JAVA_OPTS_KC_HEAP", "JAVA_OPTS_APPEND",
}

// javaOptions returns the options of the JVM, the one that wins last. The variables of start scripts count unless the
// command is java itself, which does not read them. A variable of an unusual name loses to all others, because it may
// be for a tool beside the service.
func (p Program) javaOptions() (options []string) {
	ofJVM := []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"}
	usual := slices.Concat(ofJVM, scriptVariables)
	unusual := slices.DeleteFunc(slices.Sorted(maps.Keys(p.Env)), func(name string) bool {
		return !scenarios.HasJavaOptions(name) || slices.Contains(usual, name) || name == FillVariable
	})
	words := p.words()
	hasScript := len(words) == 0 || path.Base(words[0]) != "java"
	for _, name := range slices.Concat(unusual, usual) {
		if hasScript || slices.Contains(ofJVM, name) || strings.Contains(strings.Join(words, " "), name) {
			options = append(options, strings.Fields(p.variable(name))...)
		}
	}
	for _, word := range words {
		if word == "-jar" || word == "-m" || word == "--module" {
			break // what follows is for the program
		}
		options = append(options, word)
	}
	return append(options, strings.Fields(p.variable(FillVariable))...)
}

// FillNotice is what a JVM prints first if FillVariable is set.
const FillNotice = "Picked up " + FillVariable

// collectMark shows the reader of a process that it may make this JVM collect.
const collectMark = "-Dplimsoll.collected=true"

// collectOptions open the attach socket and the counters, and make a full collection leave no dead objects in place.
const collectOptions = collectMark + " -XX:-DisableAttachMechanism -XX:+StartAttachListener -XX:+UsePerfData -XX:-PerfDisableSharedMem -XX:MarkSweepDeadRatio=0"

// HeapChanges name the containers whose JVM does not run as in production: see trial.Step.FullHeaps and CollectedHeaps.
type HeapChanges struct {
	Full, Collected []string
	// Read is what earlier trials know of them.
	Read Readings
	// LeakTest is the value of LeakTestVariable in the collected containers, or "" outside a leak test.
	LeakTest string
}

// LeakTestVariable tells the reader of a process what to do in a leak test: ReadsHeaps or DumpsGoroutines.
const (
	LeakTestVariable = "PLIMSOLL_LEAK_TEST"
	ReadsHeaps       = "heaps"
	DumpsGoroutines  = "goroutines"
)

// Variables returns the names and values of the variables that a container gets in a leak test. They make Go, .NET
// and Ruby collect their garbage early, so that their memory follows their live data.
func (h HeapChanges) Variables(container string) [][2]string {
	if h.LeakTest == "" || !slices.Contains(h.Collected, container) {
		return nil
	}
	return [][2]string{
		{LeakTestVariable, h.LeakTest},
		{"GOGC", "10"},
		{"DOTNET_GCConserveMemory", "9"},
		{"DOTNET_GCgen0size", "400000"}, // 4Mi, in hexadecimal
		{"RUBY_GC_HEAP_GROWTH_FACTOR", "1.05"},
		{"RUBY_GC_HEAP_OLDOBJECT_LIMIT_FACTOR", "1.05"},
		{"RUBY_GC_OLDMALLOC_LIMIT_MAX", "16777216"},
	}
}

// Any is true if a container is named.
func (h HeapChanges) Any() bool { return len(h.Full)+len(h.Collected) > 0 }

// Has is true if this container is named.
func (h HeapChanges) Has(container string) bool {
	return slices.Contains(h.Full, container) || slices.Contains(h.Collected, container)
}

// Equal is true if both name the same containers.
func (h HeapChanges) Equal(other HeapChanges) bool {
	return slices.Equal(h.Full, other.Full) && slices.Equal(h.Collected, other.Collected)
}

// Options are for the end of FillVariable; "" if the container runs as always.
func (h HeapChanges) Options(container string, p Program, limit scenarios.Bytes) (options string) {
	if slices.Contains(h.Full, container) && limit > 0 { // without a limit, the heap is a share of the machine
		guess, _ := p.javaHeap()
		options = fillOptions(*cmp.Or(h.Read[container].Heap, &guess), limit)
	}
	if slices.Contains(h.Collected, container) {
		options += " " + collectOptions
	}
	return strings.TrimSpace(options)
}
