package catalog

import (
	"fmt"
	"slices"
	"time"
)

// Stalled is a service of "make stall". Its manifests are in kustomize/overlays/stall.
type Stalled struct {
	App
	// Kind is how it serves many hits at once.
	Kind string
	// Table is what a stall locks. Redis has none, and pauses.
	Table string
	// TunedPath is given to tune, with the rate, if there is no access log to learn from.
	TunedPath string
	// Heap: its limit must hold a full heap, which no stall has to fill.
	Heap bool
	// TLS: its MariaDB needs a certificate. Restricted: its namespace enforces that Pod Security Standard.
	TLS, Restricted bool
}

// AllStalled returns the services in the order in which they begin.
func AllStalled() []Stalled {
	const key = "/apiv2/key/R:redis:6379:0/"
	return []Stalled{
		{Kind: "forks", App: named("wordpress"), Table: "wp_posts"},
		{Kind: "Go", TunedPath: "/parcels/1", App: App{
			Name: "tracker", Database: "redis", Rate: 500, routes: []route{{1, "/parcels/{1000}"}},
		}},
		{Kind: "Node.js", TunedPath: key + "crane-1", Heap: true, App: App{
			Name: "redis-commander", Database: "redis", Rate: 30, routes: []route{{1, key + "crane-{100}"}},
		}},
		{Kind: "forks", App: named("mediawiki"), Table: "mediawiki.page"},
		{Kind: "threads", App: named("redmine"), Table: "projects"},
		{Kind: "a fixed pool", Table: "django_flatpage", App: App{
			Name: "django", Database: "postgresql", Rate: 10, routes: []route{{1, "/cranes/{100}/"}},
		}},
		holdsMemory("php-fpm", "forks, behind nginx"),
		holdsMemory("lighttpd", "a process for each request"),
		holdsMemory("uwsgi", "forks slowly, behind its router"),
	}
}

// AllNew returns the services of "make first-limits", which are tuned as if they had never been deployed.
// A heavy.sh in the folder of a service does something that tune never sends.
func AllNew() []Stalled {
	products := func(name string) App {
		return App{Name: name, Database: "mariadb", Rate: 50, routes: []route{{1, "/products?page={9}"}}}
	}
	alone := func(name, kind string, rate float64, path string) Stalled {
		return Stalled{Kind: kind, App: App{Name: name, Rate: rate, routes: []route{{1, path}}}}
	}
	all := []Stalled{
		alone("datasette", "Python", 10, "/harbour/calls/{10000}"),
		alone("gitea", "Go", 10, "/explore/repos"),
		alone("nextjs", "Node.js", 10, "/products/{1000}"),
		alone("tomcat", "a JVM with sessions", 20, "/examples/jsp/jsp2/el/basic-arithmetic.jsp"),
		alone("mlflow", "Python, with two workers", 10, "/api/2.0/mlflow/experiments/search?max_results=20"),
		{Kind: "Go", Table: "ships", App: App{
			Name: "pgweb", Database: "postgresql", Rate: 20,
			routes: []route{{1, "/api/tables/ships/rows?offset={900}"}},
		}},
		{Kind: "Node.js", App: products("stock"), Table: "product", Heap: true, Restricted: true},
		{Kind: "a JVM", App: products("cranes"), Table: "product", Heap: true, TLS: true},
	}
	for _, s := range AllStalled() {
		if s.Name != "lighttpd" { // it serves the same page as PHP-FPM and uWSGI
			s.Restricted = s.Name == "django"
			all = append(all, s)
		}
	}
	return append(all,
		Stalled{Kind: "Go", Table: "entries", App: App{
			Name: "miniflux", Database: "postgresql", Rate: 15, routes: []route{{1, "/share/crane{100}"}},
		}},
		Stalled{Kind: "a fixed pool, in Perl", Table: "minion_jobs", App: App{
			Name: "minion", Database: "postgresql", Rate: 5, routes: []route{{1, "/minion/jobs?offset={190}"}},
		}},
	)
}

// holdsMemory returns a server of php-fpm/page.php, which holds 5 MB while it asks Redis.
func holdsMemory(name, kind string) Stalled {
	app := App{Name: name, Database: "redis", Rate: 3, routes: []route{{1, "/page.php"}}}
	return Stalled{App: app, Kind: kind, TunedPath: "/page.php"}
}

func named(name string) App {
	all := All()
	return all[slices.IndexFunc(all, func(a App) bool { return a.Name == name })]
}

// Stall is the command that makes the database wait, for its container. It may end before the stall does.
func (s Stalled) Stall(length time.Duration) []string {
	seconds := length.Seconds()
	switch s.Database {
	case "mariadb":
		lock := fmt.Sprintf("LOCK TABLES %s WRITE; DO SLEEP(%v)", s.Table, seconds)
		return []string{"mariadb", "--socket=/tmp/mysqld.sock", "--user=service", "--execute=" + lock, s.Name}
	case "postgresql":
		lock := fmt.Sprintf("LOCK TABLE %s; SELECT pg_sleep(%v)", s.Table, seconds)
		const psql = `PGPASSWORD=$POSTGRES_PASSWORD /usr/lib/postgresql/*/bin/psql -h /tmp -U "$POSTGRES_USER" -c "$0"`
		return []string{"sh", "-c", psql, lock}
	}
	return []string{"redis-cli", "client", "pause", fmt.Sprint(length.Milliseconds())}
}
