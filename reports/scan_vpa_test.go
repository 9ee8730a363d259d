package reports

import (
	"regexp"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/sizing/ranking"
	"github.com/plimsoll/plimsoll/scenarios"
)

func scannedWithVPA() ranking.Ranking {
	r := scanned(false)
	r.Reading.VPAs = []ranking.VPA{{Namespace: "shop", Name: "web", TargetKind: "Deployment", TargetName: "web"}}
	c := &r.Reading.Workloads[0].Containers[0]
	c.VPACPU, c.VPAMemory = new(scenarios.MilliCPU(271)), new(250*scenarios.MiB)
	return r
}

func TestScanShowsVPAsBesideUsage(t *testing.T) {
	beside := regexp.MustCompile(`200m\D+271m\D+256Mi\D+128Mi\D+250Mi|"vpa_cpu_millicores": 271`)
	for suffix, format := range scanFormats() {
		var b strings.Builder
		if err := format(&b, scannedWithVPA()); err != nil || !beside.MatchString(b.String()) {
			t.Errorf("%s: %v\n%.2000s", suffix, err, b.String())
		}
		if suffix != "json" && !strings.Contains(b.String(), "No VPA gathers data on 1 workload") {
			t.Errorf("%s does not count the workloads without a VPA", suffix)
		}
	}
}

// Off needs its quotes: kubectl reads YAML 1.1, in which it means false.
func TestScanVPAs(t *testing.T) {
	const want = `---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata:
  name: db
  namespace: shop
spec:
  targetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: db
  updatePolicy:
    updateMode: "Off"
`
	var b strings.Builder
	if err := ScanVPAs(&b, scannedWithVPA()); err != nil || b.String() != want {
		t.Errorf("%v\n%s", err, b.String())
	}
	unread := scanned(false)
	if err := ScanVPAs(&b, unread); err == nil {
		t.Error("VPAs are written although those of the cluster are not known")
	}
	b.Reset()
	unread.Reading.VPANotInstalled = true
	if err := ScanVPAs(&b, unread); err != nil || !strings.HasPrefix(b.String(), "# This cluster has no") || strings.Count(b.String(), "---") != 2 {
		t.Errorf("%v\n%s", err, b.String())
	}
}
