package pods

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// repeatedFor is a little more than the day of evidence that scan asks for.
const repeatedFor = 26 * time.Hour

// repeatedMetrics are those that scan reads, and that the Prometheus of the history keeps.
var repeatedMetrics = []string{
	"container_cpu_usage_seconds_total",
	"container_cpu_cfs_periods_total",
	"container_cpu_cfs_throttled_periods_total",
	"container_memory_working_set_bytes",
	"container_memory_rss",
	"container_memory_max_usage_bytes",
}

// scan gets all that tune gets but the test, and the history that the formulas get.
func (p *proof) scan(dir string, h history) *trial.Proposal {
	prometheus := kube.ServeSamples(p.t, h.repeated())
	_, printed := p.plimsoll(dir, "scan", "--exec", "--prometheus-url", "http://"+prometheus,
		"--as", developer, "-n", p.namespace, "--kubeconfig", p.cluster.Aged(p.t, 2*24*time.Hour))
	text, err := os.ReadFile(filepath.Join(dir, "plimsoll-report", "scan", "latest", "scan.json"))
	if err != nil {
		p.t.Fatalf("%v\n%s", err, printed)
	}
	var scanned struct{ Proposals []trial.Proposal }
	must(p.t, json.Unmarshal(text, &scanned))
	isOurs := func(proposal trial.Proposal) bool { return proposal.Name == p.workload && proposal.Missing == "" }
	ours := slices.IndexFunc(scanned.Proposals, isOurs)
	if ours < 0 {
		p.t.Fatalf("scan has no values for %s:\n%s", p.workload, printed)
	}
	return &scanned.Proposals[ours]
}

// repeated is the history again and again until now, as OpenMetrics. As in the formulas, CPU lacks the cold start.
func (h history) repeated() string {
	var text strings.Builder
	namespace, pod, _ := strings.Cut(h.pod, "/")
	labels := fmt.Sprintf("namespace=%q,pod=%q", namespace, pod)
	now := time.Now()
	for _, metric := range repeatedMetrics {
		length, counts := now.Sub(h.began), strings.HasSuffix(metric, "_total")
		if counts {
			length -= coldStart
		}
		query := fmt.Sprintf(`%s{%s,container!=""}[%.0fs]`, metric, labels, length.Seconds())
		for container, scraped := range h.scrapes(query) {
			for _, s := range repeat(scraped, counts, float64(now.Add(-repeatedFor).Unix()), float64(now.Unix())) {
				fmt.Fprintf(&text, "%s{%s,container=%q} %v %.3f\n", metric, labels, container, s.value, s.at)
			}
		}
	}
	return text.String() + "# EOF\n"
}

// scrape is a value at a time in seconds.
type scrape struct{ at, value float64 }

// repeat fills a time with the steps from one scrape to the next. A counter goes on rising.
func repeat(scraped []scrape, counts bool, from, to float64) (all []scrape) {
	last := scrape{from, scraped[0].value}
	for step := 0; last.at < to; step++ {
		all = append(all, last)
		before, after := scraped[step%(len(scraped)-1)], scraped[step%(len(scraped)-1)+1]
		last.at += after.at - before.at
		if counts {
			last.value += after.value - before.value
		} else {
			last.value = after.value
		}
	}
	return all
}

// scrapes answers a query for a range of raw samples, by container.
func (h history) scrapes(query string) map[string][]scrape {
	address := "http://" + h.prometheus + "/api/v1/query?query=" + url.QueryEscape(query)
	request, err := http.NewRequestWithContext(h.t.Context(), http.MethodGet, address, nil)
	must(h.t, err)
	reply, err := http.DefaultClient.Do(request)
	must(h.t, err)
	defer func() { must(h.t, reply.Body.Close()) }()
	var answer struct {
		Data struct {
			Result []struct {
				Metric struct{ Container string }
				Values [][2]any
			}
		}
	}
	must(h.t, json.NewDecoder(reply.Body).Decode(&answer))
	all := map[string][]scrape{}
	for _, series := range answer.Data.Result {
		container := series.Metric.Container
		if all[container] != nil || len(series.Values) < 2 {
			h.t.Fatalf("%s: %s has restarted, or has too few samples", query, container)
		}
		for _, sample := range series.Values {
			value, err := strconv.ParseFloat(fmt.Sprint(sample[1]), 64)
			must(h.t, err)
			all[container] = append(all[container], scrape{sample[0].(float64), value})
		}
	}
	return all
}
