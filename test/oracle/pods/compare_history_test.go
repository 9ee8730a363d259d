package pods

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

const (
	// historyLength passes before the search. The history goes on until the search has ended,
	// so that all see the same hour.
	historyLength = 10 * time.Minute
	// coldStart is left out of the history's CPU usage: in a history of weeks, a start does not count.
	coldStart = 3 * time.Minute
	// historiesApart is nearly the length of a search, so that two cores run two searches at most.
	historiesApart = 4 * time.Minute
)

// sizeDays gives each day that has none its four sets of values.
func sizeDays(t *testing.T, start starter, days []hardDay) {
	days = slices.DeleteFunc(slices.Clone(days), func(d hardDay) bool { return d.sized(t) != nil })
	if len(days) == 0 {
		return
	}
	c := shared.Start(t)
	for _, d := range days {
		d.loadImage(t, c) // later, it would disturb a history or a search
	}
	// Throttled workers raise the machine's load. If they come first, they meet other histories and no other search.
	if i := slices.IndexFunc(days, func(d hardDay) bool { return d.throttled }); i > 0 {
		days[0], days[i] = days[i], days[0]
	}
	prometheus := startPrometheus(t, c)
	for i, d := range days {
		t.Run(d.step(d.name), func(t *testing.T) {
			t.Parallel()
			p := start(t, held{service: d.service}, "history")
			p.wait(time.Duration(i) * historiesApart)
			d.size(p, prometheus)
		})
	}
}

// startPrometheus returns the address of one that scrapes the kubelet.
func startPrometheus(t *testing.T, c *kube.Cluster) string {
	monitoring := c.Namespace(t, nil)
	c.Kubectl(t, "create", "clusterrolebinding", monitoring, "--clusterrole=system:kubelet-api-admin",
		"--serviceaccount="+monitoring+":default")
	t.Cleanup(func() { c.Kubectl(t, "delete", "clusterrolebinding", monitoring) })
	return c.ScrapeKubelet(t, monitoring, "default")
}

// sized is nil until the day has all its values.
func (d hardDay) sized(t *testing.T) *result {
	if r := d.result(t, d.step("tune")); r != nil && r.Scan != nil {
		return r
	}
	return nil
}

// today returns the owner's values for each container.
func (d hardDay) today() trial.Settings {
	before := trial.Settings{{Container: "app", Resources: d.before}}
	if d.redis != "" {
		before = append(before, trial.ContainerSettings{Container: "redis", Resources: d.before})
	}
	return before
}

// beginHistory deploys the service with the owner's values, and returns when it has had visitors for d.history.
// The visitors go on until the test ends.
func (d hardDay) beginHistory(p *proof, prometheus string) history {
	d.deploy(p, d.today(), d.env)
	p.loadProgram()
	p.cluster.Kubectl(p.t, "-n", p.namespace, "create", "rolebinding", developer, "--clusterrole=edit", "--user="+developer)
	p.awaitService()
	h := history{t: p.t, prometheus: prometheus, pod: p.livePod(), began: time.Now()}

	live := *p
	var end context.CancelFunc
	live.ctx, end = context.WithCancel(p.ctx)
	loaded := d.startLoad(&live, p.begin(d.step("history")), fmt.Sprintf("kind: soak, rate: %d/s, for: 2h", d.rate), d.throttled)
	p.t.Cleanup(func() {
		end()
		loaded()
	})
	v := p.visitor()
	length := cmp.Or(d.history, historyLength)
	for at := time.Minute; at < length && d.event != nil; at += 3 * time.Minute {
		p.wait(time.Until(h.began.Add(at)))
		d.event(p, v, false)
	}
	p.wait(time.Until(h.began.Add(length)))
	if len(v.failures) > 0 {
		p.t.Fatalf("in the history: %v", <-v.failures)
	}
	if d.throttled && h.throttled() < 0.5 {
		p.t.Fatalf("only %.0f%% of the history was throttled: this machine needs a higher rate", 100*h.throttled())
	}
	return h
}

func (d hardDay) size(p *proof, prometheus string) {
	h := d.beginHistory(p, prometheus)
	dir := p.begin(d.step("tune"))
	r := d.tune(p, dir)
	r.addFormulas(h, d.today())
	r.Scan = p.scan(p.begin(d.step("scan")), h)
	r.save(p.t, dir)
}

// addFormulas adds the values of KRR and the VPA.
func (r *result) addFormulas(h history, before trial.Settings) {
	for _, c := range before {
		used := h.usage(c.Container)
		vpa := used.vpa(c.Resources, len(before))
		r.KRR = append(r.KRR, trial.ContainerSettings{Container: c.Container, Resources: used.krr()})
		r.VPA = append(r.VPA, trial.ContainerSettings{Container: c.Container, Resources: vpa})
	}
}

// tune may end without confirmed values. Plimsoll has then lost the day.
func (d hardDay) tune(p *proof, dir string, more ...string) result {
	if d.release != "" {
		path := p.generate(dir)
		file := readKeys(p.t, path)
		file["workload"].(map[string]any)["copy_patch"] = parseKeys(p.t, "spec: {containers: [{name: app, env: ["+d.release+"]}]}")
		writeKeys(p.t, path, file, "traffic: {hits: [{name: page, path: "+d.path+"}]}")
		more = append(more, "--allow", "unfenced")
	}
	args := []string{"tune", "deploy/web", "--path", d.path, "--rate", fmt.Sprintf("%d/s", d.rate),
		"--slo", daySLOs[0], "--slo", daySLOs[1], "--slo", "throttled < 10%", "--yes", "--as", developer,
		"-n", p.namespace, "--kubeconfig", p.cluster.Aged(p.t, 2*24*time.Hour), "--image", p.image, "--load-from", "here"}
	r, printed := p.plimsoll(dir, append(args, more...)...)
	if err := r.readReport(dir); err != nil {
		p.t.Fatalf("tune ended with exit code %d: %v\n%s", r.Exit, err, printed)
	}
	return r
}
