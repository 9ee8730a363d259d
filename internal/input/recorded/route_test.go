package recorded

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/plimsoll/plimsoll/scenarios"
)

// visits are so many GETs of each target, each by another client.
func visits(times int, targets ...string) (all []Request) {
	for i := range times {
		for j, target := range targets {
			all = append(all, Request{Method: "GET", Target: target, Client: fmt.Sprint(i, ".", j), Status: 200,
				Calls: 1})
		}
	}
	return all
}

func by(client string, requests []Request) []Request {
	for i := range requests {
		requests[i].Client = client
	}
	return requests
}

// below has the parent before each of the names.
func below(parent, names string) (targets []string) {
	for name := range strings.FieldsSeq(names) {
		targets = append(targets, parent+name)
	}
	return targets
}

func sentOf(requests []Request) (paths, targets []string) {
	for _, r := range RoutesOf(requests, float64(len(requests))) {
		if r.Unsent == "" {
			paths, targets = append(paths, r.Path), append(targets, r.Targets...)
		}
	}
	return slices.Sorted(slices.Values(paths)), targets
}

func TestWhatIsSent(t *testing.T) {
	const things = "tea cups pots mugs spoons trays tins kettles jars cloths boxes bowls"
	const products = "red-pot blue-pot old-cup new-cup big-mug tin-tray tea-box tea-jar " +
		"oak-spoon red-cloth big-bowl old-kettle"
	usual := visits(20, "/items", "/tags")
	for name, c := range map[string]struct {
		requests [][]Request
		// want are the routes, and never is in no target.
		want, never string
	}{
		"a route that was seen a few times": {[][]Request{usual, visits(4, "/frobnicate")}, "/items /tags", "frob"},
		"a route of one client": {[][]Request{usual, by("cron", visits(30, "/digest"))}, "/items /tags",
			"digest"},
		"all lines have the ingress": {[][]Request{by("ingress", visits(9, "/items", "/tags"))}, "/items /tags",
			"-"},
		"no line has a client": {[][]Request{by("", visits(9, "/items", "/tags"))}, "/items /tags", "-"},
		"others call beside the ingress": {[][]Request{by("ingress", visits(20, "/items", "/tags")),
			by("a", visits(2, "/items")),
			by("cron", visits(9, "/digest"))}, "/items /tags", "digest"},
		"categories": {[][]Request{visits(15, below("/category/", things)...), visits(3, "/admin/reindex")},
			"/category/{name}", "reindex"},
		"a rare name among usual ones": {[][]Request{visits(15, below("/category/", things)...),
			visits(1, "/category/wipe")},
			"/category/{name}", "wipe"},
		"a word among rare products": {[][]Request{visits(1, below("/products/", products)...),
			visits(1, "/products/wipe")},
			"/products/{name}", "wipe"},
		"rare pages of an administrator": {[][]Request{usual, visits(2, below("/admin/", things+" "+products)...)},
			"/items /tags", "admin"},
		"usual routes of an API": {[][]Request{visits(5, below("/api/", things)...)},
			strings.Join(slices.Sorted(slices.Values(below("/api/", things))), " "), "-"},
		"articles": {[][]Request{visits(1, below("/blog/how-to-set-up-", things)...)}, "/blog/{slug}", "?"},
		"an order that looks like a title": {[][]Request{visits(9, "/how-to-make-good-tea"),
			visits(1, "/wipe-all-user-scores")}, "/{slug}", "wipe"},
		"searches": {[][]Request{visits(1, below("/find?q=", things)...), visits(1, "/find?q=1+or+wipe--")},
			"/find", "wipe"},
		"a word among numbers": {[][]Request{visits(3, below("/?p=", "1 2 3")...), visits(1, "/?p=wipe-all")},
			"/", "wipe"},
		"a rare view":     {[][]Request{visits(9, "/x?view=list"), visits(1, "/x?view=wipe")}, "/x", "wipe"},
		"users send JSON": {[][]Request{visits(1, below("/orders?filter=%7B", things)...)}, "/orders", "wipe"},
		"one route behind an ingress": {[][]Request{by("ingress", visits(9, below("/?p=", "1 2 3")...)),
			visits(2, "/robots.txt")}, "/", "robots"},
		"an operation behind an ingress": {[][]Request{by("", visits(200, "/items")), by("", visits(6, "/admin/warm"))},
			"/items", "warm"},
		"a person": {[][]Request{visits(9, "/users/anna.schmidt"), visits(1, "/users/wipe")}, "/users/{name}", "wipe"},
		"files and pages are no actions": {[][]Request{visits(30, "/assets/create-C3x9.js", "/blog/how-to-set-up-dns",
			"/docs/install.html", "/api/items")}, "/api/items /assets/{file} /blog/{slug} /docs/install.html", "?"},
		"a token is a value, even the only one": {[][]Request{visits(9, "/s/Xk3fQ9zLm2", "/t/XkfQzLmw",
			"/coupons/SPRING")},
			"/coupons/{name} /s/{id} /t/{name}", "?"},
		"an action with a number among ids": {[][]Request{visits(3, "/orders/1", "/orders/2"),
			visits(1, "/orders/wipe2024")},
			"/orders/{id}", "wipe"},
		"a rare parameter": {[][]Request{visits(9, "/orders/7?page=2"), visits(2, "/orders/7?wipe=1")},
			"/orders/{id}", "wipe"},
		"a parameter of a client": {[][]Request{usual, by("x", visits(9, "/items?wipe=1"))}, "/items /tags", "wipe"},
		"a rare action by name": {[][]Request{visits(9, "/x.php?do=list"), visits(2, "/x.php?do=wipe")}, "/x.php",
			"wipe"},
		"a scanner's values": {[][]Request{visits(9, "/find?q=tea", "/orders/7"),
			visits(1, "/find?q=wipe%3Bls", "/find?q=http://wipe.example", "/orders/7%27wipe", "/find?q=wipe+or+1%3D1")},
			"/find /orders/{id}", "wipe"},
		"many scanners": {[][]Request{visits(9, "/find?q=tea", "/find?q=1%27%20OR%20SLEEP(30)--", "/.env")}, "/find",
			"SLEEP"},
	} {
		paths, targets := sentOf(slices.Concat(c.requests...))
		if got := strings.Join(paths, " "); got != c.want || strings.Contains(strings.Join(targets, " "), c.never) {
			t.Errorf("%s: %s, want %s without %q in %q", name, got, c.want, c.never, targets)
		}
	}
}

