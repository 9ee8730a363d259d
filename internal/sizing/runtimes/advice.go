// Package runtimes says which settings of Go, the JVM, Node.js and forking servers contradict the limits of their container, and how
// large their heaps may grow.
package runtimes

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/internal/display/units"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// MaxHeapShare is the share of a memory limit up to which no fixed heap gets a warning.
const MaxHeapShare = 0.85

// Advise compares the environment and command line of a container with its derived limits. It says nothing of a setting that is
// missing: a Go module from 1.25 and the JVM from 10 on read the limits themselves.
func Advise(c trial.ContainerSettings, env map[string]string, command []string) []trial.RuntimeAdvice {
	a := adviser{Program: Program{Env: env, Command: command}, c: c, memory: float64(c.MemoryLimit)}
	a.cores = max(1, int(math.Ceil(c.CPULimit.Cores())))
	if c.CPULimit > 0 {
		a.threads("GOMAXPROCS", env["GOMAXPROCS"], 2, "Go sets this by itself if go.mod says 1.25 or later")
		a.threads("-XX:ActiveProcessorCount", last(a.javaOptions(), "-XX:ActiveProcessorCount="), 1, "the JVM sets this by itself")
		a.workers()
	}
	if c.MemoryLimit > 0 {
		a.goMemory()
		a.javaMemory()
		a.nodeMemory()
	}
	return a.found
}

// Overflowing returns the advice on settings with which a runtime may outgrow the memory limit.
func Overflowing(c trial.ContainerSettings, env map[string]string, command []string) []trial.RuntimeAdvice {
	c.CPULimit = 0 // no advice on threads
	all := Advise(c, env, command)
	if h, _ := (Program{Env: env}).dotnetHeap(); c.MemoryLimit > 0 && h.Most > c.MemoryLimit {
		all = append(all, trial.RuntimeAdvice{Container: c.Container, Setting: "GCHeapHardLimit", Now: h.Most.String(),
			Why: "the heap may outgrow the memory limit of " + c.MemoryLimit.String()})
	}
	return slices.DeleteFunc(all, func(a trial.RuntimeAdvice) bool {
		bytes, ok := goSize(a.Now)
		return a.Setting == "GOMEMLIMIT" && ok && bytes < 0.5*float64(c.MemoryLimit)
	})
}

// ResourceOf returns the resource whose limit the advice was chosen for: memory for a heap, and CPU for a number of
// threads or workers.
func ResourceOf(a trial.RuntimeAdvice) trial.Resource {
	switch a.Setting {
	case "GOMEMLIMIT", "-Xms", "-Xmx", "-XX:MaxRAMPercentage", "-XX:MinRAMPercentage", "--max-old-space-size":
		return trial.Memory
	}
	return trial.CPU
}

// goSize reads 512MiB.
func goSize(s string) (bytes float64, ok bool) {
	return sizeIn(strings.TrimSuffix(strings.TrimSuffix(s, "B"), "i"))
}

type adviser struct {
	Program
	c      trial.ContainerSettings
	memory float64 // limit in bytes
	cores  int     // CPU limit, rounded up
	found  []trial.RuntimeAdvice
}

// add puts the memory limit for %s in why.
func (a *adviser) add(setting, now, suggest, why string) {
	why = strings.Replace(why, "%s", trial.Memory.Text(int64(a.c.MemoryLimit)), 1)
	a.found = append(a.found, trial.RuntimeAdvice{Container: a.c.Container, Setting: setting, Now: now, Suggest: suggest, Why: why})
}

// goMemory checks GOMEMLIMIT, which covers all memory of the Go runtime. Go's guide to the garbage collector leaves 5–10% of the
// limit for the rest.
func (a *adviser) goMemory() {
	now, suggest := a.Env["GOMEMLIMIT"], a.share(0.9)+"MiB"
	bytes, ok := goSize(now)
	switch {
	case ok && bytes > 0.95*a.memory:
		a.add("GOMEMLIMIT", now, suggest, "the heap may grow past the memory limit of %s before the garbage collector runs")
	case ok && bytes < 0.5*a.memory && a.Env["GOGC"] != "off": // with GOGC=off, garbage would fill a higher value
		a.add("GOMEMLIMIT", now, suggest, "the collector works hard to stay below it, while the memory limit is %s; "+
			"right only if the rest is used outside of Go's heap")
	case !ok && a.Env["GOGC"] == "off":
		a.add("GOMEMLIMIT", now, suggest, "with GOGC=off no garbage is collected until memory reaches the limit of %s")
	}
}

func (a *adviser) share(ratio float64) string {
	return strconv.FormatInt(int64(a.memory*ratio)>>20, 10)
}

