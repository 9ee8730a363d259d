package kube

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// answering is a Prometheus that has one answer to every query.
func answering(status int, text string) *Prometheus {
	return &Prometheus{Base: "http://me:hunter2@127.0.0.1:1", Client: &http.Client{Transport: roundTripper(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(text))}, nil
	})}}
}

func TestTrue(t *testing.T) {
	for _, c := range []struct {
		text  string
		want  bool
		fails string
	}{
		{`{"status":"success","data":{"resultType":"vector","result":[]}}`, false, ""},
		{`{"status":"success","data":{"resultType":"vector","result":[{"metric":{"job":"web"},"value":[1,"0"]}]}}`, true, ""}, // up == 0
		{`{"status":"success","data":{"resultType":"scalar","result":[1,"0"]}}`, false, ""},
		{`{"status":"success","data":{"resultType":"scalar","result":[1,"1"]}}`, true, ""},
		{`{"status":"success","data":{"resultType":"matrix","result":[]}}`, false, "it is a matrix"},
		{`{"status":"error","error":"parse error: unexpected end"}`, false, "parse error"},
		{`<html>`, false, "bad_response"},
		{`{"status":"success","data":null}`, false, "ask Prometheus"},
	} {
		got, err := answering(http.StatusOK, c.text).True(t.Context(), "up == 0")
		if got != c.want || (err == nil) != (c.fails == "") || err != nil && !strings.Contains(err.Error(), c.fails) {
			t.Errorf("%s: %v, %v; want %v, %q", c.text, got, err, c.want, c.fails)
		}
	}
}

func TestQueryExtreme(t *testing.T) {
	var asked string
	answer := `{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1700000060,"812"]}]}}`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = r.URL.Query().Get("query")
		_, _ = io.WriteString(w, answer)
	}))
	defer server.Close()
	p := Prometheus{Client: server.Client(), Base: server.URL, Scrape: 5 * time.Second}
	from := time.Unix(1700000000, 0)
	got, err := p.QueryExtreme(t.Context(), "lag", false, from, from.Add(time.Minute))
	if want := "max(max_over_time((lag)[55s:1s] @ 1700000060.000))"; err != nil || got != 812 || asked != want {
		t.Errorf("%v, error %v, asked for %s; want 812 for %s", got, err, asked, want)
	}
	if _, err := p.QueryExtreme(t.Context(), "lag", true, from, from.Add(9*time.Second)); err == nil || !strings.Contains(err.Error(), "for 10s at least") {
		t.Errorf("a short window: error %v", err)
	}
	answer = `{"status":"success","data":{"resultType":"vector","result":[]}}`
	if _, err := p.QueryExtreme(t.Context(), "lag", true, from, from.Add(time.Minute)); err == nil || !strings.Contains(err.Error(), "it had no value") {
		t.Errorf("no value: error %v", err)
	}
}

func TestRefusedQueries(t *testing.T) {
	for want, p := range map[string]*Prometheus{
		`401: "who are you?"`: answering(http.StatusUnauthorized, "who are you?"),
		"larger than 64Mi":    answering(http.StatusOK, strings.Repeat(" ", largestAnswer+1)),
		"its address":         {Base: "http://me:hunter2@[::1"},
	} {
		if _, err := p.True(t.Context(), "up"); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want %q without the password: %v", want, err)
		}
	}
}
