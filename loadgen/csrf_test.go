package loadgen

import (
	"net/http"
	"testing"
	"time"
)

func TestOnlyAWriteWithACSRFTokenGetsAReferer(t *testing.T) {
	const behindProxy = "\n  headers: {Host: shop.example, X-Forwarded-Proto: https}"
	for hit, want := range map[string]string{
		`form: {csrfmiddlewaretoken: a}`:                          "https://shop.example/",
		`method: PUT, headers: {X-CSRFToken: a}`:                  "https://shop.example/",
		`form: {csrf: a}, headers: {X-Forwarded-Host: b.example}`: "https://b.example/",
		`form: {csrf: a}, headers: {referer: "https://own/"}`:     "https://own/",
		`form: {title: a}`:          "",
		`headers: {X-CSRFToken: a}`: "",
	} {
		plan := planFor(testServer(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Referer() != want || len(r.Header["Referer"]) > 1 {
				http.Error(w, r.Referer(), http.StatusForbidden)
			}
		}), 1, time.Second)
		plan = withTraffic(t, plan, behindProxy+"\n  hits: [{name: a, "+hit+"}]", nil)
		plan.Once = true
		if a := mustRun(t, plan).Answers[0]; !a.Expected {
			t.Errorf("%s: %s, want the Referer %q", hit, a.Got, want)
		}
	}
}

// tokenPerForm is a site that gives each form a token of its own, which is the path that the form is sent to.
func tokenPerForm(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost {
		if r.FormValue("token") != r.URL.Path {
			w.WriteHeader(http.StatusForbidden)
		}
		return
	}
	answer(w, `<!-- <form action="/logout"><input name="token" value="old"></form> -->
		<form action="/leave"><input name="token" value="/leave"></form>
		<FORM ACTION="https://shop.example/notes/7?a=b"><p><input name="token" value="/notes/7"></FORM>
		<form action="share"><input name="token" value="/notes/share"></form>
		<form><input name="token" value="/notes/new"></form>`)
}

func TestATokenIsTakenFromTheFormThatIsSent(t *testing.T) {
	server := planFor(testServer(t, tokenPerForm), 1, time.Second)
	for _, path := range []string{"/leave", "/notes/{{.id}}", "/notes/share", "/notes/new"} {
		plan := withTraffic(t, server, `
	hits:
		- name: v
			data: ids.csv
			steps:
				- {path: /notes/new, save: [{name: token, form: token}]}
				- {path: "`+path+`", form: {token: "{{.token}}"}}`, map[string]string{"ids.csv": "id\n7\n"})
		plan.Once = true
		if answers := mustRun(t, plan).Answers; len(answers) != 2 || !answers[1].Expected {
			t.Errorf("%s: %v", path, answers)
		}
	}
}

func TestATokenIsNotTakenFromAComment(t *testing.T) {
	const page = `<!-- <p> <input name=token value=old> --><input name=token value=new><!-- end -->`
	if got, _ := formValue([]byte(page), "token", nil); got != "new" {
		t.Errorf("got %q", got)
	}
}

func TestOnlyTheCookieOfACSRFTokenIsDecoded(t *testing.T) {
	url := testServer(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Set-Cookie"] = []string{"XSRF-TOKEN=a+b%3D", "cart=c%3D"}
		if r.Method == http.MethodPost && r.Header.Get("X-XSRF-TOKEN")+r.Header.Get("X-Cart") != "a+b=c%3D" {
			w.WriteHeader(419)
		}
	})
	plan := withTraffic(t, planFor(url, 50, 200*time.Millisecond), `
	hits:
		- name: v
			steps:
				- {save: [{name: token, cookie: XSRF-TOKEN}, {name: cart, cookie: cart}]}
				- {method: POST, headers: {X-XSRF-TOKEN: "{{.token}}", X-Cart: "{{.cart}}"}}`, nil)
	if r := wantAll(t, plan, OK, ""); r.Kinds[1].Outcomes[OK] == 0 {
		t.Errorf("no token was sent: %+v", r.Kinds)
	}
}
