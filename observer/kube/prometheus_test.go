package kube

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/plimsoll/plimsoll/observer"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestDecodePrometheus(t *testing.T) {
	const labels = `"namespace":"w","pod":"p","container":"app","name":"i","id":"/kubepods/pod41e77a1f-03de-4337-a12b-8b0986c5106d/i"`
	text := `{"status":"success","data":{"resultType":"matrix","result":[
	{"metric":{"__name__":"container_cpu_usage_seconds_total","cpu":"total",` + labels + `},"values":[[100.123,"1.5"],[130.5,"2.5"]]},
	{"metric":{"__name__":"container_memory_rss",` + labels + `},"values":[[100.123,"10"]]},
	{"metric":{"__name__":"container_spec_memory_limit_bytes",` + labels + `},"values":[[105,"1000"]]},
	{"metric":{"__name__":"up"},"values":[[105,"1"]]}]}}`
	p := answering(http.StatusOK, text)
	rows, err := p.Read(t.Context(), []observer.Target{target("p", "app", "")})
	if err != nil || len(rows) != 2 || strings.Contains(p.Note(), "honor_timestamps") {
		t.Fatalf("%+v, %v", rows, err)
	}
	first, second := rows[0], rows[1]
	if first.At.UnixMilli() != 100123 || *first.CPU != 1500*time.Millisecond || *first.Anon != 10 || *first.MemoryLimit != 1000 ||
		first.UID != "41e77a1f-03de-4337-a12b-8b0986c5106d" || first.ContainerID != "i" {
		t.Errorf("%+v", first)
	}
	if second.At.UnixMilli() != 130500 || second.Anon != nil || *second.MemoryLimit != 1000 {
		t.Errorf("%+v", second)
	}
	p = answering(http.StatusOK, strings.NewReplacer("100.123", "105", "130.5", "105").Replace(text))
	if _, err := p.Read(t.Context(), []observer.Target{target("p", "app", "")}); err != nil || !strings.Contains(p.Note(), "honor_timestamps") {
		t.Error("samples with the time of the scrape are not recognised")
	}
	for _, bad := range []string{"", "<html>", `{"status":"error","error":"too many samples"}`, `{"status":"success","data":{"resultType":"vector"}}`,
		`{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"__name__":"container_memory_rss","namespace":"w"},"values":[["x",1]]}]}}`} {
		if _, err := answering(http.StatusOK, bad).Read(t.Context(), nil); err == nil {
			t.Errorf("%q is an answer", bad)
		}
	}
}

