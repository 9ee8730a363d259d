package runtimes

import (
	"maps"
	"regexp"
	"slices"
	"strings"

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
}

var caches = []cache{
	{[]string{"memcached"}, "memcached", "-m of memcached", `\s-[a-z]*m|memory-limit|MEMCACHED_(?:CACHE_SIZE|MEMORY_LIMIT)`, 1 << 20},
	{[]string{"redis-server"}, "redis(-stack(-server)?)?", "maxmemory of Redis", `(?i:maxmemory)`, 1},
	{[]string{"valkey-server"}, "valkey", "maxmemory of Valkey", `(?i:maxmemory)`, 1},
	{[]string{"mysqld", "mysqld_safe"}, "mysql(-server)?|percona(-server)?", "innodb_buffer_pool_size of MySQL", `(?i:innodb.buffer.pool.size)`, 1},
	{[]string{"mariadbd", "mariadbd-safe"}, "mariadb", "innodb_buffer_pool_size of MariaDB", `(?i:innodb.buffer.pool.size)`, 1},
	{[]string{"postgres"}, "postgres(ql)?|postgis|pgvector|timescaledb(-ha)?", "shared_buffers of PostgreSQL", `(?i:shared.buffers)`, 8 << 10},
}

var comment = regexp.MustCompile(`(?m)(^|\s)#.*`)

// Cache is nil if the program is none of the caches. It is of the kind LiveUnseen if no setting limits its size.
func (p Program) Cache() *trial.LiveUse {
	at := slices.IndexFunc(caches, func(c cache) bool {
		return slices.ContainsFunc(c.programs, p.runs) || p.Image != "" && regexp.MustCompile(`(^|/)(`+c.image+`)([:@][^/]*)?$`).MatchString(p.Image)
	})
	if at < 0 {
		return nil
	}
	c, text := caches[at], comment.ReplaceAllString(p.Files, "")
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		text += "\n" + name + "=" + p.Env[name]
	}
	// Nobody knows which of several files it reads, so the largest size counts. The command overrides them, and its last word wins.
	sizes := c.sizes(text)
	if given := c.sizes(" " + strings.Join(p.Command, " ")); len(given) > 0 {
		sizes = given[len(given)-1:]
	}
	use := trial.LiveUse{Limit: trial.Limit{Resource: trial.Memory}, Kind: trial.LiveUnseen, Source: c.setting + " is not known"}
	if len(sizes) > 0 && slices.Max(sizes) < unbounded {
		use.Kind, use.Amount, use.Source = trial.LiveCache, int64(slices.Max(sizes)), c.setting
	}
	return &use
}

// unbounded stands for a size of 0, which means "without a limit", and for a variable.
const unbounded = 1 << 50

// sizes are those that text sets. Redis's "1g" is 7% less than is counted here.
func (c cache) sizes(text string) (all []float64) {
	for _, found := range regexp.MustCompile(`(?:`+c.written+`)["' \t=]*(?:\$|(\d+) ?(?i:([kmgt])i?b?|(b))?(?:["'\s;]|$))`).FindAllStringSubmatch(text, -1) {
		size, ok := sizeIn(found[1] + found[2])
		if found[2]+found[3] == "" {
			size *= c.unit
		}
		if !ok || size == 0 {
			size = unbounded
		}
		all = append(all, size)
	}
	return all
}

// Configured are the sizes that the user has set for the program's memory.
func (p Program) Configured(container string) (all []trial.LiveUse) {
	memory := trial.Limit{Container: container, Resource: trial.Memory}
	if use := p.Cache(); use != nil {
		use.Limit = memory
		all = append(all, *use)
	}
	if p.Tmpfs > 0 {
		all = append(all, trial.LiveUse{Limit: memory, Kind: trial.LiveTmpfs, Amount: p.Tmpfs, Source: "its tmpfs"})
	}
	return all
}
