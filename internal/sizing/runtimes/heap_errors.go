package runtimes

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/trial"
)

// heapErrors are what runtimes log when they run out of memory below the container's limit.
var heapErrors = []string{
	"java.lang.OutOfMemoryError",
	"OutOfDirectMemoryError", // Netty's kind of it
	"JavaScript heap out of memory",
	"ERR_WORKER_OUT_OF_MEMORY",
	"System.OutOfMemoryException",
}

// dotNetFatal is the whole line with which .NET ends if nothing catches the exception.
const dotNetFatal = "Out of memory."

// afterThrown follows the name of an error that was thrown: its message, a quote, its place, or the end of the line.
var afterThrown = regexp.MustCompile(`^(\s*$|[:"'\\\])]|\s+(thrown|at) )`)

// HeapErrorIn returns the name of the error that a line of a log reports; "" if it reports none. The name alone is no
// report: an option of a JVM, a list of loaded classes or the URL of a request may have it too.
func HeapErrorIn(line string) string {
	if strings.TrimSpace(line) == dotNetFatal {
		return "System.OutOfMemoryException"
	}
	for _, name := range heapErrors {
		before, after, found := strings.Cut(line, name)
		if !found || !afterThrown.MatchString(after) {
			continue
		}
		word := before[strings.LastIndexAny(before, " \t\"")+1:]
		if !strings.HasPrefix(word, "-XX:") && !strings.HasPrefix(word, "/") && !strings.HasPrefix(word, "http") {
			return name
		}
	}
	return ""
}

// HeapError is one kind of error in the logs of one container. It holds no text of a log.
type HeapError struct {
	Container, Name string
	// Lines is how many lines have it, in all Pods.
	Lines int
}

// HeapLog is what the logs of some Pods say of their heaps.
type HeapLog struct {
	Errors []HeapError
	// Pods is how many were read, and Skipped how many more there are.
	Pods, Skipped int
	// Unread says why a log could not be read to its end; "": all were.
	Unread string
	// Read is how many lines the logs had. Since is the time of the first line in the one that begins last.
	Read  int
	Since time.Time
}

// Add takes the lines of one log, by the name of their error.
func (l *HeapLog) Add(container string, lines map[string]int) {
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		at := slices.IndexFunc(l.Errors, func(e HeapError) bool { return e.Container == container && e.Name == name })
		if at < 0 {
			at = len(l.Errors)
			l.Errors = append(l.Errors, HeapError{Container: container, Name: name})
		}
		l.Errors[at].Lines += lines[name]
	}
}

// Lines is how many have an error. known is false if none has, but that proves nothing.
func (l HeapLog) Lines() (n int, known bool) {
	for _, e := range l.Errors {
		n += e.Lines
	}
	return n, n > 0 || l.Pods > 0 && l.Unread == ""
}

// HeapChange has the logs of the Pods before and after a change of their requests and limits.
type HeapChange struct {
	Before, After       trial.Settings
	LogBefore, LogAfter HeapLog
	// Following are the containers whose heap is known to follow their memory limit.
	Following []string
}

// Containers are those whose values have changed.
func (c HeapChange) Containers() (names []string) {
	for _, after := range c.After {
		if before, _ := c.Before.Of(after.Container); before.Resources != after.Resources {
			names = append(names, after.Container)
		}
	}
	return names
}

// Lowered is true if a container with an error has a lower memory limit than before.
func (c HeapChange) Lowered() bool {
	return slices.ContainsFunc(c.LogAfter.Errors, func(e HeapError) bool { return c.hasLowerLimit(e.Container) })
}

// Shrunk is true if the change has made a heap smaller.
func (c HeapChange) Shrunk() bool { return slices.ContainsFunc(c.Following, c.hasLowerLimit) }

func (c HeapChange) hasLowerLimit(container string) bool {
	memory := trial.Limit{Container: container, Resource: trial.Memory}
	was, is := c.Before.Limit(memory), c.After.Limit(memory)
	return is > 0 && (was == 0 || is < was)
}

// Blamed is true if undoing the change may help. It can't if the old Pods had the same errors, and no more memory.
func (c HeapChange) Blamed() bool {
	_, known := c.LogBefore.Lines()
	isNew := func(e HeapError) bool { return known && c.linesBefore(e) == 0 }
	return c.Lowered() || slices.ContainsFunc(c.LogAfter.Errors, isNew)
}

func (c HeapChange) linesBefore(e HeapError) int {
	for _, old := range c.LogBefore.Errors {
		if old.Container == e.Container && old.Name == e.Name {
			return old.Lines
		}
	}
	return 0
}

// Text names the errors of the new Pods, and says whether the old ones had them; "" if there are none.
func (c HeapChange) Text() string {
	var all []string
	for _, e := range c.LogAfter.Errors {
		before := "the old Pods did not log it"
		switch lines := c.linesBefore(e); {
		case lines > 0:
			before = "the old Pods logged it too, " + times(lines)
		case c.LogBefore.Pods == 0 || c.LogBefore.Unread != "":
			before = "whether the old Pods logged it is not known"
		}
		all = append(all, fmt.Sprintf("container %s of the new Pods logged %s %s (%s)",
			e.Container, e.Name, times(e.Lines), before))
	}
	return strings.Join(all, "; ")
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}
