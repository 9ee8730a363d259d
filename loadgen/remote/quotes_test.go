package remote

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAnAgentSendsABodyOnlyAsAQuote(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no row for anna", http.StatusNotFound)
	}))
	defer server.Close()
	var got loadgen.Quote
	plan := loadgen.Plan{Once: true, Grace: time.Minute, OnReply: func(q loadgen.Quote) { got = q }}
	plan.Traffic = scenarios.Traffic{Protocol: scenarios.HTTP1, URL: server.URL, Timeout: time.Second, MaxInFlight: 1,
		Hits: []scenarios.Hit{{Name: "user", Weight: 1, Path: "/"}}}
	r, err := newHosts(t, nil, "a").all[0](t.Context(), plan)
	if err != nil || len(r.Answers) != 1 || strings.Contains(fmt.Sprint(r), "anna") {
		t.Errorf("the result is %+v, %v", r, err)
	}
	if want := (loadgen.Quote{Hit: "user", Brief: "404", Text: "404 no row for anna"}); got != want {
		t.Errorf("the quote is %+v, want %+v", got, want)
	}
}
