package runtimes

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// Program is what can be seen of a container from outside. What its image or a start script sets can't be.
type Program struct {
	Image   string
	Command []string
	// Executable is the name of the file that a running process was started from.
	Executable string
	// Env are its own variables. Inherited ones count as options, but do not tell which runtime it has.
	Env, Inherited map[string]string
	// Files is the text of the files with its settings. Tmpfs is the sum of the sizes of its volumes in memory.
	Files string
	Tmpfs int64
}

// Unread stands for the value of a variable that comes from elsewhere.
const Unread = "$(unread)"

// Heap of the program; known is false if its runtime or its ceiling is not.
func (p Program) Heap(container string) (h trial.Heap, known bool) {
	h, known = p.goHeap()
	if heap := p.runtime(); heap != nil {
		h, known = heap(p)
	}
	if !known {
		return trial.Heap{}, false
	}
	h.Container = container
	return h, true
}

// signs tell a runtime.
type signs struct {
	programs   []string
	image      *regexp.Regexp
	isVariable func(name string) bool
	heap       func(Program) (trial.Heap, bool)
}

var knownRuntimes = []signs{
	{[]string{"java", "catalina.sh"}, regexp.MustCompile(`(^|[^a-z])(java|jvm|(open)?jdk|jre|temurin|(amazon)?corretto|tomcat|jetty|wildfly)([^a-z/][^/]*)?$`),
		scenarios.HasJavaOptions, Program.javaHeap},
	// The tag keeps out others of that name, such as calico/node:v3.
	{[]string{"node", "nodejs", "npm", "npx", "yarn", "pnpm"}, regexp.MustCompile(`(^|/)(node($|@|:(\d|lts|current|latest|alpine|slim))|nodejs[^/]*$)`),
		regexp.MustCompile(`^NODE_(OPTIONS|ENV)$`).MatchString, Program.nodeHeap},
	{[]string{"dotnet"}, regexp.MustCompile(`(^|/)dotnet/`),
		regexp.MustCompile(`^(DOTNET|ASPNETCORE|COMPlus)_`).MatchString, Program.dotnetHeap},
}

// runtime trusts the command line most, and variables least; nil: none is recognised.
func (p Program) runtime() func(Program) (trial.Heap, bool) {
	for _, matches := range []func(signs) bool{
		func(s signs) bool { return slices.ContainsFunc(s.programs, p.runs) },
		func(s signs) bool { return s.image.MatchString(p.Image) },
		func(s signs) bool {
			return slices.ContainsFunc(slices.Collect(maps.Keys(p.Env)), s.isVariable)
		},
	} {
		if at := slices.IndexFunc(knownRuntimes, matches); at >= 0 {
			return knownRuntimes[at].heap
		}
	}
	return nil
}

// runs is true if the command line starts that program, also through a shell or an init process.
func (p Program) runs(program string) bool {
	words := p.words()
	for i, word := range words {
		if path.Base(word) == program && (i == 0 || slices.Contains([]string{"exec", "-c", "--", "&&", ";", "env", "tini", "dumb-init"}, path.Base(words[i-1]))) {
			return true
		}
	}
	return false
}

func (p Program) words() []string { return strings.Fields(strings.Join(p.Command, " ")) }

func (p Program) variable(name string) string {
	if value, own := p.Env[name]; own {
		return value
	}
	return p.Inherited[name]
}

func fixed(source string, bytes float64) (trial.Heap, bool) {
	return trial.Heap{Source: source, Least: scenarios.Bytes(bytes), Most: scenarios.Bytes(bytes)}, bytes > 0
}

// percent reads 75.0 as 0.75.
func percent(text string) (share float64, ok bool) {
	n, err := strconv.ParseFloat(text, 64)
	return n / 100, err == nil && n > 0 && n <= 100
}

// goHeap is not known while GOGC is on, as the heap then follows the live data.
func (p Program) goHeap() (trial.Heap, bool) {
	bytes, ok := goSize(p.variable("GOMEMLIMIT"))
	h, known := fixed("GOMEMLIMIT="+p.variable("GOMEMLIMIT")+" with GOGC=off", bytes)
	return h, ok && known && p.variable("GOGC") == "off"
}

const nodeDefault = "the default of Node.js"

// nodeOptions returns the options of Node.js, the one that wins last. V8 takes an underscore for a hyphen.
func (p Program) nodeOptions() []string {
	return strings.Fields(strings.ReplaceAll(p.variable("NODE_OPTIONS")+" "+strings.Join(p.Command, " "), "_", "-"))
}

// nodeHeap returns the heap of a Node.js program. The default is the most that Node.js 24 takes, as heap_size_limit
// shows it: half the limit, and a young generation that doubles in steps. Versions 20, 22 and 26 have a smaller young
// generation. All rest near 2Gi between limits of 4Gi and 15Gi, which a newer V8 does not.
func (p Program) nodeHeap() (heap trial.Heap, known bool) {
	options := p.nodeOptions()
	if text := last(options, "--max-old-space-size-percentage="); text != "" {
		heap.Source = "--max-old-space-size-percentage=" + text + " of Node.js"
		heap.Share, known = percent(text)
	} else if text := last(options, "--max-old-space-size="); text != "" {
		mib, _ := strconv.ParseUint(text, 10, 31) // 0 is not known
		heap, known = fixed("--max-old-space-size="+text+" of Node.js", float64(mib)*float64(scenarios.MiB))
	} else {
		heap = trial.Heap{Source: nodeDefault, Share: 0.59375, Least: 262 * scenarios.MiB, Most: 4288 * scenarios.MiB}
		known = !slices.Contains(options, Unread)
	}
	// The young generation has two halves, and a space of that size for large objects.
	const semiSpaces = 3
	semiSpace, _ := strconv.ParseUint(last(options, "--max-semi-space-size="), 10, 31) // 0 is not set
	heap.Young = semiSpaces * scenarios.Bytes(semiSpace) * scenarios.MiB
	heap.OldOnly = heap.Source != nodeDefault
	heap.NodeJS = true
	return heap, known
}

// dotnetHeap reads the variables, whose numbers are hexadecimal.
func (p Program) dotnetHeap() (trial.Heap, bool) {
	setting := func(name string) (text string, n uint64) {
		text = cmp.Or(p.variable("DOTNET_"+name), p.variable("COMPlus_"+name))
		if n, err := strconv.ParseUint(strings.TrimPrefix(strings.ToLower(text), "0x"), 16, 62); err == nil {
			return text, n
		}
		return text, 0
	}
	if text, bytes := setting("GCHeapHardLimit"); text != "" {
		return fixed("GCHeapHardLimit="+text+" of .NET", float64(bytes))
	}
	if text, n := setting("GCHeapHardLimitPercent"); text != "" {
		return trial.Heap{Source: "GCHeapHardLimitPercent=" + text + " of .NET", Share: float64(n) / 100}, n > 0 && n < 100
	}
	return trial.Heap{Source: "the default of .NET", Share: 0.75, Least: 20 * scenarios.MiB}, true
}