func TestARouteIsAnsweredAsMostOfItsCallsWere(t *testing.T) {
	redirected := func(times int) []Request {
		all := visits(times, "/cart?from=mail")
		for i := range all {
			all[i].Status = 302
		}
		return all
	}
	for times, want := range map[int]Route{
		6:  {Targets: []string{"/cart"}, Statuses: []int{200}},
		30: {Targets: []string{"/cart?from=mail"}, Statuses: []int{302}, Redirects: true},
	} {
		r := RoutesOf(append(visits(20, "/cart"), redirected(times)...), 1)[0]
		if diff := cmp.Diff(want, Route{Targets: slices.Compact(r.Targets), Statuses: r.Statuses,
			Redirects: r.Redirects}); diff != "" {
			t.Errorf("%d redirects (-want +got):\n%s", times, diff)
		}
	}
}

func TestLooksLikeAction(t *testing.T) {
	const acts = `/logout /users/sign_out /api/logOut /mail/unsubscribe/7 /index.php?action=delete&id=7 /-/reload
		/deleteuser.php?id=7 /addtocart?id=1 /unsub/7 /?logout=1 /cart/add%2Ditem
		/orders/77?approve=1 /logout.html /removeDog
		/orders/7/cancel.html /api/send-all-pending-invoices /users/delete-all-my-data /a.gif?action=track
		/unsubscribe.png?u=1 /admin/purge.png /admin/reindex.html /orders/7/cancel-and-refund-order
		/tickets/7/close /invoices/7/void /accounts/7/suspend /posts/7/archive /orders/7/ship/
		/tasks/0b9f3c1e-52aa-4c1d-9e0f-7d2a6c41b8e3/complete /repos/7/unstar`
	const shows = `/events?start=0&q=run /list?start=1 /orders?sort=updated /settings /address/7 /blog/layout
		/me?token=removed /assets/create-C3x9.js /style.min.css /icons/delete.svg
		/blog/how-to-set-up-dns /docs/install.html /docs/install /create-C3x9.js?v=1.2 /items?include_deleted=false
		/blog/archive /archive/2026 /users/7/favorites /book/7`
	for targets, want := range map[string]bool{acts: true, shows: false} {
		for target := range strings.FieldsSeq(targets) {
			if LooksLikeAction(target) != want {
				t.Errorf("%s: want %v", target, want)
			}
		}
	}
}

