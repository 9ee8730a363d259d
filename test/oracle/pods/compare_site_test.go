package pods

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/trial"
)

// step is the name of a folder. One service may have several days.
func (d hardDay) step(name string) string { return "day" + d.id + "-" + name }

// deploy makes deploy/web in a new namespace. It does not wait, because some values never let a Pod start.
func (d hardDay) deploy(p *proof, settings trial.Settings, env string) {
	p.cluster = shared.Start(p.t)
	p.namespace = p.cluster.Namespace(p.t, nil)
	p.cluster.Apply(p.t, p.namespace, d.manifests(p, settings, env))
}

// manifests returns the Service and the Deployment, and gives the node their image.
func (d hardDay) manifests(p *proof, settings trial.Settings, env string) string {
	var containers []string
	for _, c := range settings {
		own := "command: [" + d.redis + "]"
		if c.Container == "app" {
			own = "command: [./start.sh], ports: [{containerPort: 8080}], readinessProbe: {httpGet: {path: " + d.read(p.t).Workload.Readiness.HTTPPath +
				", port: 8080}, periodSeconds: 5, timeoutSeconds: 20, failureThreshold: 100}"
		}
		containers = append(containers, fmt.Sprintf(`{name: %s, %s, image: %q, workingDir: /test/oracle/services/%s, resources: %s, lifecycle: {preStop: {sleep: {seconds: 3}}},
    env: [{name: PORT, value: "8080"}, {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, %s]}`,
			c.Container, own, d.loadImage(p.t, p.cluster), d.name, resourcesText(c.Resources), env))
	}
	return `
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {terminationGracePeriodSeconds: 5, containers: [` + strings.Join(containers, ", ") + `]}}}}`
}

func resourcesText(r scenarios.Resources) string {
	if r == (scenarios.Resources{}) {
		return "{}"
	}
	limit := ""
	if r.CPULimit > 0 {
		limit = fmt.Sprintf("cpu: %dm, ", r.CPULimit)
	}
	return fmt.Sprintf("{requests: {cpu: %dm, memory: %d}, limits: {%smemory: %d}}", r.CPURequest, r.MemoryRequest, limit, r.MemoryLimit)
}

// startLoad sends Poisson arrivals to the Service, in a scenario with these keys. Patient clients have only a few hits in flight.
func (d hardDay) startLoad(p *proof, dir, scenario string, patient bool) (wait func() (result, []byte)) {
	file := readKeys(p.t, d.file())
	if !d.isOrdinary() {
		file["traffic"] = parseKeys(p.t, "{timeout: 5s, hits: [{name: page, path: "+d.path+"}]}")
	}
	file["traffic"].(map[string]any)["arrivals"] = "poisson"
	if patient {
		file["traffic"].(map[string]any)["max_in_flight"] = 8
	}
	file["slos"], file["tuning"] = daySLOs, parseKeys(p.t, "budget: {time: 100h}") // a file must leave time for a search
	writeKeys(p.t, filepath.Join(dir, generated), file, "scenarios: [{name: day, "+scenario+"}]")
	return launch(p.t, p.command("load", "-f", generated, "-o", "load.json", p.serviceURL()), dir)
}

func (p *proof) serviceAddress() string {
	return strings.TrimSpace(p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "service", "web", "-o", "jsonpath={.spec.clusterIP}")) + ":80"
}

func (p *proof) serviceURL() string { return "http://" + p.serviceAddress() }

// awaitService returns when it leads to a Pod, or when the proof's context has ended.
func (p *proof) awaitService() {
	address := p.serviceAddress()
	kube.Await(p.t, "the Service", func(context.Context) bool {
		connection, err := net.DialTimeout("tcp", address, time.Second)
		return err == nil && connection.Close() == nil || p.ctx.Err() != nil
	})
}

func (p *proof) visitor() visitor {
	return visitor{ctx: p.ctx, url: p.serviceURL(), failures: make(chan error, 1<<16)}
}

// runTask runs a script in the live container, as a timer in it would.
func (p *proof) runTask(v visitor, script string) {
	task := exec.CommandContext(v.ctx, "env", "kubectl", "-n", p.namespace, "exec", "deploy/web", "--", "sh", "-c", script)
	task.Env = p.cluster.Environment()
	if out, err := task.CombinedOutput(); err != nil {
		v.failures <- fmt.Errorf("the task: %w: %s", err, out)
	}
}

// podBesides waits for another Pod than old, Ready or not.
func (p *proof) podBesides(old string) (pod string) {
	kube.Await(p.t, "the new Pod", func(context.Context) bool {
		for name := range strings.FieldsSeq(p.cluster.Kubectl(p.t, "-n", p.namespace, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[*].metadata.name}")) {
			if name = p.namespace + "/" + name; name != old {
				pod = name
			}
		}
		return pod != ""
	})
	return pod
}
