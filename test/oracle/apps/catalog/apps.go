// Package catalog is the one list of the applications in test/oracle/apps.
//
// A new one needs an entry in All, a folder like its neighbours', and manifests in kustomize. Its Deployment, Service,
// main container and label "app" have its name; the names of its other objects begin with that name and a hyphen.
package catalog

import (
	"fmt"
	"net/url"
	"slices"
)

// App is an application and its visitors.
type App struct {
	Name, Runtime string
	JVM           bool
	// Database is the name of its server's StatefulSet and folder; empty: it has none.
	Database string
	// Host is that of an Ingress; empty means the name of the Service.
	Host string
	// Login is nil for a public site.
	Login *url.Userinfo
	// Claim: its data are on a PersistentVolumeClaim.
	Claim bool
	// Later: it is not one of the first six, and is counted apart from them.
	Later bool
	// Rate is the visitors' mean, in hits per second.
	Rate   float64
	routes []route
}

// All returns the applications in the order in which they are tuned.
func All() []App {
	anna := url.UserPassword("anna", "only-for-tests")
	return []App{
		{Name: "wordpress", Runtime: "PHP", Database: "mariadb", Rate: 2, Host: "blog.example.test", routes: []route{
			{15, "/"},
			{40, "/news-{100}/"},
			{10, "/category/pier-{5}/"},
			{5, "/page/{2|3|4|5}/"},
			{5, "/?s=crane+{100}"},
			{5, "/feed/"},
			{5, "/wp-json/wp/v2/posts?page={5}"},
			{15, "/wp-includes/blocks/navigation/style.min.css"},
		}},
		{Name: "redmine", Runtime: "Ruby", Database: "mariadb", Rate: 2, routes: []route{
			{10, "/"},
			{10, "/projects/harbour"},
			{15, "/projects/harbour/issues?page={8}"},
			{38, "/issues/{200}"},
			{2, "/issues/{200}.pdf"},
			{10, "/projects/harbour/wiki"},
			{5, "/search?q=crane+{199}"},
			{10, "/stylesheets/application.css"},
		}},
		{Name: "gitea", Runtime: "Go", Claim: true, Rate: 2, routes: []route{
			{10, "/explore/repos"},
			{20, "/anna/{shop|docs-site|tools}"},
			{15, "/anna/{shop|docs-site|tools}/issues"},
			{25, "/anna/{shop|docs-site|tools}/issues/{20}"},
			{15, "/anna/{shop|docs-site|tools}/src/branch/main/src/crane{20}.py"},
			{5, "/anna/{shop|docs-site|tools}/commits/branch/main?page={2}"},
			{10, "/assets/img/logo.svg"},
		}},
		// What the panels of a dashboard ask.
		{Name: "influxdb", Runtime: "Go", Rate: 3, Login: anna, routes: []route{
			{40, query + "SELECT+mean(usage_user)+FROM+cpu+WHERE+host='web-{20}'+AND+" + day + "+GROUP+BY+time(5m)"},
			{25, query + "SELECT+max(used_percent)+FROM+mem+WHERE+host='web-{20}'+AND+" + day + "+GROUP+BY+time(10m)"},
			{10, query + "SELECT+percentile(usage_system,95)+FROM+cpu+WHERE+" + day + "+GROUP+BY+host"},
			{15, query + "SELECT+last(usage_user)+FROM+cpu+WHERE+host='web-{20}'"},
			{10, query + "SHOW+TAG+VALUES+FROM+{cpu|mem}+WITH+KEY=host"},
		}},
		{Name: "datasette", Runtime: "Python", Rate: 2, routes: []route{
			{10, "/"},
			{10, "/harbour"},
			{5, "/harbour/ships?kind={freighter|tanker}"},
			{20, "/harbour/ships/{200}"},
			{10, "/harbour/calls?ship={200}"},
			{20, "/harbour/calls/{10000}"},
			{15, "/harbour/calls.json?pier={7}"},
			{10, "/-/static/app.css"},
		}},
		{Name: "verdaccio", Runtime: "Node.js", Rate: 3, routes: []route{
			{5, "/"},
			{5, "/-/verdaccio/data/packages"},
			{10, "/-/verdaccio/data/sidebar/crane-{20}"},
			{10, "/-/verdaccio/data/package/readme/crane-{20}"},
			{40, "/crane-{20}"},
			{30, "/crane-{20}/-/crane-{=}-1.{5}.0.tgz"},
		}},
		{Name: "mediawiki", Runtime: "PHP", Database: "postgresql", Later: true, Rate: 1, Host: "wiki.example.test",
			routes: []route{
				{10, "/wiki/Main_Page"},
				{45, "/wiki/Crane_{60}"},
				{5, "/wiki/Special:RecentChanges"},
				{5, "/index.php?title=Crane_{60}&action=history"},
				{5, "/index.php?search=cargo+{60}&fulltext=1"},
				{10, "/api.php?action=opensearch&search=Crane+{6}"},
				{10, "/load.php?lang=en&modules=skins.vector.styles.legacy&only=styles&skin=vector"},
				{10, "/resources/assets/poweredby_mediawiki_88x31.png"},
			}},
		{Name: "cgit", Runtime: "C", Later: true, Rate: 6, routes: []route{
			{10, "/cgit/"},
			{15, "/cgit/{shop|docs-site|tools}/"},
			{15, "/cgit/{shop|docs-site|tools}/log/?ofs={0|50|100|150}"},
			{25, "/cgit/{shop|docs-site|tools}/tree/src/crane{20}.py"},
			{10, "/cgit/{shop|docs-site|tools}/commit/?h=v{5}"},
			{8, "/cgit/{shop|docs-site|tools}/plain/src/crane{20}.py"},
			{2, "/cgit/{shop|docs-site|tools}/snapshot/{=}-5.tar"},
			{15, "/cgit-css/cgit.css"},
		}},
		// The page is the whole wiki; it then polls for the list of notes, and loads those that have changed.
		{Name: "tiddlywiki", Runtime: "Node.js", Later: true, Rate: 4, Login: anna, routes: []route{
			{3, "/"},
			{12, "/status"},
			{35, "/recipes/default/tiddlers.json"},
			{40, "/recipes/default/tiddlers/Crane%20{300}"},
			{10, "/Crane%20{300}"},
		}},
		// What the search box of a shop asks.
		{Name: "meilisearch", Runtime: "Rust", Later: true, Claim: true, Rate: 20, routes: []route{
			{35, products + "search?q={ro|rop|anc|anchor|cha|win|buoy|lant|pad}"},
			{20, products + "search?q={steel|brass|heavy}+{rope|ancor|chain|lantren}&attributesToHighlight=name"},
			{15, products + "search?q={steel|red|small}&filter=price%3C{500}&facets=kind"},
			{10, products + "search?filter=kind%3D{rope|winch|buoy}&sort=price:asc&hitsPerPage=50&page={5}"},
			{20, products + "documents/{5000}"},
		}},
		// Pulls, and tools that look for new tags. The digests are those of the two layers in its install.sh.
		{Name: "docker-registry", Runtime: "Go", Later: true, Rate: 10, routes: []route{
			{25, "/v2/"},
			{3, "/v2/_catalog"},
			{17, "/v2/harbour/crane-{10}/tags/list"},
			{35, "/v2/harbour/crane-{10}/manifests/1.{3}"},
			{5, "/v2/harbour/crane-{10}/blobs/sha256:" + baseLayer},
			{15, "/v2/harbour/crane-{10}/blobs/sha256:" + topLayer},
		}},
		{Name: "mailpit", Runtime: "Go", Later: true, Rate: 2, routes: []route{
			{10, "/"},
			{30, "/api/v1/messages?limit=50&start={0|50|100}"},
			{20, "/api/v1/search?query=to:reader{20}@example.test"},
			{5, "/api/v1/search?query=crane+{300}+tag:pier-{5}"},
			{15, "/api/v1/message/latest"},
			{5, "/api/v1/message/latest/html-check"},
			{5, "/api/v1/tags"},
			{10, "/dist/app.css"},
		}},
	}
}

const (
	query = "/query?db=telegraf&q="
	day   = "time%3E='2026-01-01'+AND+time%3C'2026-01-02'"

	products  = "/indexes/products/"
	baseLayer = "18c68655ed84064b77ff577ca9275d99a308ad9603eda1201b9cd1670ad755f3"
	topLayer  = "f6351f5ead9a700e34275480b3856ea738122a7c57bdeb744a631251c069587a"
)

// Choose returns the named applications in the order of All, or all if there is no name.
func Choose(names []string) ([]App, error) {
	all := All()
	for _, name := range names {
		if !slices.ContainsFunc(all, func(a App) bool { return a.Name == name }) {
			return nil, fmt.Errorf("%q is not an application of test/oracle/apps/catalog", name)
		}
	}
	return slices.DeleteFunc(all, func(a App) bool { return len(names) > 0 && !slices.Contains(names, a.Name) }), nil
}
