package kube

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/observer"
)

func TestDecodePrometheus(t *testing.T) {
	const labels = `"namespace":"w","pod":"p","container":"app","name":"i","id":"/kubepods/pod41e77a1f-03de-4337-a12b-8b0986c5106d/i"`
	text := `{"status":"success","data":{"resultType":"matrix","result":[
	{"metric":{"__name__":"container_cpu_usage_seconds_total","cpu":"total",` + labels + `},"values":[[100.123,"1.5"],[130.5,"2.5"]]},
	{"metric":{"__name__":"container_memory_rss",` + labels + `},"values":[[100.123,"10"]]},
	{"metric":{"__name__":"container_spec_memory_limit_bytes",` + labels + `},"values":[[105,"1000"]]},
	{"metric":{"__name__":"up"},"values":[[105,"1"]]}]}}`
	p := answering(http.StatusOK, text)
	rows, err := p.Read(t.Context(), nil)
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
	if _, err := p.Read(t.Context(), nil); err != nil || !strings.Contains(p.Note(), "honor_timestamps") {
		t.Error("samples with the time of the scrape are not recognised")
	}
	for _, bad := range []string{"", "<html>", `{"status":"error","error":"too many samples"}`, `{"status":"success","data":{"resultType":"vector"}}`,
		`{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"__name__":"container_memory_rss","namespace":"w"},"values":[["x",1]]}]}}`} {
		if _, err := answering(http.StatusOK, bad).Read(t.Context(), nil); err == nil {
			t.Errorf("%q is an answer", bad)
		}
	}
}

func TestPrometheus(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query().Get("query")
		if r.URL.Path != "/api/v1/query" || !strings.Contains(q, `namespace="w",pod=~"a\\.b|c"}[90s]`) || !strings.Contains(q, "|container_oom_events_total|") {
			t.Errorf("asked %s for %s", r.URL.Path, q)
		}
		_, _ = w.Write([]byte(`{"status":"success","data":{"resultType":"matrix","result":[]}}`))
	}))
	defer server.Close()
	p := &Prometheus{Client: server.Client(), Base: server.URL + "/"}
	if rows, err := p.Read(t.Context(), []observer.Target{target("a.b", "x", ""), target("c", "x", ""), target("c", "y", "")}); err != nil || len(rows) != 0 {
		t.Errorf("%v, %v", rows, err)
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
