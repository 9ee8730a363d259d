package deployed

import "testing"

func TestTheKernelsPeakIsRead(t *testing.T) {
	const v2, v1 = "low 0\nhigh 0\nmax 12\noom 0\noom_kill 0\noom_group_kill 0\n", "oom_kill_disable 0\nunder_oom 0\n"
	for name, c := range map[string]struct {
		text        string
		limit, peak int64 // a peak of 0 is an error
		killed      bool
	}{
		"v2":                      {"536870912\n" + v2 + "165675008\n", 512 << 20, 165675008, false},
		"v2 without a limit":      {"max\n" + v2 + "4096\n", 0, 4096, false},
		"v1, a child was killed":  {"536870912\n" + v1 + "oom_kill 10\n536870912\n", 512 << 20, 512 << 20, true},
		"v1 before Linux 4.13":    {"536870912\n" + v1 + "8192\n", 512 << 20, 8192, false},
		"a limit in whole pages":  {"499998720\n" + v2 + "8192\n", 500_000_000, 8192, false},
		"v2 before Linux 5.19":    {"536870912\n" + v2, 512 << 20, 0, false},
		"the cgroup of the node":  {"9223372036854771712\n" + v1 + "oom_kill 3\n8192\n", 512 << 20, 0, false},
		"a sandbox without files": {"", 512 << 20, 0, false},
	} {
		m, err := parseMemory(c.text, c.limit)
		if m.peak != c.peak || m.killed != c.killed || (err != nil) != (c.peak == 0) {
			t.Errorf("%s: %+v, %v", name, m, err)
		}
	}
}

// A database has 20Mi of its own and 128Mi of shared buffers, and its files fill the rest of the limit.
func TestPageCacheIsNotHeld(t *testing.T) {
	const v2 = "1073741824\noom_kill 0\nanon 20971520\nfile 1040187392\nshmem 134217728\nfile_mapped 146800640\n" +
		"active_file 880803840\npagetables 2097152\nslab_reclaimable 8388608\n"
	const v1 = "1073741824\noom_kill 0\ncache 1040187392\nrss 20971520\nshmem 134217728\n" +
		"hierarchical_memsw_limit 9223372036854771712\n" +
		"total_rss 20971520\ntotal_shmem 134217728\ntotal_mapped_file 4096\ntotal_active_file 880803840\n1073741824\n"
	for text, mib := range map[string]int64{v2: 20 + 140 + 2, v1: 20 + 128} {
		if m, _ := parseMemory(text, 1<<30); m.held != mib<<20 { // v2 has no peak before Linux 5.19
			t.Errorf("%dMi, want %dMi, of\n%s", m.held>>20, mib, text)
		}
	}
}

func FuzzParseMemory(f *testing.F) {
	f.Add("max\noom_kill 1\n4096\n", int64(0))
	f.Fuzz(func(t *testing.T, text string, limit int64) {
		if m, err := parseMemory(text, limit); (err == nil) != (m.peak > 0) || m.held < 0 {
			t.Errorf("%+v, %v", m, err)
		}
	})
}

func TestOwnMemoryHasNoMappedFiles(t *testing.T) {
	for version, stat := range map[string]map[string]int64{
		"v1": {"total_rss": 110, "total_shmem": 20, "total_mapped_file": 400, "total_cache": 500},
		"v2": {"anon": 100, "pagetables": 10, "shmem": 20, "file_mapped": 400, "file": 500},
	} {
		if own, held, _ := kindsOfMemory(stat); own != 130 || held != 510 {
			t.Errorf("%s: %d of its own, and %d held", version, own, held)
		}
	}
}
