package meaning

import (
	"strings"
	"testing"
)

const (
	total = "the requests per second of all Pods"
	mean  = "the requests per second of an average Pod"
)

// queries have their meaning, or a part of the reason. R is the rate of web.
var queries = [][2]string{
	{`sum(R) # all`, total},
	{`round(SUM by (app) (R), 0.001) or on() vector(0)`, total},
	{`60 * sum(R)`, "per minute of all"},
	{`sum(R * 60) * 60`, "per hour of all"},
	{`sum(increase(http_requests_total{app="web"}[5m]))`, "per 300 s of all"},
	{`sum(increase(http_requests_total{app="web"}[2m])) / 120`, total},
	{`sum(job:http_requests:rate5m{job="web"})`, total},
	{`sum(rate(http_server_requests_seconds_count{pod=~"web-.*",uri!~"/actuator.*"}[1m]))`, total},
	{`sum(irate(istio_requests_total{reporter="destination",destination_workload="web"}[1m]))`, total},
	{`avg(sum(R))`, total},
	{`avg(R)`, "a single series"},
	{`avg(sum by (pod) (R))`, mean},
	{`sum(R) / count(up{job="web"})`, mean},
	{`sum(R) / scalar(kube_deployment_spec_replicas{deployment="web"})`, mean},
	{`sum(R) / count(up)`, `"/" with count(up)`},
	{`sum(R) + 5`, `"+"`},
	{`sum(R) > bool 0`, `">"`},
	{`sum(R) or vector(100)`, `"or"`},
	{`sum(R) / 0`, "no unit"},
	{`60 / sum(R)`, "a constant"},
	{`max(R)`, "max(…)"},
	{`clamp_max(sum(R), 100)`, "clamp_max"},
	{`avg(sum by (code) (R))`, "may not be the Pods"},
	{`avg(rate(nginx_ingress_controller_requests{service="web"}[1m]))`, "may not be the Pods"},
	{`R`, "does not add up"},
	{`sum by (pod) (R)`, "does not add up"},
	{`sum(rate(http_requests_total{namespace="shop"}[1m]))`, "no matcher names web"},
	{`sum(job:http_requests:rate5m)`, "no matcher names web"},
	{`sum(R`, "not valid"},
	{`sum(http_requests_total)`, "no unit"},
	{`sum(rate(http_requests_total[1m] offset 1d))`, "offset"},
	{`sum(rate(http_requests_total{status=~"5.."}[1m]))`, "only a part"},
	{`sum(rate(http_requests_total{path!~"/health|/cart"}[1m]))`, "only a part"},
	{`sum(rate(http_requests_total{pod="web-0"}[1m]))`, "only a part"},
	{`sum(rate(http_requests_total{app=~"web|cart"}[1m]))`, "another workload"},
	{`sum(rate(http_client_requests_seconds_count[1m]))`, `"client"`},
	{`sum(rate(http_request_duration_seconds_sum[1m]))`, "something else"},
	{`sum(rate(istio_requests_total[1m]))`, "twice"},
}

func spelled(query string) string {
	return strings.ReplaceAll(query, "R", `rate(http_requests_total{app="web"}[2m])`)
}

func told(rate Rate, err error) string {
	if err != nil {
		return err.Error()
	}
	return rate.String()
}

func TestQueries(t *testing.T) {
	for _, c := range queries {
		if got := told(Reader{Workload: "web"}.Query(spelled(c[0]))); !strings.Contains(got, c[1]) {
			t.Errorf("%s: %s, want %s", c[0], got, c[1])
		}
	}
}

func TestMatchersThatNameTheWorkload(t *testing.T) {
	for want, all := range map[string][]string{
		total: {`service="web-svc"`, `service="shop-web-80@kubernetes"`, `job="shop/web"`, `host="web.example.com"`,
			`destination_service="web.shop.svc.cluster.local"`, `job="kubernetes-pods",app="web"`, `pod=~"web-[b-z2-9]{5,10}-[b-z2-9]{5}"`},
		"another workload": {`service="web-admin"`, `service="admin-web"`, `service="web-2"`, `service="staging-web-80"`, `service=~"web.*"`,
			`pod=~"web-admin-.*"`, `pod=~".*web.*"`, `job="web",app="web-admin"`, `app="web",component="worker"`, `host="admin.web.com"`},
	} {
		for _, m := range all {
			got := told(Reader{Workload: "web", Namespace: "shop"}.Query("sum(rate(http_requests_total{" + m + "}[1m]))"))
			if !strings.Contains(got, want) {
				t.Errorf("%s: %s, want %s", m, got, want)
			}
		}
	}
}

func TestMetrics(t *testing.T) {
	for name, want := range map[string]string{
		"requests-per-second": total, "cart_qps": total, "nginx.net.request_per_s": total, "rps_per_pod": mean,
		"httpRequestsPerMinute": "per minute", "http_rpm": "per minute", "requests_per_5m": "per 300 s",
		"http_requests_1m": `"1m"`, "request_time": `"time"`, "login_rps": `"login"`, "cache_hits_per_second": `"cache"`,
		"request_count": "no unit", "packets-per-second": "not known to count",
	} {
		if got := told(Reader{Workload: "cart"}.Metric(name, nil)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

func FuzzQuery(f *testing.F) {
	for _, c := range queries {
		f.Add(spelled(c[0]))
	}
	f.Fuzz(func(t *testing.T, query string) {
		if rate, err := (Reader{Workload: "web"}).Query(query); err == nil && !(rate.Factor > 0) {
			t.Errorf("%+v", rate)
		}
	})
}
