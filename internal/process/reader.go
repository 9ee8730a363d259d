// Package process reads the runtime of a container from its running processes, through Linux's /proc. Command lines and variables may hold
// secrets, and never leave it.
package process

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// lookEvery is less than a second, so that a caller with that pace is never too early.
	lookEvery = 500 * time.Millisecond
	// mostProcesses are asked. The workers of a server all run the same.
	mostProcesses = 32
	// slowestStart is for how many looks a JVM that starts is read each time.
	slowestStart = 120
	// mostBytes of a file are read.
	mostBytes = 2 << 20
)

// Reader is for one container and one goroutine. The zero value is ready.
type Reader struct {
	// known is by ID and executable, as a start script may become the runtime.
	known  map[[2]string]*process
	looked time.Time
	found  *observer.Runtime
	// mapsRead is when the resident part of a heap was last read.
	mapsRead time.Time
	// nodes is nil until a process of Node.js is to be collected.
	nodes *nodeGroup
	// stocktaking is nil until a process has been read.
	stocktaking *stocktaking
}

type process struct {
	// dir is its folder in /proc.
	dir   string
	looks int
	// runtime is nil until the process is read. recognised: it has one with a heap. settled: reading again would tell no more.
	runtime             *observer.Runtime
	recognised, settled bool
	// collector is nil unless it is a JVM or Node.js that was started for it.
	collector *collector
	// inspector is nil unless it is such a Node.js. All of those share one collector.
	inspector *inspector
	// residentHeap is nil unless smaps shows the heap.
	residentHeap func([]mapping) int64
	// language is "" if it is not known. isLeakTest is true if the process was started for a leak test.
	language   string
	isLeakTest bool
	// heapPlaces gets the places in the heap of a JVM or of Node.js. It is shared by the processes of a container.
	heapPlaces *heapPlaces
}

// IDs are those of the processes in a cgroup.
func IDs(c observer.Cgroup) []string {
	return strings.Fields(content(filepath.Join(c.Unified+c.Memory, "cgroup.procs"))) // one of the two is empty
}

// Read is about the largest process with a heap, of those with these IDs; nil if that is not known. limit is the container's.
func (r *Reader) Read(pids []string, limit *scenarios.Bytes) *observer.Runtime {
	if limit == nil || len(pids) == 0 || time.Since(r.looked) < lookEvery {
		return r.found
	}
	before, most := r.known, int64(-1)
	r.known, r.looked, r.found = map[[2]string]*process{}, time.Now(), nil
	if r.stocktaking == nil {
		r.stocktaking = &stocktaking{}
	}
	var all []process
	var chosen *process
	var inspectors []*inspector
	var cache, saving *trial.LiveUse // of any process
	for _, pid := range pids[:min(len(pids), mostProcesses)] {
		dir := filepath.Join("/proc", pid)
		executable, _ := os.Readlink(dir + "/exe") // then nothing else can be read either
		p := before[[2]string{pid, executable}]
		if p == nil {
			p = &process{dir: dir, heapPlaces: &r.stocktaking.heap}
		}
		r.known[[2]string{pid, executable}] = p
		// The first look leaves out a passing probe. A runtime may be loaded late, so there are more, ever rarer.
		if p.looks++; !p.settled && p.looks > 1 && (p.recognised && p.looks < slowestStart || p.looks&(p.looks-1) == 0) {
			p.read(executable, *limit)
		}
		if p.inspector != nil {
			if r.nodes == nil {
				r.nodes = newNodeGroup(p.collectsEvery(), p.heapPlaces)
			}
			p.collector = r.nodes.collector
			inspectors = append(inspectors, p.inspector)
		}
		all = append(all, *p)
		if size := p.size(); size > most {
			chosen, most = p, size
		}
		if p.runtime != nil && p.runtime.Cache != nil && (cache == nil || p.runtime.Cache.Amount > cache.Amount) {
			cache, saving = p.runtime.Cache, p.runtime.Saving
		}
	}
	if r.nodes != nil {
		r.nodes.members.Store(&inspectors)
	}
	if chosen != nil && chosen.runtime != nil {
		r.found = new(*chosen.runtime)
		r.found.Cache, r.found.Saving = cache, saving
		if chosen.collector != nil {
			r.found.LiveData, r.found.UnreadHeap, r.found.Collections = chosen.collector.liveData()
		}
		if chosen.residentHeap != nil && !chosen.isLeakTest && time.Since(r.mapsRead) >= inventoryEvery {
			r.mapsRead = r.looked
			r.found.InHeap = scenarios.Bytes(chosen.residentHeap(mappingsOf(chosen.dir)))
		}
		r.found.Inventory = r.stocktaking.take(all, pids)
	}
	return r.found
}

// residentBytes returns the memory of the process in this folder of /proc, or -1 if the process has ended.
func residentBytes(dir string) int64 {
	status, err := proc.Read(dir, procfs.Proc.NewStatus)
	if err != nil || status.VmRSS == 0 { // a zombie still has a status
		return -1
	}
	return int64(status.VmRSS)
}

// size ranks a process: by its memory if it has a heap, else 0, and -1 if it is not read.
func (p *process) size() int64 {
	if p.recognised {
		return residentBytes(p.dir)
	} else if p.runtime != nil {
		return 0
	}
	return -1
}

var (
	countersFile   = regexp.MustCompile(`(?m) (/\S*/hsperfdata_[^/\s]+/\d+)$`)
	nodeExecutable = regexp.MustCompile(`^node(js)?-?\d*$`)
)

