package owners

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/earlier"
	"github.com/plimsoll/plimsoll/trial"
)

type annotations = map[string]string

func web(own, ofNamespace annotations) Workload {
	return Workload{
		Object:     Place{Name: "Deployment web", Annotations: own},
		Namespace:  Place{Name: "namespace shop", Annotations: ofNamespace},
		Containers: []string{"app", "proxy"},
	}
}

var today = trial.Settings{{Container: "app", Resources: scenarios.Resources{CPULimit: 1000}}, {Container: "proxy"}}

func TestAWorkloadOverrulesItsNamespace(t *testing.T) {
	skips := annotations{skipKey: "Yes", minRequestsKey: "db/cpu=1"}
	if d, err := Read(web(nil, skips)); err != nil || !errors.Is(d.Refusal(), ErrSkipped) {
		t.Errorf("%+v, %v", d, err)
	}
	own := annotations{skipKey: "false", "plimsoll.dev/record": "{}", "example.com/plimsoll": "yes",
		"plimsoll.example.com/owner": "shop"}
	if d, err := Read(web(own, skips)); err != nil || d.Refusal() != nil || !d.Invited {
		t.Errorf("%+v, %v", d, err)
	}
}

func TestMinimums(t *testing.T) {
	for text, want := range map[string][]int64{
		"cpu=200m":                        {200, 200},
		"proxy/cpu=20m, CPU = 0.5,":       {500, 20},
		"app/memory=1Mi\r\napp/cpu=1\r\n": {1000, 1 << 20},
		"cpu=2, proxy/cpu=0":              {1000},
		"App/cpu: 500m; app/memory: 1Mi":  {500, 1 << 20},
		"app/cpu=500 m app/memory=1Mi":    {500, 1 << 20},
		`{"app/cpu": "0.5"}`:              {500},
	} {
		d, err := Read(web(annotations{minRequestsKey: text}, annotations{minRequestsKey: "memory=1Gi"}))
		got := lists.Map(d.Minimums(today), func(m trial.Minimum) int64 { return m.Amount })
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestALargeWorkloadMayNameItsCores(t *testing.T) {
	w := web(annotations{minRequestsKey: "cpu=16"}, nil)
	w.Today = trial.Settings{{Container: "app", Resources: scenarios.Resources{CPURequest: 12000}}}
	if _, err := Read(w); err != nil {
		t.Error(err)
	}
}

func TestAMistakeNamesItsPlace(t *testing.T) {
	for _, c := range [][3]string{
		{skipKey, "yes please", `"true" or "false"`},
		{"plimsoll.dev/ignore", "true", "not known"},
		{"plimsol.io/skip", "true", "not known"},
		{minRequestsKey, "", "empty"},
		{minRequestsKey, "512Mi", "write it like"},
		{minRequestsKey, "cpu=50", "like 50m or 50000m"},
		{minRequestsKey, "memory=512", "unit"},
		{minRequestsKey, "memory=512MB", "512Mi"},
		{minRequestsKey, "ap/cpu=1", "it has app, proxy"},
		{minRequestsKey, "cpu=1,cpu=2", "second time"},
	} {
		_, err := Read(web(annotations{c[0]: c[1]}, nil))
		if err == nil || !strings.Contains(err.Error(), "on Deployment web") || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
	if _, err := Read(Workload{Object: Place{Labels: annotations{skipKey: "true"}}}); err == nil {
		t.Error("a label has no effect, and is no error")
	}
}

func TestTheAnnotationOfAnEarlierReleaseIsRead(t *testing.T) {
	text := earlier.Read(t, "aa55a5f1/confirmed", "annotation.json")
	d, err := Read(web(annotations{ConfirmedKey: string(text)}, nil))
	if err != nil || len(d.Confirmed) != 1 || d.Confirmed[0].MemoryRequest != 660*scenarios.MiB {
		t.Errorf("%+v, %v", d, err)
	}
}

func FuzzMinimums(f *testing.F) {
	f.Add("cpu=200m, memory=512Mi\nproxy/cpu=20m")
	f.Fuzz(func(t *testing.T, text string) {
		d, _ := Read(web(annotations{minRequestsKey: text}, nil))
		for _, m := range d.Minimums(today) {
			if limit := today.Limit(m.Limit); m.Amount <= 0 || limit > 0 && m.Amount > limit {
				t.Errorf("%q gives %+v", text, m)
			}
		}
	})
}
