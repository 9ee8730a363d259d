package runtimes

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/trial"
)

func TestTheSizeOfACacheIsRead(t *testing.T) {
	const none, unread = -1, 0
	run := func(line string) Program { return Program{Command: strings.Fields(line)} }
	for name, c := range map[string]struct {
		program Program
		mib     int64
	}{
		"memcached":              {run("/usr/bin/memcached -u nobody -m 64 -c 1024"), 64},
		"joined flags":           {run("memcached -vm128"), 128},
		"a long flag":            {run("sh -c exec memcached --memory-limit=256"), 256},
		"only arguments":         {Program{Image: "memcached:1.6-alpine", Command: []string{"-m", "32"}}, 32},
		"a variable":             {Program{Image: "registry.test:5000/bitnami/memcached@sha256:0a", Env: map[string]string{"MEMCACHED_CACHE_SIZE": "512"}}, 512},
		"its default":            {run("memcached"), unread},
		"Redis":                  {run("redis-server --maxmemory 100mb --maxmemory-policy allkeys-lru --maxmemory-samples 5"), 100},
		"in bytes":               {run("valkey-server --maxmemory 1073741824"), 1024},
		"a file":                 {Program{Image: "redis:7", Files: "# maxmemory 9gb\r\nmaxmemory 2GB\r\n"}, 2048},
		"the command overrides":  {Program{Image: "valkey/valkey", Files: "maxmemory 2gb\n", Command: []string{"--maxmemory", "64mb"}}, 64},
		"several files":          {Program{Image: "bitnami/redis", Files: "maxmemory 4gb\nmaxmemory 1gb\n"}, 4096},
		"overridden, and unread": {Program{Image: "redis", Files: "maxmemory 1gb\n", Command: []string{"--maxmemory", "$(SIZE)"}}, unread},
		"without a limit":        {run("redis-server --maxmemory 0"), unread},
		"a renamed process":      {run("redis-server *:6379"), unread},
		"an unread variable":     {run("redis-server --maxmemory $(SIZE)"), unread},
		"MySQL":                  {run("mysqld --innodb-buffer-pool-size=1G --innodb-buffer-pool-instances=2"), 1024},
		"MariaDB":                {Program{Image: "mariadb:11", Files: "[mysqld]\ninnodb_buffer_pool_size = 256M # a quarter\n"}, 256},
		"PostgreSQL":             {run("postgres -c shared_buffers=512MB -c max_connections=20"), 512},
		"quoted":                 {Program{Image: "postgres:17", Files: "shared_buffers = '1 GB'\n"}, 1024},
		"in pages":               {run("postgres --shared-buffers=16384"), 128},
		"an exporter":            {Program{Image: "prom/memcached-exporter:v0.15", Command: []string{"--memcached.address=localhost"}}, none},
		"a client":               {Program{Image: "redis/redisinsight", Command: []string{"app", "--driver", "postgres"}}, none},
	} {
		switch got := c.program.Cache(); {
		case got == nil && c.mib == none:
		case got == nil || got.Amount != c.mib<<20 || (got.Kind == trial.LiveUnseen) != (c.mib == unread):
			t.Errorf("%s: %+v, want %dMi", name, got, c.mib)
		}
	}
}

func FuzzCache(f *testing.F) {
	f.Add("--maxmemory 100mb", "maxmemory '9999999999999999999tb'")
	f.Fuzz(func(t *testing.T, command, files string) {
		if use := (Program{Image: "redis", Command: []string{command}, Files: files}).Cache(); use == nil || (use.Amount > 0) != (use.Kind == trial.LiveCache) {
			t.Errorf("%+v", use)
		}
	})
}
