package subject

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/session/release"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

func TestScenarioFileSaysWhatToBring(t *testing.T) {
	runnable := func(version, kind, name string) string {
		return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, "+
			"spec: {selector: {matchLabels: {a: b}}, "+
			"template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}}}\n",
			version, kind, name)
	}
	scenarioFile := func(with string) string {
		return "version: 1\nworkload: {kind: kubernetes, object: deploy/web, port: 80, containers: [{name: a}], " +
			"with: [" + with + "]}\ntraffic: {hits: [{name: a, method: GET, path: /}]}\n" +
			"scenarios: [{name: a, kind: soak, rate: 50/s, for: 5m}]\nslos: [p99 < 1s]\n"
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"kubeconfig": "current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\n" +
			"clusters: [{name: c, cluster: {server: 'http://127.0.0.1:1'}}]\n",
		"web.yaml":            runnable("apps/v1", "Deployment", "web") + runnable("batch/v1", "Job", "migrate"),
		"test/db.yaml":        runnable("apps/v1", "StatefulSet", "db"),
		"test/scenarios.yaml": scenarioFile("db.yaml"),
		"web.plimsoll.yaml":   scenarioFile("test/db.yaml"),
	} {
		err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	manifests := []string{"web.yaml"}
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{File: "test/scenarios.yaml"}, "sts/db"},
		{Config{Object: "deploy/web"}, "sts/db"},
		{Config{Release: release.Config{Manifests: manifests}}, "sts/db"},
		{Config{Release: release.Config{Manifests: manifests, With: []string{"migrate"}}}, "sts/db job/migrate"},
		{Config{Object: "deploy/other"}, ""},
	} {
		c.config.Cluster.Kubectl = kubernetes.Flags()
		*c.config.Cluster.Kubectl.KubeConfig = "kubeconfig"
		c.config.LookupEnv = os.LookupEnv
		read, err := c.config.ReadRelease(t.Context(), func(string) {})
		if got := strings.Join(deployed.ThrowawayNames(read.Cluster.Next.Brought()), " "); err != nil || got != c.want {
			t.Errorf("%+v: it brings %q, want %q; the error is %v", c.config, got, c.want, err)
		}
	}
}
