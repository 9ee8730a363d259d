package pods

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

// layout is a way to keep the manifests of a service in a repository.
type layout struct {
	// folder is what the team names to Plimsoll, and deploy is the team's command that deploys it.
	folder, deploy string
	// files returns the files of the repository for these manifests, by their paths.
	files func(manifests string) map[string]string
}

var (
	plainFiles = layout{"k8s", "kubectl apply -f k8s", func(manifests string) map[string]string {
		return map[string]string{
			"k8s/web.yaml":    manifests,
			"k8s/config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  workers: \"4\"\n",
		}
	}}
	overlay = layout{"overlays/prod", "kubectl apply -k overlays/prod", func(manifests string) map[string]string {
		return map[string]string{
			"base/web.yaml":                    manifests,
			"base/kustomization.yaml":          "resources:\n  - web.yaml\n",
			"overlays/prod/kustomization.yaml": "resources:\n  - ../../base\n",
		}
	}}
	helmChart = layout{"web", "helm install web ./web", func(manifests string) map[string]string {
		const fromValues = "resources: {{- toYaml .Values.resources | nindent 10 }}"
		return map[string]string{
			"web/Chart.yaml":         "apiVersion: v2\nname: web\nversion: 1.0.0\n",
			"web/values.yaml":        "resources: {}\n",
			"web/templates/web.yaml": strings.Replace(manifests, "resources: {}", fromValues, 1),
		}
	}}
)

// writeRepository writes the manifests into dir in the block style that people use, and commits all that dir has.
func (p *proof) writeRepository(dir string, l layout, manifests string) {
	var documents []string
	for document := range strings.SplitSeq(manifests, "\n---\n") {
		text, err := yaml.Marshal(parseKeys(p.t, document))
		must(p.t, err)
		documents = append(documents, string(text))
	}
	for name, text := range l.files(strings.Join(documents, "---\n")) {
		must(p.t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(p.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	p.shell(dir, "git init -q && git add -A && git -c user.name=test -c user.email=test@example.test commit -qm new")
}

// writeTraffic writes the scenario file of the deployed service into dir, with the day's path and rate. The SLOs stay
// Plimsoll's own.
func (d hardDay) writeTraffic(p *proof, dir string) {
	path := p.generate(dir)
	file := readKeys(p.t, path)
	delete(file["workload"].(map[string]any), "namespace")
	writeKeys(p.t, path, file, fmt.Sprintf(`
traffic: {hits: [{name: page, path: %[1]s}]}
scenarios:
  - {name: short, kind: ramp, from: %[2]d/s, warmup: auto, stages: [{to: %[2]d/s, for: auto}]}
  - {name: soak, kind: soak, rate: %[2]d/s, warmup: auto, for: auto}`, d.path, d.rate))
}

// shell runs a script in dir, as the developer in the proof's namespace.
func (p *proof) shell(dir, script string) {
	command := exec.CommandContext(p.ctx, "sh", "-ec", script)
	command.Dir = dir
	command.Env = append(p.cluster.Environment(), "KUBECONFIG="+p.developerConfig(p.cluster.Kubeconfig))
	if printed, err := command.CombinedOutput(); err != nil {
		p.t.Fatalf("%s: %v\n%s", script, err, printed)
	}
}
