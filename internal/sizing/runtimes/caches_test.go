package runtimes

import (
	"cmp"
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

func TestTheBufferPoolIsRoundedAsItsServerDoes(t *testing.T) {
	for _, c := range []struct {
		image, executable, options string
		mib                        int64
	}{
		{"mysql:8.0", "", "size=1536M", 2048},
		{"mysql:8.0", "", "size=1536M instances=2", 1536},
		{"mysql:8.0", "", "size=9G instances=16", 10240},
		{"mysql:8.0", "", "size=1536M chunk-size=64M", 1536},
		{"mysql:8.0", "", "size=300M instances=8", 384}, // below 1G there is one instance
		{"mysql:8.0", "", "size=64M", 64},
		{"percona/percona-xtradb-cluster:8.0", "", "size=1100M", 2048},
		{"mariadb:10.4", "", "size=1100M", 2048},
		{"mariadb:10.6.20", "", "size=1100M", 1152},
		{"bitnami/mariadb-galera:11.4", "", "size=1100M", 1100},
		{"", "mariadbd", "size=1100M", 1100},
		{"", "mysqld", "size=1100M", 2048},
	} {
		p := Program{Image: c.image, Executable: c.executable, Command: []string{"mysqld"}}
		for option := range strings.FieldsSeq(c.options) {
			p.Command = append(p.Command, "--innodb-buffer-pool-"+option)
		}
		if got := p.Cache(); got.Amount != c.mib<<20 {
			t.Errorf("%+v: got %dMi", c, got.Amount>>20)
		}
	}
}

func TestARedisThatSavesNeedsRoomForACopy(t *testing.T) {
	for name, c := range map[string]struct {
		program Program
		saves   bool
	}{
		"by default":            {Program{}, true},
		"an empty argument":     {Program{Command: []string{"--save", "", "--appendonly", "no"}}, false},
		"the last argument":     {Program{Command: []string{"--save", ""}}, false},
		"in a shell":            {Program{Command: []string{"sh", "-c", "redis-server --save '' --port 6380"}}, false},
		"in a variable":         {Program{Env: map[string]string{"REDIS_ARGS": `--save ""`}}, false},
		"in a file":             {Program{Files: "# save 60 1\nsave \"\"\r\nstop-writes-on-bgsave-error yes\n"}, false},
		"only the log":          {Program{Files: "save \"\"\nappendonly yes\n"}, true},
		"only the log is off":   {Program{Files: "appendonly no\n"}, true},
		"the command overrides": {Program{Files: "save \"\"\n", Command: []string{"--save", "60 1"}}, true},
		"an unread variable":    {Program{Command: []string{"--save", "$(SAVE)"}}, true},
		"Bitnami's log":         {Program{Image: "bitnami/redis-cluster", Command: []string{"--save", ""}}, true},
	} {
		p := c.program
		p.Image, p.Files = cmp.Or(p.Image, "redis:7"), p.Files+"maxmemory 100mb\n"
		all := p.Configured("app")
		saves := len(all) == 2
		if saves != c.saves || saves && (all[1].Kind != trial.LiveSaving || all[1].Amount != 100<<20) {
			t.Errorf("%s: %+v", name, all)
		}
	}
	if use := (Program{Image: "redis"}).Saving(); use != nil {
		t.Errorf("without a size: %+v", use)
	}
}

func TestClusteredImagesAreCaches(t *testing.T) {
	for image, want := range map[string]bool{
		"bitnami/redis-cluster:7.4": true, "bitnami/valkey-cluster": true, "bitnami/mariadb-galera": true,
		"bitnami/postgresql-repmgr:17": true, "ghcr.io/zalando/spilo-17:4.0-p2": true,
		"bitnami/redis-sentinel": false, "bitnami/pgpool": false, "percona/percona-xtradb-cluster-operator": false,
	} {
		if got := (Program{Image: image}).Cache(); (got != nil) != want {
			t.Errorf("%s: %+v", image, got)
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
