package pods

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/kube"
)

// top of the repository, seen from this package.
const top = "../../.."

// service is a folder of test/oracle/services that has an image.txt.
type service struct {
	name string
	// rate in hits per second is lower than in its file, so that several fit on two cores.
	rate int
	// slo on response times leaves time to wait for a CPU beside the others. The lowest rates have too few hits for p99.
	slo string
}

func (s service) file() string {
	return filepath.Join(top, "test/oracle/services", s.name, "scenarios.yaml")
}

func (s service) read(t *testing.T) scenarios.File {
	text, err := os.ReadFile(s.file())
	must(t, err)
	file, err := scenarios.Read(s.file(), text, scenarios.Environment{Dir: filepath.Dir(s.file()), LookupEnv: os.LookupEnv})
	must(t, err)
	return file
}

func (s service) loadImage(t *testing.T, c *kube.Cluster, without ...string) (image string) {
	return c.LoadFolder(t, s.name, "test/oracle/services/"+s.name, without...)
}

// owned is what the owner of a Deployment has written for each container, in YAML.
type owned struct {
	resources string
	// env are more entries, each after a comma. command replaces that of the service's file.
	env, command string
	// rolling: a new Pod is Ready before the old one ends. Otherwise the node never has to hold both.
	rolling bool
}

// deploy makes deploy/web, and lets the developer edit the namespace.
func (s service) deploy(t *testing.T, c *kube.Cluster, namespace string, own owned) {
	image, w := s.loadImage(t, c), s.read(t).Workload
	var containers strings.Builder
	strategy := "Recreate"
	for i, container := range w.Containers {
		fmt.Fprintf(&containers, `
      - name: %s
        image: %s
        command: [%s]
        workingDir: /test/oracle/services/%s
        env: [{name: PORT, value: "8080"}, {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}%s]
        resources: %s`, container.Name, image, cmp.Or(own.command, strings.Join(container.Command, ", ")), s.name, own.env, own.resources)
		if i == 0 {
			fmt.Fprintf(&containers, `
        ports: [{containerPort: 8080}]
        readinessProbe: {httpGet: {path: %s, port: 8080}, periodSeconds: 2}`, w.Readiness.HTTPPath)
		}
		if own.rolling {
			strategy = "RollingUpdate"
			containers.WriteString("\n        lifecycle: {preStop: {sleep: {seconds: 5}}}") // until the Service has let go of it
		}
	}
	c.Apply(t, namespace, `
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  strategy: {type: `+strategy+`}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:`+containers.String())
	c.Kubectl(t, "-n", namespace, "create", "rolebinding", developer, "--clusterrole=edit", "--user="+developer)
	c.Kubectl(t, "-n", namespace, "rollout", "status", "deploy/web", "--timeout=5m")
}

func readKeys(t *testing.T, path string) map[string]any {
	text, err := os.ReadFile(path)
	must(t, err)
	return parseKeys(t, string(text))
}

func parseKeys(t *testing.T, text string) (keys map[string]any) {
	must(t, yaml.Unmarshal([]byte(text), &keys))
	return keys
}

// writeKeys lets those of more, which is YAML, replace the others.
func writeKeys(t *testing.T, path string, keys map[string]any, more string) {
	must(t, yaml.Unmarshal([]byte(more), &keys))
	text, err := yaml.Marshal(keys)
	must(t, err)
	must(t, os.WriteFile(path, text, 0o644))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
