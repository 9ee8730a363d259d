package kube

import (
	"context"
	"errors"
	"os/exec"
	"regexp"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/kubernetes/agent"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/built"
)

// agentSelector finds the Jobs, Secrets and Pods of all agents.
const agentSelector = "app.kubernetes.io/managed-by=" + kubernetes.FieldManager + ",app.kubernetes.io/component"

// place is a namespace of the cluster for one test, with a client of Plimsoll's own, and the image of a plimsoll.
type place struct {
	*kubernetes.Client
	cluster *kube.Cluster
	// version is that of the plimsoll in the image, program its file.
	version, program string
}

// newPlace makes one; labels of the namespace may be nil.
func newPlace(t *testing.T, labels map[string]string) place {
	t.Helper()
	c := shared.Start(t)
	program := built.Program(t, "cmd/plimsoll")
	c.Plimsoll(t, program)
	c.Demo(t)
	flags := kubernetes.Flags()
	flags.KubeConfig = &c.Kubeconfig
	client, err := kubernetes.New(flags)
	if err != nil {
		t.Fatal(err)
	}
	client.Namespace = c.Namespace(t, labels)
	return place{client, c, versionOf(t, program), program}
}

// versionOf is the version that a plimsoll says it has.
func versionOf(t *testing.T, program string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, "version").Output()
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`^plimsoll ([^\s,]+)`).FindSubmatch(out)
	if found == nil {
		t.Fatalf("plimsoll version printed %s", out)
	}
	return string(found[1])
}

// deployDemo starts the demo service with that many replicas and returns their addresses.
func (p place) deployDemo(t *testing.T, replicas string) []string {
	t.Helper()
	p.cluster.Apply(t, p.Namespace, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: demo}
spec:
  replicas: `+replicas+`
  selector: {matchLabels: {app: demo}}
  template:
    metadata: {labels: {app: demo}}
    spec:
      containers:
      - name: app
        image: `+kube.DemoImage+`
        args: [-host=0.0.0.0]
        env: [{name: PORT, value: "8080"}]
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1}
        resources: {requests: {cpu: 100m}, limits: {cpu: "1", memory: 256Mi}}
`)
	p.cluster.Kubectl(t, "-n", p.Namespace, "rollout", "status", "deploy/demo", "--timeout=90s")
	pods, err := p.Typed.CoreV1().Pods(p.Namespace).List(t.Context(), metav1.ListOptions{LabelSelector: "app=demo"})
	if err != nil {
		t.Fatal(err)
	}
	var addresses []string
	for _, pod := range pods.Items {
		addresses = append(addresses, pod.Status.PodIP+":8080")
	}
	return addresses
}

// load runs one load in a Pod of its own.
func (p place) load(ctx context.Context, plan loadgen.Plan) (loadgen.Result, error) {
	job := p.loadJob()
	result, err := job.Run(ctx, plan)
	return result, errors.Join(err, job.Close())
}

func (p place) loadJob() *agent.LoadJob {
	return &agent.LoadJob{
		Client: p.Client, Namespace: p.Namespace, Image: kube.PlimsollImage, Version: p.version,
		Avoid: []*metav1.LabelSelector{{MatchLabels: map[string]string{"app": "demo"}}}, AvoidNamespace: p.Namespace,
	}
}

// left fails where something of an agent is still there.
func (p place) left(t *testing.T) {
	t.Helper()
	of := metav1.ListOptions{LabelSelector: agentSelector}
	kube.Await(t, "the end of every Job, Pod and Secret", func(ctx context.Context) bool {
		jobs, err1 := p.Typed.BatchV1().Jobs(p.Namespace).List(ctx, of)
		pods, err2 := p.Typed.CoreV1().Pods(p.Namespace).List(ctx, of)
		secrets, err3 := p.Typed.CoreV1().Secrets(p.Namespace).List(ctx, of)
		return errors.Join(err1, err2, err3) == nil && len(jobs.Items)+len(pods.Items)+len(secrets.Items) == 0
	})
}
