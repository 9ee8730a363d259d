package process

import (
	"regexp"
	"strconv"
)

// mapping has these groups: its first address, the one after its last, its rights, its inode, and its resident kB.
var mapping = regexp.MustCompile(`(?m)^([0-9a-f]+)-([0-9a-f]+) (\S+) \S+ \S+ (\d+).*\n(?:\w+: .*\n)*?Rss: +(\d+) kB$`)

// addressRange is a run of mappings without a gap. Amounts are bytes.
type addressRange struct {
	start, end uint64
	// writable is its anonymous memory that may be written to, and untouched the part of that which never was.
	writable, untouched int64
}

// untouchedHeap is how much of the committed heap the JVM has never used. Nothing in smaps marks the heap. But it is
// one range of its full capacity, at a lower address than the libraries and stacks unless it exceeds 32Gi.
func untouchedHeap(smaps string, capacity, committed int64) int64 {
	for _, r := range rangesIn(smaps) {
		// The JVM may have resized its heap between the two files, and maps a few MB of it from a file.
		if r.end-r.start >= uint64(capacity) && r.writable >= committed/2 {
			return r.untouched
		}
	}
	return 0
}

func rangesIn(smaps string) (all []addressRange) {
	for _, found := range mapping.FindAllStringSubmatch(smaps, -1) {
		start, _ := strconv.ParseUint(found[1], 16, 56) // too large is the largest
		end, _ := strconv.ParseUint(found[2], 16, 56)
		residentKB, _ := strconv.ParseInt(found[5], 10, 40)
		if end <= start {
			continue
		}
		if len(all) == 0 || all[len(all)-1].end != start {
			all = append(all, addressRange{start: start})
		}
		r := &all[len(all)-1]
		r.end = end
		if anonymous := found[4] == "0"; anonymous && found[3] == "rw-p" {
			size := int64(end - start)
			r.writable += size
			r.untouched += max(size-residentKB<<10, 0)
		}
	}
	return all
}
