package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

const examplePackage = "github.com/plimsoll/plimsoll/web"

const exampleList = `# A comment.
[anywhere]
web TestDotNet  no dotnet
[without root]
web *  needs root
[measures time]
web TestLatency
`

// events returns the events of a test, or of the package if the name is empty.
func events(name, action, output string) string {
	begin := "run"
	if name == "" {
		begin = "start"
	}
	const event = `{"Action":%q,"Package":%q,"Test":%q,"Output":%q}` + "\n"
	return fmt.Sprintf(event, begin, examplePackage, name, "") +
		fmt.Sprintf(event, "output", examplePackage, name, output) +
		fmt.Sprintf(event, action, examplePackage, name, "")
}

// skip returns the events of a test that is skipped for this reason.
func skip(name, reason string) string {
	return events(name, skipped, "    web_test.go:12: "+reason+"\n")
}

// summaryOf returns the summary of a run as root in CI.
func summaryOf(t *testing.T, all string) summary {
	t.Helper()
	list, err := parseSkips(exampleList)
	if err != nil {
		t.Fatal(err)
	}
	run := newResults()
	run.add("go: downloading a module\n" + all)
	return summary{run: run, list: list, packages: []string{examplePackage}, inCI: true, isRoot: true}
}

func TestWhatFailsARun(t *testing.T) {
	ok := events("", passed, "PASS\n")
	threeBusy := ""
	for _, name := range []string{"a", "b", "c"} {
		threeBusy += skip("TestLatency/"+name, tier.TooBusy)
	}
	for _, c := range []struct {
		name, events     string
		notInCI, notRoot bool
		want             string
	}{
		{name: "a pass", events: events("TestA", passed, "") + ok},
		{name: "a failed test", events: events("TestA", failed, "") + ok, want: "web TestA"},
		{name: "a failed build", events: events("", failed, ""), want: "the package web"},
		{name: "a package that never ran", want: "has no result"},
		{name: "a later tier", events: skip("TestA", tier.LeftOut+"make e2e") + ok},
		{name: "an unlisted skip", events: skip("TestA", "no java") + ok, want: "does not list that: no java"},
		{name: "the same on a laptop", events: skip("TestA", "no java") + ok, notInCI: true},
		{name: "a listed skip", events: skip("TestDotNet/heap", "there is no dotnet") + ok},
		{name: "a listed test with another reason", events: skip("TestDotNet", "no disk") + ok, want: "no disk"},
		{name: "a test with a similar name", events: skip("TestDotNet8", "no dotnet") + ok, want: "TestDotNet8"},
		{name: "a user's skip as root", events: skip("TestA", "needs root") + ok, want: "needs root"},
		{name: "a user's skip", events: skip("TestA", "needs root") + ok, notRoot: true},
		{name: "a busy machine", events: skip("TestLatency", tier.TooBusy) + ok},
		{name: "a busy machine as an excuse", events: skip("TestA", tier.TooBusy) + ok, want: "does not list"},
		{name: "a machine that is always busy", events: threeBusy + ok, notInCI: true, want: "only 2 may be"},
	} {
		s := summaryOf(t, c.events)
		s.inCI = !c.notInCI
		s.isRoot = !c.notRoot
		got := strings.Join(s.failures(), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: the failures are %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyATestThatMeasuresTimeGetsASecondTry(t *testing.T) {
	slow := events("TestLatency", failed, "")
	ended := events("", failed, "FAIL\n")
	twoBusy := skip("TestLatency/a", tier.TooBusy) + skip("TestLatency/b", tier.TooBusy) +
		events("TestLatency", passed, "")
	for _, c := range []struct{ name, events, want string }{
		{"two skips on a busy machine", twoBusy, "[]"},
		{"three", skip("TestLatency/c", tier.TooBusy) + twoBusy, "[web TestLatency]"},
		{"a slow reply", slow + ended, "[web TestLatency]"},
		{"a subtest", events("TestLatency/p99", failed, "") + slow + ended, "[web TestLatency]"},
		{"another test", events("TestA", failed, "") + ended, "[]"},
		{"both", events("TestA", failed, "") + slow + ended, "[]"},
		{"a panic", slow + events("", failed, "panic: oh\n"), "[]"},
		{"a data race", events("TestLatency", failed, "WARNING: DATA RACE\n") + ended, "[]"},
	} {
		s := summaryOf(t, c.events)
		if got := fmt.Sprint(s.run.secondTries(s.list)); got != c.want {
			t.Errorf("%s: %s may be tried again, want %s", c.name, got, c.want)
		}
	}
}

func TestTheSummaryNamesSecondTriesAndLaterTiers(t *testing.T) {
	s := summaryOf(t, events("TestLatency", failed, "")+skip("TestCluster", tier.LeftOut+"make integration")+
		skip("TestDotNet/a", "no dotnet")+skip("TestDotNet/b", "no dotnet")+
		skip("TestHold", tier.LeftOut+"make hold")+events("", failed, "FAIL\n")+
		events("TestLatency", passed, "")+events("", passed, "PASS\n"))
	for _, want := range []string{
		"Failed at the first try\nweb TestLatency\n", "1  make integration", "1  make proofs",
		"web TestDotNet/a and 1 more: no dotnet\n", "\n1 passed, 0 failed, 2 skipped\n",
	} {
		if !strings.Contains(s.text(), want) || len(s.failures()) > 0 {
			t.Errorf("want %q and no failure:\n%s", want, s.text())
		}
	}
}

func TestASkipNeedsAReason(t *testing.T) {
	_, err := parseSkips("[anywhere]\nweb TestA\n")
	if err == nil || !strings.Contains(err.Error(), "skips.txt:2") {
		t.Errorf("the error is %v", err)
	}
}

func TestTheListedTestsExist(t *testing.T) {
	t.Chdir("../..")
	_, list, err := readAll(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range list {
		name, _, _ := strings.Cut(strings.ReplaceAll(line.test, "*", `Test\w+`), "/")
		if !regexp.MustCompile(`func ` + name + `\(`).MatchString(testsIn(t, line.folder)) {
			t.Errorf("%s lists %s, which %s does not have", skipsFile, line.test, line.folder)
		}
	}
}

// testsIn returns the source of all tests in a folder.
func testsIn(t *testing.T, folder string) string {
	t.Helper()
	files, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, file := range files {
		if !strings.HasSuffix(file.Name(), "_test.go") {
			continue
		}
		text, err := os.ReadFile(folder + "/" + file.Name())
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}
