package deployed

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func TestMarksOfAHelmRelease(t *testing.T) {
	for _, c := range []struct{ metadata, podLabels, want string }{
		{"labels: {helm.sh/chart: web-2-1.0.0-rc.1, app.kubernetes.io/instance: other}, " +
			"annotations: {meta.helm.sh/release-name: shop}", "", "web-2 [shop] true"},
		{"labels: {helm.sh/chart: web-v1.2.3, app.kubernetes.io/instance: prod-web}",
			"app.kubernetes.io/instance: web", "web [web prod-web] false"},
		{"labels: {chart: web-0.1.0, release: old}", "", "web [old] false"},
		{"labels: {app: web}", "", " [] false"},
	} {
		var o unstructured.Unstructured
		const form = "{kind: Deployment, metadata: {name: web, %s}, spec: {template: {metadata: {labels: {%s}}}}}"
		text := fmt.Sprintf(form, c.metadata, c.podLabels)
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			t.Fatal(err)
		}
		w := InstalledOf(o)
		if got := fmt.Sprintf("%s %v %v", w.Chart, w.Releases, w.ByHelm); got != c.want || w.Object != "deploy/web" {
			t.Errorf("%s: got %q for %s, want %q", c.metadata, got, w.Object, c.want)
		}
	}
}
