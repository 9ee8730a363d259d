package kube

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/store/reportdir"
	"github.com/plimsoll/plimsoll/internal/store/runlog"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

// caller is a service of the team shop, with arguments.
func caller(name, args string) string {
	text := shopService(name, "shop", " {requests: {cpu: 10m, memory: 128Mi}, limits: {cpu: 500m, memory: 128Mi}}")
	return "\n---\n" + strings.Replace(text, "          ports:", "          args: ["+args+"]\n          ports:", 1)
}

// newApplication deploys web, which calls cart, and the others. Its user has the role edit.
func newApplication(t *testing.T, manifests string) site {
	t.Helper()
	s := newUnreadySite(t, "deploy/web", manifests)
	s.loadPlimsoll(t)
	s.user = "developer"
	s.Kubectl(t, "-n", s.ns, "create", "rolebinding", "edit", "--clusterrole", "edit", "--user", s.user)
	s.Kubectl(t, "-n", s.ns, "wait", "deploy", "--all", "--for=condition=Available", "--timeout=120s")
	s.writeAll(t, map[string]string{"web.plimsoll.yaml": shopScenarios("web", s.ns), "cart.plimsoll.yaml": shopScenarios("cart", s.ns)})
	return s
}

func (s site) asApplication(command string, more ...string) []string {
	return append([]string{command, "-l", "team=shop", "--entry", "deploy/web", "-n", s.ns, "--yes", "--metrics", "sidecar", "--load-from", "here",
		"--image", kube.PlimsollImage}, more...)
}

// hitsOfService is how many requests the live Pod of a service has had.
func (s site) hitsOfService(t *testing.T, service string) int {
	t.Helper()
	metrics := s.Kubectl(t, "get", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/services/%s:80/proxy/metrics", s.ns, service))
	n, err := strconv.Atoi(regexp.MustCompile(`(?m)^hits_total (\d+)`).FindStringSubmatch(metrics)[1])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (s site) awaitNoCopies(t *testing.T) {
	t.Helper()
	kube.Await(t, "the end of all that the run made", func(context.Context) bool {
		return !strings.Contains(s.Kubectl(t, "-n", s.ns, "get", "deploy,services,pods,jobs,leases", "-o", "name"), "plimsoll")
	})
}

func TestApplicationFromKillToApply(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	database := strings.NewReplacer("kind: Deployment", "kind: StatefulSet", "  replicas: 1", "  serviceName: db").Replace(caller("db", ""))
	s := newApplication(t, database+caller("cart", "-calls=http://db/, -ready-after=4s")+
		strings.Replace(caller("mail", ""), "replicas: 1", "replicas: 2", 1)+
		caller("web", `"-calls=http://cart/,http://$(CART_SERVICE_HOST)/", -needs=http://cart/ready`))
	s.Kubectl(t, "-n", s.ns, "scale", "deploy/web", "--replicas", "2")
	s.awaitReady(t)
	s.writeAll(t, map[string]string{"web.plimsoll.yaml": strings.Replace(shopScenarios("web", s.ns), "port:", "replicas: 2, port:", 1)})
	first, _ := s.command(t, s.asApplication("tune")...)
	if err := first.Start(); err != nil {
		t.Fatal(err)
	}
	kube.Await(t, "the first trial", func(context.Context) bool {
		log, err := runlog.Open(filepath.Join(s.dir, "plimsoll-report", "latest", reportdir.LogName))
		return err == nil && len(log.Trials) > 0
	})
	if err := first.Process.Kill(); err != nil || first.Wait() == nil {
		t.Fatal("it was not killed:", err)
	}
	s.awaitNoCopies(t)

	code, printed := s.run(t, s.asApplication("tune", "--resume")...)
	r := s.report(t, printed)
	if code == 3 && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	if code != 0 || !strings.Contains(printed, "sts/db (--allow stateful") || !strings.Contains(printed, "hardly reached them: mail.") {
		t.Fatalf("code %d\n%s", code, printed)
	}
	calls := r.Trials[len(r.Trials)-1].Observation.Calls
	if len(calls) != 2 || !slices.Contains(calls, trial.Call{From: "web", To: "cart"}) || !slices.Contains(calls, trial.Call{From: "cart", To: "db", Shared: true}) {
		t.Errorf("calls: %v", calls)
	}
	if n := s.hitsOfService(t, "cart"); n != 4 {
		t.Errorf("the live cart got %d requests, want only the two for the first GET of each run", n)
	}
	s.awaitNoCopies(t)
	code, printed = s.run(t, "apply", "--yes")
	limits := s.Kubectl(t, "-n", s.ns, "get", "deploy", "web", "cart", "mail", "-o", "jsonpath={.items[*].spec.template.spec.containers[0].resources.limits.memory}")
	if code != 0 || !regexp.MustCompile(`^6\dMi 6\dMi 128Mi$`).MatchString(limits) {
		t.Errorf("code %d, limits %s\n%s", code, limits, printed)
	}
}

func TestAnApplicationThatSharesNothingIsAgedFirst(t *testing.T) {
	tier.E2E(t)
	s := newApplication(t, caller("cart", "")+caller("web", "-calls=http://cart/"))
	file := strings.Replace(shopScenarios("web", s.ns), "warmup: 1s, for: 6s", "for: auto", 1)
	s.writeAll(t, map[string]string{"web.plimsoll.yaml": strings.ReplaceAll(file, "60/s", "10/s")})
	code, printed := s.run(t, s.asApplication("tune")...)
	r := s.report(t, printed)
	if code == 3 && tooBusy(r) {
		tier.SkipBusy(t, r.Result.Why)
	}
	isYoung := func(part trial.Result) bool { return part.Aged == nil }
	if code != 0 || slices.ContainsFunc(r.Result.Parts, isYoung) || !strings.Contains(printed, "was first aged by") {
		t.Errorf("code %d\n%s", code, printed)
	}
	t.Log(printed)
}

func TestApplicationRefusals(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newApplication(t, caller("cart", ""))
	address := s.Kubectl(t, "-n", s.ns, "get", "service", "cart", "-o", "jsonpath={.spec.clusterIP}")
	s.Apply(t, s.ns, caller("web", "-calls=http://"+address+"/"))
	s.awaitReady(t)
	code, printed := s.run(t, s.asApplication("check")...)
	if code != 3 || !strings.Contains(printed, "calls "+address) || !strings.Contains(printed, "copy_patch in web.plimsoll.yaml") {
		t.Errorf("a call to the live cart: code %d\n%s", code, printed)
	}
	if n := s.hitsOfService(t, "cart"); n > 60 {
		t.Errorf("the live cart got %d requests, which is more than the light load has", n)
	}
	s.awaitNoCopies(t)

	s.Kubectl(t, "-n", s.ns, "create", "quota", "small", "--hard", "pods=3")
	s.Kubectl(t, "-n", s.ns, "wait", "quota", "small", "--for=jsonpath={.status.used.pods}=2")
	code, printed = s.run(t, s.asApplication("tune")...)
	if code == 0 || !strings.Contains(printed, "nothing was made") || !strings.Contains(printed, "pods: the run needs 2, and 1 is free") {
		t.Errorf("a full quota: code %d\n%s", code, printed)
	}
}
