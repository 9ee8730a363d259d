package past

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
)

// Repeat copies what one Prometheus has recorded since began into another, again and again until it fills length.
// A series that lasted throughout goes on. Any other comes and goes, as that of a new container each time.
func Repeat(t *testing.T, from, to, selector string, began time.Time, length time.Duration) {
	now := time.Now()
	period := now.Sub(began).Truncate(time.Second)
	query := url.Values{"query": {fmt.Sprintf("%s[%.0fs]", selector, period.Seconds())}}
	text, err := Call(t.Context(), http.MethodGet, from+"/api/v1/query?"+query.Encode(), nil)
	must(t, err)
	var answer struct{ Data struct{ Result model.Matrix } }
	must(t, json.Unmarshal(text, &answer))
	for _, recorded := range answer.Data.Result {
		must(t, Write(t.Context(), to, repeated(recorded, period, length)))
	}
}

func repeated(recorded *model.SampleStream, period, length time.Duration) (all []*Series) {
	const scrapes = 2 * time.Minute // that its two ends may lack
	first, last := recorded.Values[0], recorded.Values[len(recorded.Values)-1]
	name := string(recorded.Metric[model.MetricNameLabel])
	goesOn := last.Timestamp.Sub(first.Timestamp) > period-scrapes || recorded.Metric["name"] == ""
	countsOn, counted := goesOn && strings.HasSuffix(name, "_total"), 0.0
	for round := length / period; round >= 0; round-- {
		if len(all) == 0 || !goesOn {
			all = append(all, &Series{Name: name, Labels: labelsOf(recorded.Metric, int(round))})
		}
		for _, sample := range recorded.Values {
			value := float64(sample.Value)
			if countsOn { // in this order, no rounding lets it fall, which would be a reset
				value = counted + float64(sample.Value-first.Value)
			}
			all[len(all)-1].Add(value, sample.Timestamp.Time().Add(-round*period))
		}
		counted += float64(last.Value - first.Value)
	}
	return all
}

// labelsOf gives the container of each round a name of its own, as a runtime does.
func labelsOf(metric model.Metric, round int) map[string]string {
	labels := map[string]string{}
	for name, value := range metric {
		labels[string(name)] = string(value)
	}
	delete(labels, model.MetricNameLabel)
	if labels["name"] != "" {
		labels["name"] += strconv.Itoa(round)
	}
	return labels
}
