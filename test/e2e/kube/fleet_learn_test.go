package kube

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
	"github.com/plimsoll/plimsoll/internal/session/event"
	"github.com/plimsoll/plimsoll/internal/session/fleet"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// visit sends users to a Service until the test ends.
func (s site) visit(t *testing.T, service, path string) {
	var users sync.WaitGroup
	t.Cleanup(users.Wait)
	users.Go(func() {
		for sleep.For(t.Context(), 50*time.Millisecond) {
			_, _ = s.Clients.CoreV1().Services(s.ns).ProxyGet("", service, "80", path, nil).DoRaw(t.Context())
		}
	})
}

// The question needs a terminal, so the fleet runs in this process. It is not parallel, because it changes the folder.
func TestANamespaceIsTunedWithoutFiles(t *testing.T) {
	tier.E2E(t)
	manifest := shopService("api", "shop", ` {requests: {cpu: 500m, memory: 512Mi}, limits: {cpu: "1", memory: 1Gi}}`)
	s := newSite(t, "deploy/api", manifest+workloadOf("StatefulSet", ""))
	s.loadPlimsoll(t)
	s.visit(t, "api", "/orders")
	t.Chdir(s.dir)

	var each session.TuneConfig
	each.Reports, each.SLOs, each.FallsBack = "plimsoll-report", []string{"p90 < 4s"}, true
	each.Cluster = cluster.Config{Kubectl: kubernetes.Flags(), Image: kube.PlimsollImage, Allow: []string{"stateful"}}
	each.Cluster.Kubectl.KubeConfig, each.Cluster.Kubectl.Namespace, each.Cluster.Load.From = &s.Kubeconfig, &s.ns, "here"
	var plan string
	listen := func(e event.Event) error {
		if notice, is := e.(event.Notice); is && strings.HasPrefix(notice.Text, "plimsoll will tune") {
			plan = notice.Text
		}
		return nil
	}
	questions := 0
	ask := func(context.Context) error {
		questions++
		return nil
	}
	_, err := fleet.Tune(t.Context(), fleet.Config{WholeNamespace: true, MaxTime: 12 * time.Minute}, each, ask, listen)
	if err != nil || questions != 1 {
		t.Fatalf("%d questions: %v", questions, err)
	}
	for _, part := range []string{"GET /orders", "statefulset/web: left out", "never given in bulk"} {
		if !strings.Contains(plan, part) {
			t.Errorf("%q is missing from the plan:\n%s", part, plan)
		}
	}
	f, rows := s.fleet(t)
	if !slices.Equal(rows, []string{"api passed", "web not_tested"}) || !f.Rows[0].Values.Confirmed {
		t.Fatalf("%q: %s", rows, f.Rows[0].Why)
	}

	each.Yes = true // a call that learns nothing must not lose the result
	if _, err := fleet.Tune(t.Context(), fleet.Config{WholeNamespace: true, Resume: true}, each, nil, listen); err != nil {
		t.Fatal(err)
	}
	s.writeAll(t, map[string]string{"api.yaml": manifest})
	for _, line := range []string{"init -q", "config user.name Test", "config user.email test@example.com",
		"add api.yaml", "commit -qm first"} {
		s.inFolder(t, "git", strings.Fields(line)...)
	}
	s.inFolder(t, built.Program(t, "cmd/plimsoll"), "apply", "--to", ".", "--branch", "new", "--bind")
	want := fmt.Sprintf("requests: {cpu: %dm,", f.Rows[0].Values.Settings()[0].CPURequest)
	if edited := s.inFolder(t, "git", "show", "new:api.yaml"); !strings.Contains(edited, want) {
		t.Errorf("the branch lacks %q:\n%s", want, edited)
	}
}
