package runtimes

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/trial"
)

// cache is a program that fills a cache or a buffer up to a size that the user sets.
type cache struct {
	// programs are its executables, and image matches the last part of the names of its images.
	programs []string
	image    string
	// setting is the name for people. written matches it in a command, a variable or a file. A number without a unit counts in unit.
	setting, written string
	unit             float64
	// rounded is the size that it really takes; nil: the written one.
	rounded func(s settings, written float64) float64
	// saves is true if it forks to write its data to disk; nil: it never does.
	saves func(settings) bool
}

const maxMemory, bufferPool = `(?i:maxmemory)`, `(?i:innodb.buffer.pool.size)`

var caches = []cache{
	{
		programs: []string{"memcached"}, image: "memcached",
		setting: "-m of memcached",
		written: `\s-[a-z]*m|memory-limit|MEMCACHED_(?:CACHE_SIZE|MEMORY_LIMIT)`, unit: 1 << 20,
	},
	{
		programs: []string{"redis-server"}, image: "redis(-cluster|-stack(-server)?)?",
		setting: "maxmemory of Redis", written: maxMemory, unit: 1, saves: redisSaves,
	},
	{
		programs: []string{"valkey-server"}, image: "valkey(-cluster|-bundle)?",
		setting: "maxmemory of Valkey", written: maxMemory, unit: 1, saves: redisSaves,
	},
	{
		programs: []string{"mysqld", "mysqld_safe"},
		image:    "mysql(-server|-cluster)?|percona(-server|-xtradb-cluster)?",
		setting:  "innodb_buffer_pool_size of MySQL", written: bufferPool, unit: 1, rounded: mysqlPool,
	},
	{
		programs: []string{"mariadbd", "mariadbd-safe"}, image: "mariadb(-galera)?",
		setting: "innodb_buffer_pool_size of MariaDB", written: bufferPool, unit: 1, rounded: mariaDBPool,
	},
	{
		programs: []string{"postgres"},
		image: `(crunchy-|percona-distribution-)?postgres(ql)?(-repmgr|-ha)?|spilo(-\d+)?|` +
			`postgis|pgvector|timescaledb(-ha)?`,
		setting: "shared_buffers of PostgreSQL", written: `(?i:shared.buffers)`, unit: 8 << 10,
	},
}

// cache asks the image and the executable before the command: MariaDB also answers to the name mysqld.
func (p Program) cache() (cache, bool) {
	c, found := lists.Find(caches, func(c cache) bool {
		image := regexp.MustCompile(`(^|/)(` + c.image + `)([:@][^/]*)?$`)
		return image.MatchString(p.Image) || slices.Contains(c.programs, p.Executable)
	})
	if found {
		return c, true
	}
	return lists.Find(caches, func(c cache) bool { return slices.ContainsFunc(c.programs, p.runs) })
}

// Cache is nil if the program is none of the caches. It is of the kind LiveUnseen if no setting limits its size.
func (p Program) Cache() *trial.LiveUse {
	c, found := p.cache()
	if !found {
		return nil
	}
	use := trial.LiveUse{Limit: trial.Limit{Resource: trial.Memory}, Kind: trial.LiveUnseen, Source: c.setting + " is not known"}
	s := p.settings()
	written, known := s.size(c.written, c.unit)
	if !known {
		return &use
	}
	use.Kind, use.Amount, use.Source = trial.LiveCache, int64(written), c.setting
	if c.rounded != nil && c.rounded(s, written) > written {
		use.Amount, use.Source = int64(c.rounded(s, written)), c.setting+" (rounded up to whole chunks)"
	}
	return &use
}

// Saving is the memory that a cache may copy while it saves itself. It is nil if it does not, or if its size is not
// known.
func (p Program) Saving() *trial.LiveUse {
	c, _ := p.cache()
	if c.saves == nil || !c.saves(p.settings()) {
		return nil
	}
	use := p.Cache()
	if use.Kind != trial.LiveCache {
		return nil
	}
	use.Kind, use.Source = trial.LiveSaving, "the copy that a save may make"
	return use
}

// settings are the places in which the user may have configured a cache.
type settings struct {
	// files include the variables.
	files, command, image string
}

var comment = regexp.MustCompile(`(?m)(^|\s)#.*`)

func (p Program) settings() settings {
	s := settings{
		files:   comment.ReplaceAllString(p.Files, ""),
		command: " " + strings.Join(p.Command, " "),
		image:   p.Image,
	}
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		s.files += "\n" + name + "=" + p.Env[name]
	}
	return s
}

// find returns the matches that may be in force. The command overrides the files, and its last word wins. Nobody knows
// which of several files is read, so all of them count.
func (s settings) find(pattern *regexp.Regexp) [][]string {
	if given := pattern.FindAllStringSubmatch(s.command, -1); len(given) > 0 {
		return given[len(given)-1:]
	}
	return pattern.FindAllStringSubmatch(s.files, -1)
}

// unbounded is more than any size that is meant as one.
const unbounded = 1 << 50

// size is the largest that a setting may have. It is not known if it is a variable, or 0, which means "without a
// limit". Redis's "1g" is 7% less than is counted here.
func (s settings) size(written string, unit float64) (largest float64, known bool) {
	const value = `["' \t=]*(?:\$|(\d+) ?(?i:([kmgt])i?b?|(b))?(?:["'\s;]|$))`
	for _, found := range s.find(regexp.MustCompile(`(?:` + written + `)` + value)) {
		size, ok := sizeIn(found[1] + found[2])
		if found[2]+found[3] == "" {
			size *= unit
		}
		if !ok || size == 0 || size >= unbounded {
			return 0, false
		}
		largest = max(largest, size)
	}
	return largest, largest > 0
}

func (s settings) sizeOr(written string, otherwise float64) float64 {
	if size, known := s.size(written, 1); known {
		return size
	}
	return otherwise
}

// Configured are the sizes that the user has set for the program's memory.
func (p Program) Configured(container string) (all []trial.LiveUse) {
	memory := trial.Limit{Container: container, Resource: trial.Memory}
	for _, use := range []*trial.LiveUse{p.Cache(), p.Saving()} {
		if use != nil {
			use.Limit = memory
			all = append(all, *use)
		}
	}
	if p.Tmpfs > 0 {
		all = append(all, trial.LiveUse{Limit: memory, Kind: trial.LiveTmpfs, Amount: p.Tmpfs, Source: "its tmpfs"})
	}
	return all
}
