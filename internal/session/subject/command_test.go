package subject

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/display/shell"
	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/scenarios"
)

// typed returns the options for words that are written as NAME=VALUE, or as the NAME of a switch.
func typed(words ...string) (flags shell.Options) {
	for _, word := range words {
		name, value, hasValue := strings.Cut(word, "=")
		flags = append(flags, shell.Option{Name: name, Value: value, IsBare: !hasValue})
	}
	return flags
}

// The search that a first answer suggests reaches the same cluster, and sends the same hits.
func TestTuneCommand(t *testing.T) {
	c := Config{Object: "deploy/web", File: "web.yaml"}
	c.Cluster = cluster.Config{Kubectl: kubernetes.Flags(), Allow: []string{"volumes"}}
	*c.Cluster.Kubectl.Context = "prod"
	c.Typed.Flags = typed("path=/a?b=c", "slo=p99 < 1s", "rate=300/s", "yes", "live", "before=../main", "context=prod",
		"metrics=sidecar", "agents=2", "kubelet-insecure-tls", "exec=false", "token=hunter22",
		"prometheus-url=https://me:hunter22@metrics.test", "prometheus-header=X-Key: hunter22")
	s := Subject{File: scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes}}}
	const (
		start = "plimsoll tune deploy/web -n shop --context prod"
		load  = ` --path '/a?b=c' --slo 'p99 < 1s' --rate 300/s`
		rest  = ` --metrics sidecar --agents 2 --kubelet-insecure-tls --exec=false --token ''"${TOKEN:?}"` +
			` --prometheus-url ''"${PROMETHEUS_URL:?}" --prometheus-header 'X-Key: '"${PROMETHEUS_X_KEY:?}"` +
			" --allow volumes --file web.yaml"
	)
	if got := c.TuneCommand(s, "shop"); got != start+load+rest {
		t.Errorf("%s, want %s", got, start+load+rest)
	}
	s.Unsaved = true // its new file has the load
	if got := c.TuneCommand(s, "shop"); got != start+rest {
		t.Errorf("%s, want %s", got, start+rest)
	}
	if got := c.TuneCommand(Subject{Unsaved: true}, ""); got != "plimsoll tune"+rest {
		t.Errorf("outside of a cluster: %s", got)
	}
}

func TestTuneCommandRepeatsWhatWasTypedForDocker(t *testing.T) {
	c := Config{Docker: Docker{Compose: "compose.yaml", Service: "web"}}
	c.Typed.Flags = typed("file=compose.yaml", "file=my test.yaml", "service=web", "port=81", "without=mail", "yes",
		"header-from=Token=env:T", "before=../main")
	want := "plimsoll tune --file compose.yaml --file 'my test.yaml' --service web --port 81 --without mail" +
		" --header-from Token=env:T"
	if got := c.TuneCommand(Subject{}, ""); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	c.Typed = CommandLine{Arguments: []string{"docker://shop/web"}}
	if got := c.TuneCommand(Subject{}, ""); got != "plimsoll tune docker://shop/web" {
		t.Errorf("for an image: %s", got)
	}
}

// Each flag is spelled as the line for --resume spells it, and the identity of the run stays that of earlier releases.
func TestResolvedFlagsAreSpelledLikeTypedOnes(t *testing.T) {
	header, _ := ParseHeaderSource("Token=env:T")
	c := Config{Object: "deploy/web", Headers: []HeaderSource{header}, CloneVolumes: true}
	c.Cluster.Kubectl = kubernetes.Flags()
	*c.Cluster.Kubectl.Context = "prod"
	c.Typed = CommandLine{Command: "tune", Arguments: []string{"deploy/web"}}
	c.Typed.Flags = typed("context=prod", "header-from=Token=env:T", "clone-volumes")
	s := Subject{File: scenarios.File{Workload: scenarios.Workload{Kind: scenarios.Kubernetes}}}
	if got := c.TuneCommand(s, ""); got != c.Typed.Again() {
		t.Errorf("%s, want %s", got, c.Typed.Again())
	}
	if got := c.identifyingFlags(s); got != " --header-from 'Token=env:T' --clone-volumes" {
		t.Errorf("the identity has %s", got)
	}
}

func TestResume(t *testing.T) {
	for words, want := range map[string]string{
		"resume,slo=p99 < 1s,rate=5x":             "--slo 'p99 < 1s' --rate 5x",
		"from=report.json,start=current,yes":      "--yes",
		"prometheus-url=http://127.0.0.1:9":       "--prometheus-url http://127.0.0.1:9",
		"header-from=Token=Bearer env:T":          "--header-from 'Token=Bearer env:T'",
		"prometheus-url=http://me:pw@127.0.0.1:9": "",
		"prometheus-header=X-Key: secret":         "",
		"path=/orders?api_key=0123456789":         "",
		"token=secret":                            "",
		"file=-":                                  "",
	} {
		if want != "" {
			want = "plimsoll tune deploy/web " + want
		}
		flags := typed(strings.Split(words, ",")...)
		line := CommandLine{Command: "tune", Arguments: []string{"deploy/web"}, Flags: flags}
		if got := line.Again(); got != want {
			t.Errorf("%s: %q, want %q", words, got, want)
		}
	}
}

func TestOnlyKeepsEveryFlagOfPrometheusAndNoSecret(t *testing.T) {
	line := CommandLine{Flags: typed("prometheus-url=http://metrics.test", "yes", "prometheus-allow-partial",
		"prometheus-header=X-Key: hunter22")}
	want := ` --prometheus-url http://metrics.test --prometheus-allow-partial` +
		` --prometheus-header 'X-Key: '"${PROMETHEUS_X_KEY:?}"`
	if got := line.Only(PrometheusFlags...).String(); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
