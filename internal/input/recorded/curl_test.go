package recorded

import (
	"strings"
	"testing"
)

func TestCurl(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "body.txt", "a=1\r\nb")
	for _, c := range []struct{ command, request, body, header string }{
		{command: "$ curl -sSL shop.test/a?b=1 | jq .", request: "GET /a?b=1"},
		{command: "curl -XPUT --url=https://shop.test:8443/a -d a=1 -d b=2", request: "PUT /a", body: "a=1&b=2",
			header: "content-type: " + formType},
		{command: "curl -G shop.test/a?x=1 -d y=2 --data-urlencode 'q=R&D'", request: "GET /a?x=1&y=2&q=R%26D"},
		{command: "curl -I --no-location shop.test", request: "HEAD /"},
		{command: `curl shop.test --json "{\"a\": \"\$1\n\"}"`, request: "POST /", body: `{"a": "$1\n"}`, header: "accept: application/json"},
		{command: "curl 'http://shop.test/' \\ \n  -H 'content-type: text/plain' \\\n  --data-raw $'it\\'s 5%\\r\\n\\u00e9'", request: "POST /", body: "it's 5%\r\né", header: "content-type: text/plain"},
		{command: "curl ^\"http://shop.test/?a=1^&b=^%^20^\" ^\n  --data-raw ^\"^{^\\^\"a^\\^\":^\\^\"$b^\\^\"^}^\"", request: "POST /?a=1&b=%20", body: `{"a":"$b"}`},
		{command: "curl.exe http://shop.test/ `\n -A test/1", request: "GET /", header: "user-agent: test/1"},
		{command: "curl shop.test -d @body.txt", request: "POST /", body: "a=1b"},
		{command: "curl shop.test --data-binary @body.txt", request: "POST /", body: "a=1\r\nb"},
		{command: "curl shop.test/a -T body.txt", request: "PUT /a", body: "a=1\r\nb"},
		{command: `curl shop.test -F 'note="one"'`, request: "POST /", body: multipartOf("plimsoll-boundary-7d1c0e52", "note", "one")},
		{command: "#!/bin/sh\nBASE=https://shop.test\ncurl \"${BASE}/a\" -H 'Host: b.test'", request: "GET /a",
			header: "host: b.test"},
		{command: "```sh\ncurl \"$URL/a\"\n```", request: "GET /a"},
	} {
		r := initFrom(t, Options{Writes: true}, c.command)
		s := r.sent(t)[0]
		name, value, _ := strings.Cut(c.header, ": ")
		if s.request != c.request || s.body != c.body || s.headers[name] != value || !r.AssumedRate {
			t.Errorf("%s\ngives %+v", c.command, s)
		}
	}
}

func TestCurlKeepsNoSecret(t *testing.T) {
	t.Setenv("TENANT", madeUp)
	for command, variables := range map[string]string{
		"curl -u ann:" + madeUp + " shop.test -b a=" + madeUp:         "AUTHORIZATION COOKIE",
		"curl http://ann:" + madeUp + "@shop.test":                    "AUTHORIZATION",
		`curl shop.test -H "Tenant: $TENANT" -d "a=$(cat b)"`:         "BODY_POST TENANT",
		"TOKEN=" + madeUp + "\ncurl shop.test -H \"X-Who: ${TOKEN}\"": "X_WHO",
		"curl shop.test/login -d '" + madeUp + "'":                    "BODY_POST_LOGIN",
	} {
		r := initFrom(t, Options{Writes: true}, command)
		if strings.Contains(r.everything(), madeUp) || strings.Join(r.Variables, " ") != variables {
			t.Errorf("%s\ngives %v\n%s", command, r.Variables, r.Hits)
		}
	}
}

func TestCurlInPlaceOfAFile(t *testing.T) {
	traffic, err := Read([]string{"curl -k https://shop.test/a", "curl https://shop.test/b -d a=1"}, nil, Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := readBack(t, traffic)
	if err != nil {
		t.Fatal(err)
	}
	r.wantRequests(t, "GET /a")
	r.wantNotes(t, "1 of 2 calls are left out: they may change something: POST /b. --writes",
		"not taken over: --insecure")
}
