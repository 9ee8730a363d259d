package kube

import (
	"cmp"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes/preflight"
	"github.com/plimsoll/plimsoll/test/features"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

const (
	// pickyContainer takes its name, its arguments, the URL of Redis, and further keys.
	pickyContainer = `{name: %s, image: ` + kube.PickyImage + `, args: [%s],
  env: [{name: PORT, value: "8080"}, {name: REDIS_URL, value: "%s"}, {name: QUEUE, value: work}],
  resources: {requests: {cpu: 20m}, limits: {cpu: 250m, memory: 128Mi}}, %s}`
	pickyPort = "ports: [{containerPort: 8080}], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}"
	// pickyWorkload takes the API version, the kind and the containers.
	pickyWorkload = `
---
{apiVersion: %s, kind: %s, metadata: {name: web, labels: {app: web}}, spec: {selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {terminationGracePeriodSeconds: 1, containers: [%s]}}}}
`
	pickyCronJob = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: web},
  spec: {schedule: "0 0 1 1 *", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [%s]}}}}}}`
	// testQueue keeps the copy of a worker from the live queue.
	testQueue = `copy_patch: {spec: {containers: [{name: app,
  env: [{name: REDIS_URL, value: "%s/1"}, {name: QUEUE, value: plimsoll-work}]}]}}, `
)

// pickyManifests are those of the workload that a feature needs.
func pickyManifests(f features.Feature, broker string) (object, manifests string) {
	args := strings.Join(f.PickyArgs(), ", ")
	switch {
	case f.IsJob():
		return "cronjob/web", fmt.Sprintf(pickyCronJob, fmt.Sprintf(pickyContainer, "app", args, "", ""))
	case f.IsWorker():
		worker := fmt.Sprintf(pickyContainer, "app", args, broker, "")
		return "deploy/web", fmt.Sprintf(pickyWorkload, "apps/v1", "Deployment", worker)
	}
	containers := fmt.Sprintf(pickyContainer, "app", args, "", pickyPort)
	if f.SecondContainer {
		containers += ", " + fmt.Sprintf(pickyContainer, "helper", features.IdleFlag, "", "")
	}
	kind, version := cmp.Or(f.Kind, "Deployment"), "apps/v1"
	if kind == "Rollout" {
		version = "argoproj.io/v1alpha1"
	}
	manifests = fmt.Sprintf(pickyWorkload, version, kind, containers) + withService
	if f.IsApplication() {
		manifests += strings.ReplaceAll(manifests, "web", "cart")
	}
	short := map[string]string{"Deployment": "deploy", "StatefulSet": "sts", "DaemonSet": "ds", "Rollout": "rollout"}
	return short[kind] + "/web", manifests
}

// newPickySite deploys picky for a feature, and writes its files. Its user has the role edit.
func newPickySite(t *testing.T, f features.Feature, place features.Place) (_ site, files map[string]string) {
	t.Helper()
	c := shared.Start(t)
	c.Picky(t)
	c.Hitter(t)
	s := site{Cluster: c, ns: c.Namespace(t, nil), dir: t.TempDir()}.asEditor(t)
	s.loadPlimsoll(t)
	given := features.Site{Tool: "command: [/hitter], image: " + kube.HitterImage, Kubelets: place == features.Live}
	switch {
	case f.IsWorker() && c.Machine == "":
		t.Skip("Pods reach a Redis on this machine only in a cluster of ours")
	case f.IsWorker():
		given.Broker = features.StartRedis(t, c.Machine)
		given.Workload = fmt.Sprintf(testQueue, given.Broker) + "hosts: [" + c.Machine + "], "
	case !f.IsJob():
		given.Workload = "port: 8080, "
	}
	if f.IsJob() || f.Name == "patch" { // these copies differ from the running Pods
		given.Workload += "hosts: [unused], " // as skipFence
	}
	// The role edit knows no Rollouts, and may not remove the revisions that --live adds to the other kinds.
	if f.Kind == "Rollout" && place == features.Copy || f.Kind != "" && place == features.Live {
		s.user = grant(t, c.Clients, s.ns,
			preflight.Read, preflight.Tune, preflight.Copy, preflight.Load, preflight.Reader)
	}
	if f.Kind == "Rollout" {
		c.PlayRollouts(t, s.ns)
	}
	var manifests string
	s.object, manifests = pickyManifests(f, given.Broker)
	s.Apply(t, s.ns, manifests)
	if !f.IsJob() {
		s.awaitReady(t)
	}
	containers := "{name: app}"
	if f.SecondContainer {
		containers += ", {name: helper}"
	}
	given.Workload += fmt.Sprintf("kind: kubernetes, object: %s, containers: [%s]", s.object, containers)
	files = f.Files(given)
	s.writeAll(t, files)
	return s, files
}

// created names all that a run has made in the namespace. Events outlast their objects.
func (s site) created(t *testing.T) (names string) {
	t.Helper()
	all := s.Kubectl(t, "-n", s.ns, "get", "jobs,leases,deployments,services", "-o", "name") +
		s.Kubectl(t, "-n", s.ns, "get", "events", "-o", `jsonpath={range .items[*]}{.involvedObject.name}{"\n"}{end}`)
	for name := range strings.Lines(all) {
		if strings.Contains(name, "plimsoll") {
			names += name
		}
	}
	return names
}

func (s site) tryFeature(t *testing.T, f features.Feature, flags ...string) features.Outcome {
	t.Helper()
	flags = append(flags, "--yes", "-n", s.ns, "--image", kube.PlimsollImage,
		"--kubeconfig", s.Kubeconfig, "--as", s.user)
	if f.IsOneCheck() { // a check that names its object has only one trial
		flags = append(flags, s.object)
	}
	if f.LoadNamespace {
		other := site{Cluster: s.Cluster, ns: s.Namespace(t, nil)}.asEditor(t)
		flags = append(flags, "--load-namespace", other.ns)
		defer func() {
			events := s.Kubectl(t, "-n", other.ns, "get", "events")
			if !strings.Contains(events, kube.PickyImage) {
				t.Errorf("no Pod with the template has run in the other namespace:\n%s", events)
			}
		}()
	}
	program := built.Program(t, "cmd/plimsoll")
	o := f.Run(t, func(args ...string) *exec.Cmd {
		run := exec.CommandContext(t.Context(), program, args...)
		run.Dir = s.dir
		return run
	}, flags...)
	o.Created = s.created(t)
	return o
}

func TestFeaturesOnACopy(t *testing.T) {
	tier.Integration(t)
	features.Try(t, features.Copy, func(t *testing.T, f features.Feature) features.Outcome {
		s, _ := newPickySite(t, f, features.Copy)
		return s.tryFeature(t, f)
	})
}

// The spike and the upload are too short for the reader, so they also show that a trial is repeated for longer.
func TestFeaturesLive(t *testing.T) {
	tier.E2E(t)
	features.Try(t, features.Live, func(t *testing.T, f features.Feature) features.Outcome {
		s, _ := newPickySite(t, f, features.Live)
		makeRoles(t, s.Clients, s.ns)
		grantReader(t, s.Clients, s.ns, true)
		before := s.snapshot(t)
		o := s.tryFeature(t, f, "--live")
		s.unchanged(t, before, o.Printed)
		return o
	})
}
