package subject

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/scenarios"
)

// What a config names, and what it puts over the file. No cluster is asked: the file of the object is there.
func TestSubject(t *testing.T) {
	t.Chdir(t.TempDir())
	text := scenarios.InitObject(scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 3, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}},
		scenarios.Guess{Path: "/healthz", Rate: 150, SLOs: scenarios.GuessedSLOs(), Assumed: []string{scenarios.AssumedPath, scenarios.AssumedRate}})
	const config = `{apiVersion: v1, kind: Config, current-context: c, clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"}}], contexts: [{name: c, context: {cluster: c, namespace: shop}}]}`
	for path, text := range map[string]string{"web.plimsoll.yaml": string(text),
		"api.plimsoll.yaml": strings.NewReplacer("deploy/web", "deploy/api", "namespace: shop", "namespace: other").Replace(string(text)), "config": config} {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		Config
		live bool
		// want is path, rate and what is assumed; or a part of the error.
		want, fails string
	}{
		"an object, by its file":              {Config{Object: "deploy/web"}, false, "/healthz 50 path rate", ""},
		"itself: all replicas share the load": {Config{Object: "deploy/web"}, true, "/healthz 150 path rate", ""},
		"another word for the kind":           {Config{Object: "deployment/web"}, false, "/healthz 50 path rate", ""},
		"a file":                              {Config{File: "web.plimsoll.yaml"}, false, "/healthz 50 path rate", ""},
		"a text":                              {Config{Text: text}, false, "/healthz 50 path rate", ""},
		"the config wins":                     {Config{Object: "deploy/web", Paths: []string{"/orders"}, Rate: "300/s"}, false, "/orders 100 ", ""},
		"the rate alone":                      {Config{Object: "deploy/web", Rate: "6/m"}, true, "/healthz 0.1 path", ""},
		"another object's file":               {Config{Object: "sts/web"}, false, "", "is for deploy/web"},
		"another namespace's file":            {Config{Object: "deploy/api"}, false, "", "is for namespace other"},
		"the same, named":                     {Config{Object: "deploy/api", File: "api.plimsoll.yaml"}, false, "/healthz 50 path rate", ""},
		"no file":                             {Config{}, false, "", "scenarios.yaml"},
		"no file, in a folder":                {Config{File: "envs/web.yaml"}, false, "", "no such file"},
		"a bad path":                          {Config{Object: "deploy/web", Paths: []string{"orders"}}, false, "", "--path"},
		"a bad rate":                          {Config{Object: "deploy/web", Rate: "fast"}, false, "", "--rate"},
		"a bad SLO":                           {Config{Object: "deploy/web", SLOs: []string{"fast"}}, false, "", "--slo"},
	} {
		t.Run(name, func(t *testing.T) {
			c.Cluster = cluster.Config{Kubectl: kubernetes.Flags(), Live: c.live}
			c.Cluster.Kubectl.KubeConfig = new("config")
			s, err := NewReader(c.Config, nil).Read(t.Context())
			if c.fails != "" {
				if fault.KindOf(err) != fault.Input || !strings.Contains(err.Error(), c.fails) {
					t.Errorf("%v, want %q", err, c.fails)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			sent := s.File.Traffic
			got := fmt.Sprintf("%s %.4g %s", sent.Hits[0].Path, s.File.PeakRate(), strings.Join(sent.Assumed, " "))
			if got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

// The same command with --resume finds the search that its first run began, also if that wrote the file.
func TestSameFlagsSameText(t *testing.T) {
	path := filepath.Join(t.TempDir(), "web.plimsoll.yaml")
	first := Config{File: path, Paths: []string{"/orders", "/cart"}, Rate: "300/s", SLOs: []string{"p99 < 1s"}}
	text := scenarios.InitObject(scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 3, Port: 8080, Containers: []scenarios.Container{{Name: "app"}}},
		scenarios.Guess{Path: "/orders", MorePaths: first.Paths[1:], Rate: 300, SLOs: first.SLOs})
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	other := first
	other.Rate = "400/s"
	for _, c := range []struct {
		o    Config
		same bool
	}{{first, true}, {Config{File: path}, true}, {other, false}} {
		s, err := NewReader(c.o, nil).Read(t.Context())
		if err != nil || (string(s.Text) == string(text)) != c.same {
			t.Errorf("%+v: %v, want the same text: %v\n%s", c.o, err, c.same, s.Text[len(s.Text)-40:])
		}
	}
}
