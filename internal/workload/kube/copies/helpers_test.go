package copies

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	apijson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/yaml"
	dynamic "k8s.io/client-go/dynamic/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// parse reads an object as a client does: whole numbers are int64.
func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	var m map[string]any
	if err := apijson.Unmarshal([]byte(text), &m); err != nil {
		t.Fatal(err)
	}
	return m
}

// mappingOf parses a mapping in YAML.
func mappingOf(t *testing.T, text string) (mapping map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &mapping); err != nil {
		t.Fatal(err)
	}
	return mapping
}

// copyIn returns a copy of t that has read nothing yet. The client may be nil, or lack its dynamic part.
func copyIn(c *kubernetes.Client, t deployed.Target) *Copy {
	return copyWithOptions(c, t, kube.Options{})
}

// copyWithOptions is like copyIn, with options.
func copyWithOptions(c *kubernetes.Client, t deployed.Target, options kube.Options) *Copy {
	if c == nil {
		c = &kubernetes.Client{}
	}
	if c.Dynamic == nil {
		c.Dynamic = dynamic.NewSimpleDynamicClient(runtime.NewScheme())
	}
	k := &Copy{Kube: kube.New(c, t, options)}
	k.SetSubject(k)
	k.SetTarget(deployed.Target{Kind: deployed.Deployment, Namespace: t.Namespace, Object: deployed.CopyName(t.Object)})
	return k
}