// stack is a server that scrapes every minute, has no count of OOM kills, knows kubelets by address, and scrapes /metrics/resource
// too. It has a copy, a live Pod on its node, and a live Pod on another.
func stack(t *testing.T, refusesNamePatterns bool, now time.Time) *Prometheus {
	var all model.Matrix
	add := func(name, pod, instance string, cadvisor bool, value func(minute int) float64) {
		s := &model.SampleStream{Metric: model.Metric{"__name__": model.LabelValue(name), "namespace": "w", "pod": model.LabelValue(pod),
			"container": "app", "job": "kubelet", "instance": model.LabelValue(instance)}}
		if cadvisor {
			s.Metric["name"] = s.Metric["pod"] + "-id"
		}
		for minute := range 8 {
			at := now.Add(time.Duration(minute-7)*time.Minute - time.Duration(minute%3*4)*time.Second)
			s.Values = append(s.Values, model.SamplePair{Timestamp: model.TimeFromUnixNano(at.UnixNano()), Value: model.SampleValue(value(minute))})
		}
		all = append(all, s)
	}
	for _, name := range []string{cpuSeries, "container_memory_working_set_bytes"} {
		add(name, "my.web-plimsoll-x7k2p", "10.0.0.1:10250", true, func(minute int) float64 { return float64(minute) })
		add(name, "my.web-plimsoll-x7k2p", "10.0.0.1:10250", false, func(minute int) float64 { return float64(minute) })
	}
	add(mappedSeries, "my.web-plimsoll-x7k2p", "10.0.0.1:10250", true, func(int) float64 { return 10 })
	add(mappedSeries, "my.web-6d4b-bcdfg", "10.0.0.1:10250", true, func(int) float64 { return 5000 })
	add(mappedSeries, "my.web-6d4b-hjklm", "10.0.0.2:10250", true, func(int) float64 { return 9000 })
	selector := regexp.MustCompile(`^(\w*)\{(?:__name__=~"(.*?)",)?namespace="w",pod=~"(.*)"\}\[(\d+s)\]$`)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q := selector.FindStringSubmatch(r.URL.Query().Get("query"))
		if q == nil || r.URL.Path != "/api/v1/query" || q[2] != "" && refusesNamePatterns {
			http.Error(w, `{"status":"error","errorType":"bad_data","error":"unsupported"}`, http.StatusBadRequest)
			return
		}
		names, pods := regexp.MustCompile("^("+q[1]+q[2]+")$"), regexp.MustCompile("^("+strings.ReplaceAll(q[3], `\\`, `\`)+")$")
		last, _ := time.ParseDuration(q[4])
		found := model.Matrix{}
		for _, s := range all {
			if names.MatchString(string(s.Metric["__name__"])) && pods.MatchString(string(s.Metric["pod"])) {
				found = append(found, &model.SampleStream{Metric: s.Metric, Values: s.Values[max(8-int(last.Minutes()), 0):]})
			}
		}
		text, _ := json.Marshal(found)
		fmt.Fprintf(w, `{"status":"success","data":{"resultType":"matrix","result":%s}}`, text)
	}))
	t.Cleanup(server.Close)
	return &Prometheus{Client: server.Client(), Base: server.URL + "/"}
}

func TestPrometheusOfOtherStacks(t *testing.T) {
	for _, refuses := range []bool{false, true} {
		now := time.Unix(1700000000, 0)
		p := stack(t, refuses, now)
		copied := observer.Target{Container: "app", Pod: observer.Pod{Namespace: "w", Name: "my.web-plimsoll-x7k2p", Node: "a",
			CPULimit: new(scenarios.MilliCPU(0)), MemoryLimit: new(scenarios.MiB)}}
		rows, err := p.Read(t.Context(), []observer.Target{copied})
		if err != nil || p.byName.Load() != refuses {
			t.Fatalf("refuses patterns: %v: %v", refuses, err)
		}
		if want := time.Minute + (*Kubelets)(nil).Every(); p.Every() != want {
			t.Errorf("a sample every %v, want %v", p.Every(), want)
		}
		var read readings
		read.add(rows, nil)
		s := read.series(copied)
		s.Every = p.Every()
		if len(s.Samples) != 3 || s.Samples[2].Instance != 0 || s.MappedBeside == nil || *s.MappedBeside != 5000 {
			t.Fatalf("want three samples of one instance, and the files of the Pod on its node: %+v", s)
		}
		if use, problems := observer.Use(s, now.Add(-150*time.Second), now, true); len(problems) > 0 || !use.KillsUncounted || observer.Unread(s) != nil {
			t.Errorf("%q, %+v", problems, use)
		}
	}
}

func FuzzDecodePrometheus(f *testing.F) {
	f.Add([]byte(`{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"__name__":"container_memory_rss","namespace":"w","pod":"p"},"values":[[100.1,"1"]]}]}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		rows, err := answering(http.StatusOK, string(text)).Read(t.Context(), nil)
		if err != nil {
			return
		}
		for _, r := range rows {
			line, err := json.Marshal(r)
			if err != nil || json.Unmarshal(line, new(Row)) != nil {
				t.Fatalf("%+v does not survive: %v, %s", r, err, bytes.TrimSpace(line))
			}
		}
	})
}
