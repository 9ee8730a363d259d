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
var ownName = regexp.MustCompile(`(?m)^name: .*|^ {0,2}(limits|comment|baseline)[\w-]*:|group: .*|` +
	`name: plimsoll-report[\w-]*|result[\w-]*-\$|plimsoll-baseline[\w-]*`)

func TestTwoPipelinesOfOneRepositoryShareNoName(t *testing.T) {
	for _, host := range Hosts() {
		var pipelines []string
		for _, test := range []Test{
			{Mode: Runner, File: "local/web/scenarios.yaml"}, {Mode: Runner, File: "local/api/scenarios.yaml"},
			{Mode: Cluster, File: "web.plimsoll.yaml"}, {Mode: Cluster, File: "api.plimsoll.yaml"},
			{Mode: Kind, File: "web.plimsoll.yaml"}, {Mode: Kind, File: "api.plimsoll.yaml"},
		} {
			text, err := Pipeline{Test: test, Host: host, From: "https://git.test/plimsoll", Version: "abc"}.Text()
			if err != nil {
				t.Fatal(err)
			}
			pipelines = append(pipelines, text)
		}
		var taken []string
		for _, pipeline := range pipelines {
			names := ownName.FindAllString(pipeline, -1)
			isTaken := func(name string) bool { return slices.Contains(taken, name) }
			if len(names) < 4 || slices.ContainsFunc(names, isTaken) {
				t.Errorf("%s: the names are %q, and other pipelines have %q", host, names, taken)
			}
			taken = append(taken, names...)
		}
	}
}
