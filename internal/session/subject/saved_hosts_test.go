package subject

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAcceptedHostsAreSavedAndTheSearchCanBeResumed(t *testing.T) {
	const rest = "traffic: {hits: [{name: a, path: /}]}\nscenarios: [{name: s, kind: soak, rate: 50/s, for: 1m}]\n" +
		"slos: [errors < 1%]\n"
	const keys = "kind: kubernetes, object: deploy/web, port: 80, containers: [{name: app}]"
	w := scenarios.Workload{Name: "web", Object: "deploy/web", Port: 80, Replicas: 1, Namespace: "shop"}
	w.Containers = []scenarios.Container{{Name: "app", Tune: true}}
	for name, text := range map[string]string{
		"generated": string(scenarios.InitObject(w, scenarios.Guess{Path: "/", Rate: 50})),
		"flow":      "workload: {" + keys + "} # ours\n" + rest,
		"block":     "workload:\n  " + strings.ReplaceAll(keys, ", ", "\n  ") + "\n\n# ours\n" + rest,
		"listed":    "workload: {hosts: [db], " + keys + "}\n" + rest,
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "web.yaml")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			r := NewReader(Config{}, nil)
			read := func() *Subject {
				file, text, err := r.Files().Read(path)
				if err != nil {
					t.Fatal(err)
				}
				return &Subject{Path: path, File: file, Text: text}
			}
			first := read()
			want := []string{"db", "secret/mail", "fd00::1", "10.0.0.1", "true"}
			r.SaveHosts(first, want)
			second := read()
			if got := second.File.Workload.Hosts; !slices.Equal(got, want) || len(r.Cluster.Allow) > 0 {
				t.Errorf("the file has %q, and the flags %q; want %q, and none", got, r.Cluster.Allow, want)
			}
			if first.Hash() != second.Hash() {
				t.Errorf("--resume would not find the search of\n%s", second.Text)
			}
		})
	}
}

func TestHostsThatNoFileKeepsBecomeFlagsOfTheNextCommand(t *testing.T) {
	r := NewReader(Config{}, nil)
	s := &Subject{Path: "-"}
	r.SaveHosts(s, []string{"db"})
	if got := r.TuneCommand(*s, "shop"); !strings.Contains(got, "--allow host=db") {
		t.Errorf("got %s", got)
	}
}