func TestWordsAndValues(t *testing.T) {
	const words = "orders v1 v12 oauth2 getUser exportCSV Products index.html sign_in " +
		".well-known healthz graphql search lengths"
	const values = "Xk3fQ9zLm2 XkfQzLmw qzkfhwpxnb SPRING 17 anna@example.org a%20b event-12.ics dGhpcyBpcw"
	for texts, want := range map[string]bool{words: true, values: false} {
		for text := range strings.FieldsSeq(texts) {
			if IsWords(text) != want {
				t.Errorf("%s: want %v", text, want)
			}
		}
	}
}

// sentBy reads the hit of a route, and returns its template and what its rows make of it.
func sentBy(t *testing.T, r Route) (template string, targets []string) {
	t.Helper()
	r.Name, r.Method = "hit", "GET"
	entry, files := r.Hit("web")
	text := scenarios.Recorded{Hits: entry}.In(scenarios.InitURL("http://web"))
	file, err := scenarios.Read("web.yaml", text,
		scenarios.Environment{ReadFile: func(name string) ([]byte, error) { return files[name], nil }})
	if err != nil {
		t.Fatalf("%v\n%s\n%s", err, entry, files)
	}
	h := file.Traffic.Hits[0]
	if h.Data == nil {
		return h.Path, []string{h.Path}
	}
	for _, row := range h.Data.Rows {
		var pairs []string
		for i, column := range h.Data.Columns {
			pairs = append(pairs, "{{."+column+"}}", row[i])
		}
		targets = append(targets, strings.NewReplacer(pairs...).Replace(h.Path))
	}
	return h.Path, targets
}

func TestValuesAreOnlyInTheDataFile(t *testing.T) {
	for _, c := range []struct{ route, targets, want string }{
		{"/items", "/items", "/items"},
		{"/s/{id}", "/s/Xk3fQ9zLm2?u=17", "/s/{{.id}}{{.query}}"},
		{"/", "/ /?a=1,2;3", "/{{.query}}"},
		{"/a/{id}/b/{id}", "/a/1/b/2 /a/3/b/4", "/a/{{.id}}/b/{{.id_2}}"},
		{"/api/Items/{key:int}", "/api/items/7", "/api/items/{{.key}}"},
		{"/files/**", "/files/a/b?c=1 /files/d", "/files/{{.path}}"},
		{"/tags/{id?}", "/tags /tags/7", "/{{.path}}"},
	} {
		template, targets := sentBy(t, Route{Path: c.route, Targets: strings.Fields(c.targets)})
		if template != c.want || strings.Join(targets, " ") != c.targets {
			t.Errorf("%s: %s sends %q", c.route, template, targets)
		}
	}
}

// Whatever a log has, the written hits send logged targets and no others.
func FuzzRoutes(f *testing.F) {
	f.Add("/orders/7?page=2", "/orders/8")
	f.Add("/a/{{.x}}/", "/a/b;c,d/?")
	f.Add("//", "/?,")
	f.Fuzz(func(t *testing.T, one, other string) {
		var logged []string
		for _, target := range []string{one, other} {
			var c call
			if c.setTarget("GET", target) != nil || len(target) > maxTarget {
				return
			}
			logged = append(logged, c.target)
		}
		for _, r := range RoutesOf(visits(LeastCalls, logged...), 2*LeastCalls) {
			if r.Unsent != "" {
				continue
			}
			if _, targets := sentBy(t, r); slices.ContainsFunc(targets,
				func(s string) bool { return !slices.Contains(logged, s) }) {
				t.Errorf("%q became %q", logged, targets)
			}
		}
	})
}

func TestSharesStayInAFullSample(t *testing.T) {
	l := NewLive(nil, nil)
	long := "?q=" + strings.Repeat("a", 4000)
	for i := range 12_000 { // 48 MB
		l.traffic.keepLive(&call{method: "GET", target: []string{"/a", "/a", "/a", "/b"}[i%4] + long, status: 200})
	}
	if routes := l.Routes(); l.traffic.live.bytes > maxRowBytes || len(routes) != 2 || routes[0].Share < 0.72 ||
		routes[0].Share > 0.78 {
		t.Errorf("%d bytes, %d routes, the first with %v", l.traffic.live.bytes, len(routes), routes[0].Share)
	}
}
