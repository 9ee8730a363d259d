package ci

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTheScenarioFileNamesThePipeline(t *testing.T) {
	for file, want := range map[string]string{
		"scenarios.yaml":                  "",
		"./scenarios.yaml":                "",
		"web.plimsoll.yaml":               "-web",
		".plimsoll.d/web.plimsoll.yaml":   "-web",
		"shop/web.v2.plimsoll.yaml":       "-shop-web-v2",
		"services/My API/scenarios.yml":   "-services-my-api",
		strings.Repeat("a", 99) + ".yaml": "-" + strings.Repeat("a", longestSuffix),
	} {
		if got := suffixFor(file); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

// ownName finds the names that a host would confuse if two pipelines had the same: those of the workflow, the jobs, the
// concurrency group, the artifacts and the branch of the baseline.
var ownName = regexp.MustCompile(`(?m)^name: .*|^ *\.?(limits|fork|comment|baseline|plimsoll)[\w-]*:$|group: .*|` +
	`name: plimsoll-report.*|expose_as: .*|plimsoll-baseline[\w-]*`)

func TestTwoPipelinesOfOneRepositoryShareNoName(t *testing.T) {
	for _, host := range Stages() {
		var pipelines [][]byte
		for _, service := range []string{"web", "api"} {
			onRunner, _ := Stage(host, Install{}, Service{File: "local/" + service + "/scenarios.yaml"})
			release := Release{Manifests: service, File: service + ".plimsoll.yaml"}
			inCluster, _ := ClusterStage(host, Install{}, release)
			release.KindNamespace = "default"
			inKind, _ := ClusterStage(host, Install{}, release)
			pipelines = append(pipelines, onRunner, inCluster, inKind)
		}
		var taken []string
		for _, pipeline := range pipelines {
			names := ownName.FindAllString(string(pipeline), -1)
			isTaken := func(name string) bool { return slices.Contains(taken, name) }
			if len(names) < 4 || slices.ContainsFunc(names, isTaken) {
				t.Errorf("%s: the names are %q, and other pipelines have %q", host, names, taken)
			}
			taken = append(taken, names...)
		}
	}
}
