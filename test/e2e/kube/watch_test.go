package kube

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// A watch has a row for each container, and the one that was killed for its memory comes first. Without the right to read
// kubelets, metrics-server tells what is used.
func TestWatch(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", workloadOf("Deployment", ""))
	all := s.pods(t)
	killed, other := all[0], all[1].Name
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+killed.Status.PodIP+":8080/eat?mib=200", nil)
	if err != nil {
		t.Fatal(err)
	}
	if reply, err := http.DefaultClient.Do(request); err == nil { // mostly there is none
		_ = reply.Body.Close()
	}
	kube.Await(t, "the restart", func(context.Context) bool {
		return s.Kubectl(t, "-n", s.ns, "get", "pod", killed.Name, "-o", "jsonpath={.status.containerStatuses[0].restartCount}") == "1"
	})
	go func() { // the kernel counts no periods for an idle container, so its throttling would be unknown
		for ; t.Context().Err() == nil; time.Sleep(200 * time.Millisecond) {
			hits(t.Context(), all[1].Status.PodIP)
		}
	}()
	s.AwaitMetrics(t, s.ns)
	for _, c := range []struct{ user, throttled string }{{"", `\d+%`}, {s.user, `\?`}} {
		t.Run("as "+c.user, func(t *testing.T) {
			s := s
			s.user = c.user
			row := regexp.MustCompile(`deploy/web +` + other + ` app +\d+m +100m +1 +` + c.throttled + ` +[\d.]+Mi +128Mi +128Mi +0 `)
			code, printed := s.run(t, "watch", s.object, "-n", s.ns)
			if !row.MatchString(printed) { // the kubelet's samples may have been older than the requests
				code, printed = s.run(t, "watch", s.object, "-n", s.ns)
			}
			lines := strings.Split(printed, "\n")
			if code != 0 || len(lines) < 3 || !regexp.MustCompile(killed.Name+` app .* 1 +OOM-killed .* ago`).MatchString(lines[1]) {
				t.Errorf("code %d, and %s comes not first, as OOM-killed:\n%s", code, killed.Name, printed)
			}
			if !row.MatchString(printed) {
				t.Errorf("no row like %s:\n%s", row, printed)
			}
			if (c.user == "") == strings.Contains(printed, "not read: throttling") || strings.Contains(printed, `"apiVersion"`) {
				t.Errorf("what is not read:\n%s", printed)
			}
		})
	}
}
