package gitops

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
	releases "github.com/plimsoll/plimsoll/test/earlier"
)

const (
	apiLine  = "Plimsoll-Workload: shop/Deployment/api in the manifest api.yaml"
	webLine  = "Plimsoll-Workload: shop/Deployment/web in the manifest web.yaml"
	cpuLine  = "Plimsoll-Value: app cpu request 1000 100 test"
	moreLine = "Plimsoll-Value: app cpu request 1000 200 test"
)

func TestTheFileOfTestsIsReadAsMergesLeaveIt(t *testing.T) {
	for _, x := range []struct {
		lines []string
		want  string
	}{
		{[]string{confirmedFormat, webLine + " # for the sale", cpuLine + " # ours\r"}, "web.yaml 100"},
		{[]string{"<<<<<<< HEAD", apiLine, "=======", webLine, ">>>>>>> b", cpuLine}, "api.yaml 100, web.yaml 100"},
		{[]string{apiLine, webLine, cpuLine}, "api.yaml 100, web.yaml 100"},
		{[]string{apiLine, cpuLine, webLine, moreLine}, "api.yaml 100, web.yaml 200"},
		{
			[]string{webLine, "<<<<<<< HEAD", cpuLine, "||||||| base", "old", "=======", moreLine, ">>>>>>> b"},
			"web.yaml 200, web.yaml 100",
		},
		{[]string{"Plimsoll-Format: 3", webLine, cpuLine}, "upgrade plimsoll"},
		{[]string{webLine, cpuLine, strings.ToLower(apiLine), cpuLine}, ".plimsoll-confirmed:3 is a damaged line"},
	} {
		all, err := parseConfirmed(strings.Join(x.lines, "\n"))
		got := strings.Join(lists.Map(all, func(r record) string {
			return fmt.Sprint(strings.TrimPrefix(r.place(), "the manifest "), " ", r.to)
		}), ", ")
		if got != x.want && (err == nil || !strings.Contains(err.Error(), x.want)) {
			t.Errorf("%q gives %q and %v, want %q", x.lines, got, err, x.want)
		}
	}
}

func TestRecordsOfAnEarlierReleaseAreRead(t *testing.T) {
	tests, err := parseConfirmed(string(releases.Read(t, "aa55a5f1/confirmed", confirmedFile)))
	if err != nil || len(tests) != 4 || tests[2].to != 660<<20 || tests[2].want().Name != "web" {
		t.Errorf("%+v, %v", tests, err)
	}
	values := commit{message: string(releases.Read(t, "aa55a5f1/scan", "commit-message.txt"))}.records()
	if len(values) != 2 || values[0].to != 300 || values[0].place() != "the manifest shop-cart.yaml" {
		t.Errorf("%+v", values)
	}
}

func TestRecordsOfFormat2AreRead(t *testing.T) {
	tests, err := parseConfirmed(string(releases.Read(t, "d3d276e3/manifests", confirmedFile)))
	if err != nil || len(tests) != 4 || tests[3].to != 180<<20 || tests[3].place() != "the manifest k8s/web.yaml" {
		t.Errorf("%+v, %v", tests, err)
	}
	values := commit{message: string(releases.Read(t, "d3d276e3/scan", "commit-messages.txt"))}.records()
	if len(values) != 4 || values[0].to != 740 || values[3].want().Name != "web" {
		t.Errorf("%+v", values)
	}
}

func FuzzConfirmed(f *testing.F) {
	f.Add(strings.Join([]string{"<<<<<<< HEAD", apiLine, "=======", webLine, ">>>>>>> b", cpuLine}, "\n"))
	f.Fuzz(func(t *testing.T, text string) {
		read, err := parseConfirmed(text)
		if err != nil {
			return
		}
		if again, err := parseConfirmed(string(confirmedText(read))); err != nil || !slices.Equal(again, read) {
			t.Errorf("%+v became %+v: %v", read, again, err)
		}
	})
}
