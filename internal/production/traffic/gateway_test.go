package traffic

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

func TestOnlyTheLinesOfAPodAreTaken(t *testing.T) {
	pod := Pod{Address: "10.0.0.2:80", Started: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)}
	const now, earlier = "2026-03-02T10:00:00Z ", "2026-03-01T10:00:00Z "
	for line, want := range map[string]bool{
		now + `"GET / HTTP/1.1" 200 7 "web@kubernetes" "http://10.0.0.2:80" 2ms`:     true,
		now + `"GET / HTTP/1.1" 200 [shop-web-80] [] 10.0.0.2:80 512`:                true,
		now + `{"RequestPath":"/","ServiceAddr":"10.0.0.2:80"}`:                      true,
		now + `{"RequestPath":"/","ServiceAddr":"110.0.0.2:80"}`:                     false,
		now + `{"ClientAddr":"10.0.0.2:8012","ServiceAddr":"10.0.0.3:80"}`:           false,
		now + `"GET /?to=http://10.0.0.2:80 HTTP/1.1" 200 "http://10.0.0.3:80"`:      false,
		earlier + `"GET / HTTP/1.1" 200 7 "old@kubernetes" "http://10.0.0.2:80" 2ms`: false,
	} {
		if pod.hasServed(line) != want {
			t.Errorf("want %v for %s", want, line)
		}
	}
}

func TestAListOfRoutesIsNoAccessLog(t *testing.T) {
	seen := lookBehindGateway(t, "LOG [RouterExplorer] Mapped {/ships, GET} route +1ms", 1)
	if seen.Covered() != 1 || !strings.Contains(seen.Source, "traefik") || seen.AsksForLogin {
		t.Errorf("%+v", seen)
	}
}

func TestTheGatewayDoesNotHideTheWritesOfAPod(t *testing.T) {
	seen := lookBehindGateway(t, `{"method":"POST","path":"/ships","status":201}`, 900)
	if seen.Covered() != 0 || strings.Contains(seen.Source, "traefik") {
		t.Errorf("%+v", seen)
	}
}

func TestTheLogOfAPodShowsALogin(t *testing.T) {
	if seen := lookBehindGateway(t, `{"method":"GET","path":"/ships","status":401}`, 20); !seen.AsksForLogin {
		t.Errorf("%+v", seen)
	}
}

func TestTheDefaultLogsOfGatewaysAreLearned(t *testing.T) {
	stamp := time.Now().Add(-time.Minute).Format(time.RFC3339) + " "
	for program, line := range map[string]string{
		"ingress-nginx": `203.0.113.7 - - [02/Mar/2026:10:00:00 +0000] "GET /ships HTTP/1.1" 200 512 ` +
			`"-" "Mozilla/5.0" ` +
			`87 0.004 [shop-web-80] [] 10.0.0.2:80 512 0.004 200 ID`,
		"Envoy Gateway": `{":authority":"shop.example:8443","bytes_received":0,"bytes_sent":512,` +
			`"connection_termination_details":null,"downstream_local_address":"10.0.0.9:10080",` +
			`"downstream_remote_address":"203.0.113.7:51234","duration":4,"method":"GET","protocol":"HTTP/1.1",` +
			`"requested_server_name":null,"response_code":200,"response_code_details":"via_upstream",` +
			`"response_flags":"-",` +
			`"route_name":"httproute/shop/web/rule/0/match/0/shop_example","start_time":"2026-03-02T10:00:00.000Z",` +
			`"upstream_cluster":"httproute/shop/web/rule/0","upstream_host":"10.0.0.2:80",` +
			`"upstream_local_address":"10.0.0.9:40000","upstream_transport_failure_reason":null,` +
			`"user-agent":"Mozilla/5.0",` +
			`"x-envoy-origin-path":"/ships","x-envoy-upstream-service-time":null,"x-forwarded-for":"203.0.113.7",` +
			`"x-request-id":"ID"}`,
	} {
		var lines strings.Builder
		for i := range 100 {
			lines.WriteString(stamp + strings.Replace(line, "ID", fmt.Sprintf("%032x", i), 1) + "\n")
		}
		log := func(context.Context) (io.ReadCloser, error) {
			return io.NopCloser(strings.NewReader(lines.String())), nil
		}
		ofIngress := func(host, target string) (string, bool) { return target, host == "" || host == "shop.example" }
		g := Gateway{[]GatewayPod{{program, log}}, ofIngress}
		w := Workload{Gateway: func(context.Context) (Gateway, error) { return g, nil }}
		read, _, err := w.readGateway(t.Context(), []Pod{{Address: "10.0.0.2:80"}})
		if err != nil || read.Calls() != 100 || len(read.Routes()) != 1 || read.Routes()[0].Path != "/ships" {
			t.Errorf("%s: %d requests, routes %+v, %v", program, read.Calls(), read.Routes(), err)
		}
	}
}

// lookBehindGateway sees a Pod that has logged a line so many times. Its gateway has logged 100 reads.
func lookBehindGateway(t *testing.T, line string, times int) Seen {
	stamp := time.Now().Add(-time.Minute).Format(time.RFC3339) + " "
	pod := Pod{Address: "10.0.0.2:80", Containers: []string{"app"}, Serving: "app"}
	pod.Log = func(context.Context, string) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader(strings.Repeat(stamp+line+"\n", times))), nil
	}
	log := func(context.Context) (io.ReadCloser, error) {
		const line = `{"RequestMethod":"GET","RequestPath":"/ships","DownstreamStatus":200,"ServiceAddr":"10.0.0.2:80"}`
		return io.NopCloser(strings.NewReader(strings.Repeat(stamp+line+"\n", 100))), nil
	}
	g := Gateway{[]GatewayPod{{"traefik", log}}, func(_, target string) (string, bool) { return target, true }}
	w := Workload{Ready: []Pod{pod}, Gateway: func(context.Context) (Gateway, error) { return g, nil }}
	return w.Look(t.Context())
}
