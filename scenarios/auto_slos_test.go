package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func generatedFor(t *testing.T, g Guess, replace ...string) (File, error) {
	t.Helper()
	w := Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080}
	w.Containers, g.Path, g.Rate = []Container{{Name: "app"}}, "/", 2
	text := strings.NewReplacer(replace...).Replace(string(InitObject(w, g)))
	return Read("web.yaml", []byte(text), Environment{})
}

func TestAFileWithoutSLOs(t *testing.T) {
	f, err := generatedFor(t, Guess{})
	if err != nil || !f.AutoSLOs || !f.AutoTimeout || len(f.SLOs) != 3 || f.Traffic.Timeout != 5*time.Second {
		t.Errorf("other commands than tune get %+v, %v", f, err)
	}
	if slos := f.ForSearch().SLOs; len(slos) > 0 {
		t.Errorf("a search gets %v", slos)
	}
	if f, err = generatedFor(t, Guess{}, "# timeout: 5s", "timeout: 2s"); err != nil || f.AutoTimeout {
		t.Errorf("a given timeout is not kept: %v", err)
	}
	if f, err = generatedFor(t, Guess{SLOs: []string{"p90 < 2s"}}); err != nil || len(f.ForSearch().SLOs) != 1 {
		t.Errorf("a given SLO is not kept: %v", err)
	}
}

func TestSharedHeaders(t *testing.T) {
	public := PublicAddress{Host: "shop.example", Scheme: "https", Source: "Ingress web"}
	probe := [][2]string{{"Host", "probe.example"}}
	for want, g := range map[string]Guess{
		"Host=shop.example X-Forwarded-Host=shop.example X-Forwarded-Proto=https": {Public: public, Headers: probe},
		"Host=probe.example X-Forwarded-Host=probe.example":                       {Headers: probe},
		"Host=shop.example X-Forwarded-Proto=https x-forwarded-host=own": {
			Public: public, Headers: [][2]string{{"x-forwarded-host", "own"}}},
	} {
		f, err := generatedFor(t, g)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, h := range f.Traffic.Hits[0].Headers {
			got = append(got, h.Name+"="+h.Value.Reveal())
		}
		if slices.Sort(got); strings.Join(got, " ") != want || f.Traffic.URL != "" {
			t.Errorf("%v to %q, want %s", got, f.Traffic.URL, want)
		}
	}
	_, err := generatedFor(t, Guess{Public: public}, `Host: "shop.example"`, `Host: "{{.uuid}}"`)
	if err == nil || !strings.Contains(err.Error(), "a template belongs") {
		t.Errorf("a template gives %v", err)
	}
}
