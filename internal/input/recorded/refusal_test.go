package recorded

import (
	"fmt"
	"strings"
	"testing"
)

// recordingsOf returns the same requests, such as "GET /items", in each kind of recording.
func recordingsOf(requests ...string) map[string]string {
	var entries []string
	texts := map[string]string{"OpenAPI": "openapi: 3.0.0\npaths:\n"}
	for i, request := range requests {
		method, target, _ := strings.Cut(request, " ")
		entries = append(entries, harCall(method, "http://shop.test"+target, "", "", ""))
		texts["log"] += strings.TrimSpace(common(i, request, 200)) + ` "-" "` + browser + "\"\n"
		texts["curl"] += fmt.Sprintf("curl -X %s 'http://shop.test%s'\n", method, target)
		texts["OpenAPI"] += fmt.Sprintf("  '%s': {%s: {}}\n", target, strings.ToLower(method))
	}
	texts["HAR"] = har(entries...)
	return texts
}

func TestNoRecordingSendsAWriteOrAnActionUnasked(t *testing.T) {
	for name, text := range recordingsOf("GET /items", "POST /orders", "DELETE /addresses/4", "GET /orders/7/cancel",
		"GET /admin/users/3/delete", "HEAD /unsubscribe?list=1", "GET /items/1?_method=PUT",
		"GET /graphql?query=mutation%7Bwipe%7D", "GET /actuator/shutdown") {
		t.Run(name, func(t *testing.T) {
			r := initFrom(t, Options{}, text)
			r.wantRequests(t, "GET /items")
			r.wantNotes(t, "they look like actions", "GET /orders/{id}/cancel")
			want := []string{"GET /items", "POST /orders", "DELETE /addresses/4"}
			if name == "log" { // a log has no bodies
				want = want[:1]
			}
			initFrom(t, Options{Writes: true}, text).wantRequests(t, want...)
		})
	}
}

func TestAHeaderCanMakeAWriteOfAGet(t *testing.T) {
	const commands = "curl shop.test/a\ncurl shop.test/b -H 'x-http-method-override: delete'"
	initFrom(t, Options{}, commands).wantRequests(t, "GET /a")
}

func TestALogsAttacksAreLeftOut(t *testing.T) {
	r := initFrom(t, Options{}, common(0, "GET /a?q=tea", 200)+common(1, "GET /a?q=1%27%20OR%20SLEEP(30)--", 200))
	r.wantRequests(t, "GET /a?q=tea")
	r.wantNotes(t, "1 of 2 calls are left out: they look like attacks")
}

func TestAHealthCheckGetsNoShare(t *testing.T) {
	recordings := recordingsOf("GET /tickets", "GET /pets/7/health", "GET /healthz", "GET /api/v1/health",
		"GET /health/live", "GET /ready", "GET /actuator/health/liveness")
	for name, text := range recordings {
		t.Run(name, func(t *testing.T) {
			r := initFrom(t, Options{}, text)
			r.wantRequests(t, "GET /tickets", "GET /pets/7/health")
			r.wantNotes(t, "5 of 7 calls are left out: they are probes")
		})
	}
	// Only the requests of users can show that these paths are more than probes.
	recordings = recordingsOf("GET /tickets", "GET /ping", "GET /v2/status")
	initFrom(t, Options{}, recordings["OpenAPI"]).wantRequests(t, "GET /tickets")
	initFrom(t, Options{}, recordings["HAR"]).wantRequests(t, "GET /tickets", "GET /ping", "GET /v2/status")
}
