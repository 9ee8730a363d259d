package recorded

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func har(entries ...string) string {
	return "{\n" + `"log": {"version": "1.2", "pages": null, "entries": [` + strings.Join(entries, ",\n") + "]}}\n"
}

// harCall takes more members of the request, the response and the entry, each after a comma.
func harCall(method, url, request, response, entry string) string {
	return fmt.Sprintf(`{"startedDateTime": "2026-03-02T10:00:00Z", "request": {"method": %q, "url": %q%s}, "response": {"status": 200%s}%s}`,
		method, url, request, response, entry)
}

func get(url string) string { return harCall("GET", url, "", "", "") }

func post(path, kind, text string) string {
	return harCall("POST", "http://shop.test"+path, `, "postData": {"mimeType": `+jsonText(kind)+`, "text": `+jsonText(text)+`}`, "", "")
}

func postBase64(path, text string) string {
	return harCall("POST", "http://shop.test"+path, `, "postData": {"encoding": "base64", "text": "`+base64.StdEncoding.EncodeToString([]byte(text))+`"}`, "", "")
}

func multipartOf(boundary, name, value string) string {
	return fmt.Sprintf("--%s\r\nContent-Disposition: form-data; name=%q\r\n\r\n%s\r\n--%[1]s--\r\n", boundary, name, value)
}

// wantBrowsersRate also wants the rate to be assumed, because one browser does not show the load of a service.
func (r result) wantBrowsersRate(t *testing.T, want float64) {
	t.Helper()
	if r.soak() != want || !r.AssumedRate {
		t.Errorf("the soak has %v/s, want %v/s; assumed: %v", r.soak(), want, r.AssumedRate)
	}
}

func TestHostOfHAR(t *testing.T) {
	site, images := []string{get("http://shop.test/"), get("http://shop.test/api/items")}, slices.Repeat([]string{get("http://cdn.shop.test/p.png")}, 18)
	for name, c := range map[string]struct {
		entries []string
		options Options
	}{
		"the first call":          {entries: slices.Concat(site, images)},
		"the URL":                 {entries: slices.Concat(images, site), options: Options{URL: "http://shop.test"}},
		"--host":                  {entries: slices.Concat(images, site), options: Options{URL: "http://127.0.0.1", Host: "SHOP.test"}},
		"the first document":      {entries: slices.Concat(images, site[1:], []string{harCall("GET", "http://shop.test/", "", `, "content": {"mimeType": "text/html"}`, "")})},
		"the referer":             {entries: slices.Concat(images[1:], []string{harCall("GET", "http://cdn.shop.test/", `, "headers": [{"name": "Referer", "value": "http://shop.test/"}]`, "", "")}, site)},
		"a URL that is not in it": {entries: slices.Concat(site, images), options: Options{URL: "http://127.0.0.1:8080"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := initFrom(t, c.options, har(c.entries...))
			r.wantRequests(t, "GET /", "GET /api/items")
			r.wantBrowsersRate(t, 2)
			r.wantNotes(t, "those to shop.test", "18 of 20 calls are left out: they went to other hosts: cdn.shop.test")
		})
	}
}

func TestWhatTheServerNeverSaw(t *testing.T) {
	const logo = "http://shop.test/logo.png"
	r := initFrom(t, Options{}, har(get("http://shop.test/api"), get("data:image/png;base64,AAAA"),
		harCall("GET", logo, "", "", `, "_fromCache": "memory"`), harCall("GET", logo, "", "", `, "_fetchType": "Disk Cache"`),
		harCall("GET", logo, "", `, "content": {"size": 9}, "_transferSize": 0`, ""), harCall("GET", logo, "", `, "content": {"size": 9}, "bodySize": 0`, "")))
	r.wantRequests(t, "GET /api")
	r.wantBrowsersRate(t, 1)
	r.wantNotes(t, "4 of 6 calls are left out: the browser answered them itself", "1 of 6 calls are left out: they are not HTTP: data")
}

func TestBodiesStayAsTheyWereSent(t *testing.T) {
	params := func(kind, list string) string {
		return harCall("POST", "http://shop.test/a", `, "postData": {"mimeType": "`+kind+`", "params": [`+list+`]}`, "", "")
	}
	const form = "multipart/form-data; boundary="
	long := strings.Repeat("{{a}}\r\n", 500)
	for name, c := range map[string]struct{ entries, bodies, types []string }{
		"params without text":        {entries: []string{params(formType, `{"name": "item", "value": 7}, {"name": "count", "value": "2"}`)}, bodies: []string{"item=7&count=2"}},
		"params, escaped or not":     {entries: []string{params(formType, `{"name": "a%5Bb%5D", "value": "R&D 5%"}`)}, bodies: []string{"a%5Bb%5D=R%26D+5%25"}},
		"params of a multipart form": {entries: []string{params(form+"AAA", `{"name": "note", "value": "one"}`)}, bodies: []string{multipartOf("AAA", "note", "one")}},
		"two boundaries": {entries: []string{post("/a", form+"AAA", multipartOf("AAA", "note", "one")), post("/a", form+"BBB", multipartOf("BBB", "note", "two"))},
			bodies: []string{multipartOf("AAA", "note", "one"), multipartOf("BBB", "note", "two")}, types: []string{form + "AAA", form + "BBB"}},
		"base64":       {entries: []string{postBase64("/a", "item=7")}, bodies: []string{"item=7"}},
		"binary":       {entries: []string{postBase64("/a", "\xff{{{\r\n\x00")}, bodies: []string{"\xff{{{\r\n\x00"}},
		"two binaries": {entries: []string{postBase64("/a", "\xff\r"), postBase64("/a", "\xfe{{")}, bodies: []string{"\xff\r", "\xfe{{"}},
		"braces":       {entries: []string{post("/a", "text/plain", "{{{.hit}} \u2028")}, bodies: []string{"{{{.hit}} \u2028"}},
		"long":         {entries: []string{post("/a", "text/plain", long)}, bodies: []string{long}},
	} {
		var bodies, types []string
		for _, s := range initFrom(t, Options{Writes: true}, har(c.entries...)).sent(t) {
			bodies, types = append(bodies, s.body), append(types, s.headers["content-type"])
		}
		if !slices.Equal(bodies, c.bodies) || c.types != nil && !slices.Equal(types, c.types) {
			t.Errorf("%s: bodies %q of the types %q, want %q", name, bodies, types, c.bodies)
		}
	}
	r := initFrom(t, Options{}, har(get("http://shop.test/"), harCall("POST", "http://shop.test/b", `, "bodySize": 9`, "", ""), params(form+"A", `{"name": "f", "fileName": "a.png"}`)))
	r.wantRequests(t, "GET /")
	r.wantNotes(t, "2 of 3 calls are left out: the file does not have their whole body: POST /a, POST /b")
}

func TestHeadersOfAHit(t *testing.T) {
	with := func(headers string) string {
		return harCall("GET", "http://shop.test/a", `, "headers": [`+headers+`]`, "", "")
	}
	r := initFrom(t, Options{}, har(with(`{"name": "X-Shop", "value": "a"}, {"name": "Range", "value": "bytes=0-1"}`), with(`{"name": "x-shop", "value": "b"}`), with("")))
	if got := fmt.Sprint(r.sent(t)[0].headers, r.sent(t)[1].headers); got != "map[x-shop:a] map[x-shop:b]" {
		t.Error(got)
	}
	r.wantNotes(t, "2 of 3 calls gain or lose these headers, because all requests of one kind get the same headers: range, x-shop")
}
