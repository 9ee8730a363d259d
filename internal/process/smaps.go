package process

import (
	"bufio"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file finds heaps in /proc/PID/smaps. No mapping is marked as a heap, but each runtime has its own layout.

// mapping is one entry of smaps.
type mapping struct {
	start, end uint64
	rights     string
	// isAnonymous is false for a file. name is such as "[stack]", and may be empty.
	isAnonymous bool
	name        string
	// resident is in bytes.
	resident int64
	// flags is the text of VmFlags.
	flags string
}

func (m mapping) size() int64 { return int64(m.end - m.start) }

func (m mapping) isData() bool { return m.isAnonymous && m.rights == "rw-p" }

// mostMappings are read. The largest default heap of Node.js has about 17,000.
const mostMappings = 40_000

// mappingsOf returns the mappings of the process in this folder of /proc, or none if the process has ended.
func mappingsOf(dir string) []mapping {
	smaps, err := os.Open(dir + "/smaps")
	if err != nil {
		return nil
	}
	defer func() { _ = smaps.Close() }()
	return mappingsIn(smaps)
}

// mappingsIn returns the entries of smaps in the order of their addresses. A regular expression would take a sidecar
// seconds for the thousands of entries that .NET has.
func mappingsIn(smaps io.Reader) (all []mapping) {
	m := &mapping{}
	for lines := bufio.NewScanner(smaps); len(all) < mostMappings && lines.Scan(); {
		key, value, _ := strings.Cut(lines.Text(), " ")
		from, to, isHead := strings.Cut(key, "-")
		switch {
		case key == "Rss:":
			kB, _ := strconv.ParseUint(strings.Trim(value, " kB"), 10, 40) // too large is the largest
			m.resident = int64(kB) << 10
		case key == "VmFlags:":
			m.flags = value
		case isHead:
			m = &mapping{}
			m.start, _ = strconv.ParseUint(from, 16, 56)
			m.end, _ = strconv.ParseUint(to, 16, 56)
			if fields := strings.Fields(value + " -"); len(fields) > 4 && m.start < m.end {
				m.rights, m.isAnonymous, m.name = fields[0], fields[3] == "0", fields[4]
				all = append(all, *m)
				m = &all[len(all)-1]
			}
		}
	}
	return all
}

// ResidentHeapIn takes the joined smaps of the processes of a container that runs .NET, Go or Node.js. It returns the
// bytes that the largest heap takes, and the bytes of all anonymous memory. Beside a JVM, the heap is not known.
func ResidentHeapIn(smaps string) (inHeap, anonymous int64) {
	for all := mappingsIn(strings.NewReader(smaps)); len(all) > 0; {
		end := 1
		for end < len(all) && all[end].start > all[end-1].start { // the next process begins at a lower address
			end++
		}
		own := all[:end]
		all = all[end:]
		_, resident := addressRange(own).data()
		anonymous += resident
		if slices.ContainsFunc(own, func(m mapping) bool { return fileOfDotNet.MatchString(m.name) }) {
			inHeap = max(inHeap, residentHeapOfDotNet(own))
		} else {
			inHeap = max(inHeap, residentHeapAtOwnAddresses(own))
		}
	}
	if fileOfJVM.MatchString(smaps) { // any heap that was found is only that of a launcher
		return 0, anonymous
	}
	return inHeap, anonymous
}

var (
	// A program of .NET that is a single file has no libcoreclr.
	fileOfDotNet = regexp.MustCompile(`/libcoreclr\.so|/memfd:doublemapper`)
	fileOfJVM    = regexp.MustCompile(`/libjvm\.so`)
)

// addressRange is a run of mappings without a gap.
type addressRange []mapping

// rangesOf returns the runs among the mappings.
func rangesOf(mappings []mapping) (all []addressRange) {
	for i, m := range mappings {
		if i == 0 || mappings[i-1].end != m.start {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], m)
	}
	return all
}

func (r addressRange) size() int64 { return int64(r[len(r)-1].end - r[0].start) }

// data returns the bytes of anonymous memory that may be written to, and the part of those bytes that is resident.
func (r addressRange) data() (writable, resident int64) {
	for _, m := range r {
		if m.isData() {
			writable += m.size()
			resident += min(m.resident, m.size())
		}
	}
	return writable, resident
}

// untouchedHeap returns how much of the committed heap a JVM has never used. The heap is one range of its full
// capacity, at a lower address than the libraries and stacks unless it exceeds 32Gi.
func untouchedHeap(smaps string, capacity, committed int64) int64 {
	for _, r := range rangesOf(mappingsIn(strings.NewReader(smaps))) {
		// The JVM may have resized its heap between the two files, and maps a few MB of it from a file.
		if writable, resident := r.data(); r.size() >= capacity && writable >= committed/2 {
			return writable - resident
		}
	}
	return 0
}

// residentHeapOfDotNet returns the bytes that the heap of .NET takes. Its collector reserves one large range, and keeps
// the unused parts of that range out of core dumps. The range for compiled code is as large, but holds no such data.
func residentHeapOfDotNet(mappings []mapping) (most int64) {
	isReserve := func(m mapping) bool { return m.rights == "---p" && strings.Contains(m.flags, "dd") }
	isForeign := func(m mapping) bool { return !m.isAnonymous || strings.Contains(m.flags, "nr") } // as malloc's arenas
	for _, r := range rangesOf(slices.DeleteFunc(mappings, isForeign)) {
		// A neighbour may touch the range, so only what lies between two of its unused parts counts.
		first := slices.IndexFunc(r, isReserve)
		for last := len(r) - 1; first >= 0; last-- {
			if isReserve(r[last]) {
				_, resident := r[first : last+1].data()
				most = max(most, resident)
				break
			}
		}
	}
	return most
}

// residentHeapAtOwnAddresses returns the bytes that the heap of Go or Node.js takes. Both choose its addresses
// themselves: above the executable, and far below the stack, near which malloc gets its memory. WebAssembly has such
// addresses too, but reserves gigabytes behind its memory.
func residentHeapAtOwnAddresses(mappings []mapping) (sum int64) {
	const fourGi = 4 << 30
	stack := slices.IndexFunc(mappings, func(m mapping) bool { return m.name == "[stack]" })
	if stack < 0 {
		return 0
	}
	for _, r := range rangesOf(mappings) {
		isOwn := r[0].start >= fourGi && r[0].start < mappings[stack].start/2
		if writable, resident := r.data(); isOwn && r.size()-writable < fourGi {
			sum += resident
		}
	}
	return sum
}
