package main

import (
	"math/rand/v2"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

type site struct {
	// rate is the mean, in hits per second.
	rate float64
	// host is that of an Ingress; empty means the name of the Service.
	host string
	// login is nil for a public site.
	login  *url.Userinfo
	routes []route
}

type route struct {
	weight int
	// path may have {20} for a number from 1 to 20, {a|b} for one of these words, and {=} for the same again.
	path string
}

var sites = map[string]site{
	"wordpress": {rate: 2, host: "blog.example.test", routes: []route{
		{15, "/"},
		{40, "/news-{100}/"},
		{10, "/category/pier-{5}/"},
		{5, "/page/{2|3|4|5}/"},
		{5, "/?s=crane+{100}"},
		{5, "/feed/"},
		{5, "/wp-json/wp/v2/posts?page={5}"},
		{15, "/wp-includes/blocks/navigation/style.min.css"},
	}},
	"redmine": {rate: 2, routes: []route{
		{10, "/"},
		{10, "/projects/harbour"},
		{15, "/projects/harbour/issues?page={8}"},
		{38, "/issues/{200}"},
		{2, "/issues/{200}.pdf"},
		{10, "/projects/harbour/wiki"},
		{5, "/search?q=crane+{199}"},
		{10, "/stylesheets/application.css"},
	}},
	"gitea": {rate: 2, routes: []route{
		{10, "/explore/repos"},
		{20, "/anna/{shop|docs-site|tools}"},
		{15, "/anna/{shop|docs-site|tools}/issues"},
		{25, "/anna/{shop|docs-site|tools}/issues/{20}"},
		{15, "/anna/{shop|docs-site|tools}/src/branch/main/src/crane{20}.py"},
		{5, "/anna/{shop|docs-site|tools}/commits/branch/main?page={2}"},
		{10, "/assets/img/logo.svg"},
	}},
	// What the panels of a dashboard ask.
	"influxdb": {rate: 3, login: url.UserPassword("anna", "only-for-tests"), routes: []route{
		{40, query + "SELECT+mean(usage_user)+FROM+cpu+WHERE+host='web-{20}'+AND+" + day + "+GROUP+BY+time(5m)"},
		{25, query + "SELECT+max(used_percent)+FROM+mem+WHERE+host='web-{20}'+AND+" + day + "+GROUP+BY+time(10m)"},
		{10, query + "SELECT+percentile(usage_system,95)+FROM+cpu+WHERE+" + day + "+GROUP+BY+host"},
		{15, query + "SELECT+last(usage_user)+FROM+cpu+WHERE+host='web-{20}'"},
		{10, query + "SHOW+TAG+VALUES+FROM+{cpu|mem}+WITH+KEY=host"},
	}},
	"datasette": {rate: 2, routes: []route{
		{10, "/"},
		{10, "/harbour"},
		{5, "/harbour/ships?kind={freighter|tanker}"},
		{20, "/harbour/ships/{200}"},
		{10, "/harbour/calls?ship={200}"},
		{20, "/harbour/calls/{10000}"},
		{15, "/harbour/calls.json?pier={7}"},
		{10, "/-/static/app.css"},
	}},
	"verdaccio": {rate: 3, routes: []route{
		{5, "/"},
		{5, "/-/verdaccio/data/packages"},
		{10, "/-/verdaccio/data/sidebar/crane-{20}"},
		{10, "/-/verdaccio/data/package/readme/crane-{20}"},
		{40, "/crane-{20}"},
		{30, "/crane-{20}/-/crane-{=}-1.{5}.0.tgz"},
	}},
}

const (
	query = "/query?db=telegraf&q="
	day   = "time%3E='2026-01-01'+AND+time%3C'2026-01-02'"
)

var blank = regexp.MustCompile(`\{.*?\}`)

// path draws a route by its weight, and fills it in.
func (s site) path() string {
	var drawn route
	sum := 0
	for _, r := range s.routes {
		if sum += r.weight; rand.IntN(sum) < r.weight {
			drawn = r
		}
	}
	var last string
	return blank.ReplaceAllStringFunc(drawn.path, func(text string) string {
		text = strings.Trim(text, "{}")
		if most, err := strconv.Atoi(text); err == nil {
			last = strconv.Itoa(1 + rand.IntN(most))
		} else if text != "=" {
			words := strings.Split(text, "|")
			last = words[rand.IntN(len(words))]
		}
		return last
	})
}