func (p *process) read(executable string, limit scenarios.Bytes) {
	maps := content(p.dir + "/maps")
	if maps == "" {
		return
	}
	command := strings.Split(content(p.dir+"/cmdline"), "\x00")
	seen := runtimes.Process{Limit: limit, Program: runtimes.Program{Command: command, Env: variablesOf(p.dir)}}
	seen.Executable = filepath.Base(executable)
	leakTest := seen.Env[runtimes.LeakTestVariable]
	p.isLeakTest = leakTest != ""
	if p.language == "" && isGo(p.dir) {
		p.language = trial.Go
		if leakTest == runtimes.DumpsGoroutines {
			time.AfterFunc(trial.DumpAfter, func() { _ = signal(p.dir, syscall.SIGQUIT) }) // it may have ended
		}
	}
	starting := false
	var unread trial.UnreadHeap // holds unless the process gets a collector
	switch name := filepath.Base(executable); {
	case strings.Contains(maps, "/libj9vm"):
		seen.Kind = runtimes.OpenJ9
		unread = trial.UnsupportedJVM
	case fileOfJVM.MatchString(maps):
		seen.Kind = runtimes.HotSpot
		p.language = trial.Java
		unread = trial.OptionsDropped
		starting = p.readJVM(&seen, maps)
	case fileOfDotNet.MatchString(maps):
		seen.Kind, seen.Config = runtimes.DotNet, p.runtimeConfig(executable, seen.Command)
		p.language = trial.DotNet
		p.residentHeap = residentHeapOfDotNet
	case nodeExecutable.MatchString(name) && !launcher.MatchString(content(p.dir+"/cmdline")):
		command, known := nodeCommand(p.dir)
		seen.Kind = runtimes.Node
		p.language = trial.NodeJS
		unread = trial.OptionsDropped
		seen.Command = command
		seen.HidesCommand = !known
		p.residentHeap = residentHeapAtOwnAddresses
		if seen.Collected() {
			p.inspector = &inspector{dir: p.dir, samples: p.isLeakTest}
		}
	case seen.Env["GOGC"] == "off":
		seen.Kind = runtimes.Go
		p.residentHeap = residentHeapAtOwnAddresses
	case strings.HasPrefix(name, "python"), strings.Contains(maps, "/libpython"):
		p.language = "Python"
	case strings.HasPrefix(name, "ruby"), strings.Contains(maps, "/libruby"):
		p.language = trial.Ruby
	}
	p.recognised = seen.Kind != runtimes.Other
	p.runtime, p.settled = nil, p.recognised && !starting
	if !starting {
		p.runtime = &observer.Runtime{Heap: seen.Heap(), Cache: seen.Cache(), Saving: seen.Saving(),
			LastOptions: seen.LastOptions(), UnreadHeap: unread}
	}
}

// readJVM adds the counters of a HotSpot JVM to seen, and gives the process a collector if it was started for one. It
// returns true if the JVM is still starting. A JVM whose user has no name shares no counters.
func (p *process) readJVM(seen *runtimes.Process, maps string) (starting bool) {
	var path string
	if found := countersFile.FindStringSubmatch(maps); found != nil { // an unmapped file is of an earlier JVM
		path = p.dir + "/root" + found[1]
	}
	if c := parseCounters(content(path)); c.complete() {
		seen.Arguments = c.texts["java.rt.vmArgs"]
		seen.Capacity = c.capacity()
		seen.Serial = c.texts["sun.gc.policy.name"] == "Copy:MSC"
	} else if c.numbers != nil || !strings.Contains(maps, "/libjava.so") {
		return true
	} else {
		seen.Serial, starting = collectorByThreads(p.dir)
	}
	if seen.Collected() && !starting {
		socket := p.dir + "/root/tmp/.java_pid" + ownID(p.dir)
		p.collector = newCollector(p.collectsEvery(), liveDataOfJVM(socket, path, p.heapPlaces))
	}
	return starting
}

// collectorThread matches the names of the threads that each collector of HotSpot but the serial one starts with.
var collectorThread = regexp.MustCompile(`^(GC Thread|G1 |ParGC|CMS |[XZ](Worker|Director|Driver)|Shenandoah)`)

// collectorByThreads reports whether the JVM in this folder of /proc has the serial collector, or has not yet started
// enough threads to tell. The "VM Thread" starts after those of the collector.
// Java 8 names no thread, so it never counts as serial.
func collectorByThreads(dir string) (isSerial, starting bool) {
	const ofLauncher = 2
	files, _ := filepath.Glob(dir + "/task/*/comm") // the pattern is valid
	names := lists.Map(files, content)
	isSerial = slices.Contains(names, "VM Thread\n") && !slices.ContainsFunc(names, collectorThread.MatchString)
	return isSerial, len(names) <= ofLauncher
}

// ownID returns the ID that the process in this folder of /proc has in its own namespace.
func ownID(dir string) string {
	status, err := proc.Read(dir, procfs.Proc.NewStatus)
	if err != nil || len(status.NSpids) == 0 {
		return filepath.Base(dir)
	}
	return strconv.FormatUint(status.NSpids[len(status.NSpids)-1], 10)
}

// runtimeConfig lies beside the assembly, which has the name of its apphost or is an argument of dotnet.
func (p *process) runtimeConfig(assembly string, command []string) string {
	for _, word := range command {
		if name, is := strings.CutSuffix(word, ".dll"); is && filepath.Base(assembly) == "dotnet" {
			assembly = name
		}
	}
	if filepath.IsAbs(assembly) {
		return content(p.dir + "/root" + assembly + ".runtimeconfig.json")
	}
	return content(p.dir + "/cwd/" + assembly + ".runtimeconfig.json")
}

// content is empty if the file can't be read: its process may have ended.
func content(path string) string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe would block
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	data, _ := io.ReadAll(io.LimitReader(f, mostBytes))
	return string(data)
}