// threads checks a number of threads. least is what the runtime uses even with a small limit.
func (a *adviser) threads(setting, now string, least int, note string) {
	n, err := strconv.Atoi(now)
	limit, enough := trial.CPU.Text(int64(a.c.CPULimit)), max(least, a.cores)
	switch {
	case err != nil || n < 1:
	case n > enough:
		a.add(setting, now, strconv.Itoa(enough), fmt.Sprintf("%d threads share %s: "+
			"together they use it up early in each period, and then wait; %s", n, limit, note))
	case float64(n) <= a.c.CPULimit.Cores()-1:
		a.add(setting, now, strconv.Itoa(a.cores),
			fmt.Sprintf("%s can't use all of the CPU limit of %s; %s", units.Count(n, "thread"), limit, note))
	}
}

// javaMemory checks the heap. Metaspace, threads and code cache need about a quarter beside it. MinRAMPercentage, despite its name,
// is the share of a small memory, where MaxRAMPercentage has no effect.
func (a *adviser) javaMemory() {
	options := a.javaOptions()
	// Small is a share below the default heap of 96 MiB × 1.3: at 50%, memory below 250 MiB (set_heap_size in HotSpot's
	// arguments.cpp).
	small := func(percentage float64) bool { return a.memory*percentage/100 < 1.3*96*float64(scenarios.MiB) }
	first := last(options, "-Xms", "-XX:InitialHeapSize=")
	if heap, ok := sizeIn(first); ok && heap > MaxHeapShare*a.memory {
		a.add("-Xms", first, "", "the heap is never smaller than this, which leaves too little of the memory limit of %s")
	}
	if size := last(options, "-Xmx", "-XX:MaxHeapSize="); size != "" {
		suggest := "-XX:MaxRAMPercentage=75.0"
		if small(50) {
			suggest = "" // the JVM then takes half
		}
		if heap, ok := sizeIn(size); ok && heap > MaxHeapShare*a.memory {
			a.add("-Xmx", size, suggest, "the JVM needs memory besides the heap, and together they may exceed the memory limit of %s; "+
				"a share of the limit would follow it")
		}
		return
	}
	name, suggest := "-XX:MaxRAMPercentage", "75.0" // Java 8 refuses one without a point
	least, err := strconv.ParseFloat(last(options, "-XX:MinRAMPercentage="), 64)
	if err != nil {
		least = 50
	}
	if small(least) {
		name, suggest = "-XX:MinRAMPercentage", "50.0"
	}
	now := last(options, name+"=")
	if share, err := strconv.ParseFloat(now, 64); err == nil && share > 85 {
		a.add(name, now, suggest, "the JVM needs memory besides the heap, and the memory limit of %s leaves almost none")
	}
}

// nodeMemory checks V8's old space, in MiB.
func (a *adviser) nodeMemory() {
	now := last(a.nodeOptions(), "--max-old-space-size=")
	if n, err := strconv.ParseFloat(now, 64); err == nil && n*float64(scenarios.MiB) > 0.9*a.memory {
		a.add("--max-old-space-size", now, a.share(0.75), "the heap may outgrow the memory limit of %s before it is collected")
	}
}

// workers checks servers that fork as many processes as they are told.
func (a *adviser) workers() {
	name, now, serves := "WEB_CONCURRENCY", a.Env["WEB_CONCURRENCY"], false
	words := a.words()
	for i, word := range words {
		switch word[strings.LastIndex(word, "/")+1:] {
		case "gunicorn", "uvicorn", "hypercorn", "puma":
			serves = true
		}
		value, joined := strings.CutPrefix(word, "--workers=")
		switch {
		case serves && joined:
			name, now = "--workers", value
		case serves && (word == "--workers" || word == "-w") && i+1 < len(words):
			name, now = word, words[i+1]
		}
	}
	enough := 2*a.cores + 1
	if n, err := strconv.Atoi(now); err == nil && n > enough {
		a.add(name, now, strconv.Itoa(enough), fmt.Sprintf("%d workers share %s, and each takes memory of its own; "+
			"2 for each core and 1 more is what gunicorn recommends", n, trial.CPU.Text(int64(a.c.CPULimit))))
	}
}

// last returns what follows the last matching prefix.
func last(options []string, prefixes ...string) string {
	found := ""
	for _, word := range options {
		for _, prefix := range prefixes {
			if value, ok := strings.CutPrefix(word, prefix); ok {
				found = value
			}
		}
	}
	return found
}

// sizeIn reads 512m, 2G, 1048576: powers of 1024.
func sizeIn(s string) (bytes float64, ok bool) {
	digits := strings.TrimRight(s, "kKmMgGtT")
	n, err := strconv.ParseUint(digits, 10, 63)
	power := 0
	if unit := s[len(digits):]; len(unit) == 1 {
		power = 1 + strings.Index("kmgt", strings.ToLower(unit))
	} else if unit != "" {
		return 0, false
	}
	bytes = float64(n) * math.Pow(1024, float64(power))
	return bytes, err == nil && bytes < 1<<63
}
