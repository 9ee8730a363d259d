//go:build linux

package loadgen

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/support/scenariofile"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// The load tests of examples/loadtests, unmodified, by the real programs.
func TestRealTools(t *testing.T) {
	tier.E2E(t)
	const takes = 5 * time.Millisecond
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/work" {
			http.NotFound(w, r)
		}
		time.Sleep(takes)
	}))
	defer server.Close()
	cache, err := filepath.Abs("../.cache")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", os.Getenv("PATH")+":"+cache+"/artillery/node_modules/.bin:"+cache+"/k6/bin")
	t.Setenv("K6_NO_USAGE_REPORT", "true")
	t.Setenv("JAVA_CLASSPATH", cache+"/jmeter:/usr/share/java/xstream.jar") // see testdata/jmeter
	for _, tool := range []string{"jmeter", "locust", "artillery", "k6"} {
		t.Run(tool, func(t *testing.T) {
			_, err := exec.LookPath(tool)
			if err == nil && tool == "jmeter" {
				_, err = os.Stat(cache + "/jmeter") // Debian's JMeter opens no plan without it
			}
			if err != nil {
				t.Skipf("%v; make loadtest-tools installs it, as make e2e does", err)
			}
			file, err := scenariofile.Read("../examples/loadtests/" + tool + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			plan := planFor(server.URL, 50, 6*time.Second)
			plan.Traffic, plan.Scenario.Warmup = file.Traffic, 2*time.Second
			plan.Traffic.URL = server.URL
			r, err := Run(t.Context(), plan)
			if err != nil || len(r.Invalid) > 0 || r.Achieved < 25 { // a busy machine makes these programs late
				t.Fatalf("error %v, invalid %q, %q", err, r.Invalid, r.TooLittle)
			}
			p50, _ := r.Response.Quantile(0.5)
			if r.Outcomes[OK] != r.Hits || p50.Time < takes {
				t.Errorf("%v of %d requests, errors %v, p50 %v; want all, and p50 from %v", r.Outcomes, r.Hits, r.Errors, p50.Time, takes)
			}
			t.Logf("%.1f requests/s, p50 %v, %.2f cores", r.Achieved, p50.Time, r.Generator.Cores)
		})
	}
}
