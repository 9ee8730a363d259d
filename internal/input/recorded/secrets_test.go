package recorded

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/xml"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"
)

// madeUp is the secret of these tests, and madeUpJWT is made of it.
const (
	madeUp    = "MADEUP0123456789"
	madeUpJWT = "eyJ" + madeUp + ".e30." + madeUp
)

func TestNoSecretOfABodyIsWritten(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write([]byte(`{"password": "` + madeUp + `"}`)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for _, body := range []string{
		"user%5Bname%5D=ann&user%5Bpassword%5D=@", "username=ann&password1=@", "pw=%26@", "note=two words&pwd=@", multipartOf("b1", "password", "@"),
		multipartOf("b1", "data", `{"token": "@"}`), strings.TrimSuffix(multipartOf("b1", "pass", "@"), "--\r\n"),
		"<Login><Password>@</Password></Login>", `<a xmlns:w="u"><w:Password Type="t"><![CDATA[@]]></w:Password></a>`, `<a secret="@"/>`,
		`{"Name": "password", "Value": "@"}`, `[["user", "ann"], ["password", "@"]]`,
		`<field name="password" value="@"/>`, "<member><name>pass</name><value><string>@</string></value></member>",
		`{"pass":"@"}`, `{"pas\u0073word": "@"}`, `[{"a": {"userPwd": ["@"]}}]`, `[{"name": "password", "value": "@"}]`, `{"credentials": {"a": "@"}}`,
		`{"query": "mutation { logIn(name: \"a\", password: \"@\") }"}`, `{"inner": "{\"apiKey\":\"@\"}"}`, `{"a": 1}` + "\n" + `{"secret": "@"}`,
		"data=" + url.QueryEscape(`{"otp": "@"}`), "name: ann\npassword: @\n", `{"a": "` + madeUpJWT + `"}`, `{"db": "postgres://ann:@@db/x"}`,
		"state=" + base64.URLEncoding.EncodeToString([]byte(`{"token":"`+madeUp+`"}`)), "\x82\xa8password\xb0@", packed.String(),
		strings.Join(strings.Split(`{"password":"`+madeUp+`"}`, ""), "\x00") + "\x00", // UTF-16 without a mark
	} {
		if body != packed.String() {
			body = strings.Replace(strings.Replace(body, "%40", madeUp, 1), "@", madeUp, 1)
		}
		r := initFrom(t, Options{Writes: true}, har(postBase64("/a", body), post("/a", "text/plain", "harmless")))
		hasOnlyHarmless := len(r.Files) == 1 && strings.Contains(r.everything(), `{"body":"harmless"}`)
		if strings.Contains(r.everything(), madeUp) || !hasOnlyHarmless ||
			strings.Join(r.Variables, " ") != "BODY_POST_A" {
			t.Errorf("%q gives\n%s", body, r.Hits)
		}
	}
}

// The fields of a log-in may have any names.
func TestNoBodyOfALogInIsWritten(t *testing.T) {
	for _, path := range []string{"/login/", "/login.php", "/api/sessions"} {
		r := initFrom(t, Options{Writes: true}, har(post(path, "text/plain", "u=ann&p="+madeUp)))
		if strings.Contains(r.everything(), madeUp) {
			t.Errorf("%s gives\n%s", path, r.Hits)
		}
	}
}

func TestHarmlessBodiesStay(t *testing.T) {
	for _, body := range []string{`{"max_tokens": 256, "key": "color", "author": "ann", "pageToken": "", "auth": null}`, "item=7&passengers=2", "<a><name>tea</name></a>", "Basic things"} {
		if got := initFrom(t, Options{Writes: true}, har(post("/a", "text/plain", body))).sent(t)[0].body; got != body {
			t.Errorf("%q became %q", body, got)
		}
	}
}

func TestNoSecretOfAHeaderIsWritten(t *testing.T) {
	for name, value := range map[string]string{"X-JWT-Assertion": madeUp, "X-Auth": madeUp, "X-Auth-Key": madeUp, "Cookie": "a=" + madeUp, "X-Shop-Key": madeUp,
		"X-Who": madeUpJWT, "X-Odd": madeUp + madeUp, "X-Next": "/a?token=" + madeUp, "X-Pass-On": "Bearer " + madeUp} {
		r := initFrom(t, Options{}, har(harCall("GET", "http://shop.test/", `, "headers": [{"name": "`+name+`", "value": "`+value+`"}, {"name": "Tenant", "value": "a"}]`, "", "")))
		if strings.Contains(r.everything(), madeUp) || len(r.Variables) != 1 || r.sent(t)[0].headers["tenant"] != "a" {
			t.Errorf("%s gives\n%s", name, r.Hits)
		}
	}
}

func TestSecretsInTargets(t *testing.T) {
	for _, c := range []struct{ target, want, note string }{
		{"/cart;jsessionid=" + madeUp + ";v=2/x", "/cart;v=2/x", "removed: jsessionid"},
		{"/go?next=%2Fa%3Ftoken%3D" + madeUp + "&a=1", "/go?next=removed&a=1", "removed: next"},
		{"/go?next=%252Fa%253Ftoken%253D" + madeUp, "/go?next=removed", "removed: next"},
		{"/a?x=1;api_key=" + madeUp, "/a?x=removed", "removed: x"},
		{"/a?user%5Bpassword%5D=" + madeUp + "&code=" + madeUp, "/a?user%5Bpassword%5D=removed&code=removed", "removed: code, user[password]"},
		{"/a?" + madeUpJWT, "/a?removed", "a token"},
		{"/f/" + madeUpJWT, "/f/removed", "a token after /f"},
		{"/magic/MQ/" + madeUp, "/magic/MQ/removed", "removed: magic"},
		{"/find?email=ann%2Ba%40example.test", "/find?email=someone%40example.com", "e-mail address in their path or query, which is now someone@example.com: email"},
		{"/users/ann@example.test/logo@2x.png", "/users/someone@example.com/logo@2x.png", "after /users"},
		{"/p?code=A17&key=color&max_tokens=5", "/p?code=A17&key=color&max_tokens=5", "could mean a secret: code, key, max_tokens"},
		{"/p?code=SAVE2026", "/p?code=removed", "removed: code. --not-secret NAME keeps one"},
		{"/p?pageToken=Cg4", "/p?pageToken=Cg4", ""},
		{"/a?consumer_key=" + madeUp + madeUp + "&sort_key=price", "/a?consumer_key=removed&sort_key=price", "removed: consumer_key"},
		{"/bot123456789:AAH" + madeUp + madeUp + "/getMe", "/removed/getMe", "a token"},
		{"/(S(" + madeUp + madeUp + "))/p.aspx", "/removed/p.aspx", "a token"},
		{"/new-password/abcdefghijklmnopqrstu", "/new-password/removed", "removed: new-password"},
		{"/api/token/123456789012345", "/api/token/removed", "removed: token"},
		{"/presets/a/1920x392x0x412x1920", "/presets/a/1920x392x0x412x1920", ""},
		{"/auth/realms/shop/sessions/12345678", "/auth/realms/shop/sessions/12345678", ""},
	} {
		r := initFrom(t, Options{NotSecret: []string{"PAGETOKEN"}}, common(0, "GET "+c.target, 200)+common(0, "POST "+c.target, 200))
		r.wantRequests(t, "GET "+c.want)
		r.wantNotes(t, c.note)
		if strings.Contains(strings.ToUpper(r.everything()), madeUp) {
			t.Errorf("%s gives\n%s", c.target, r.everything())
		}
	}
	if got, note := WithoutSecrets("http://shop.test?a=1&token="+madeUp, nil); got != "http://shop.test?a=1&token=removed" || !strings.Contains(note, "token") {
		t.Errorf("%s: %s", got, note)
	}
}

// FuzzSecrets checks that a password is found in every encoding, whatever it and the field before it hold.
func FuzzSecrets(f *testing.F) {
	f.Add("ann", "a&b")
	f.Add("<\"{%", "\r\n--")
	f.Fuzz(func(t *testing.T, other, password string) {
		if !utf8.ValidString(other+password) || strings.Contains(other+password, "b1") {
			t.Skip("the input is no text, or it holds the boundary")
		}
		password = madeUp + password
		inXML := func(text string) string {
			var b strings.Builder
			_ = xml.EscapeText(&b, []byte(text)) // to memory
			return b.String()
		}
		inJSON := jsonText(map[string]string{"a": other, "password": password})
		for _, body := range []string{inJSON, jsonText([]string{inJSON}), url.Values{"a": {other}, "password": {password}}.Encode(), url.Values{"a": {inJSON}}.Encode(),
			"<l><a>" + inXML(other) + "</a><password>" + inXML(password) + "</password></l>",
			strings.TrimSuffix(multipartOf("b1", "a", other), "--b1--\r\n") + multipartOf("b1", "password", password)} {
			c := call{method: "POST", target: "/", body: body}
			if newSecrets(nil).cleanRest(&c); c.body != "" {
				t.Errorf("the password stays in %q", body)
			}
		}
	})
}
