package deployed

import (
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/yaml"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestAHeapIsReadFromTheConfigMapsOfTheCluster(t *testing.T) {
	client := &kubernetes.Client{Typed: fake.NewClientset(&core.ConfigMap{
		ObjectMeta: meta.ObjectMeta{Namespace: "shop", Name: "jvm"}, Data: map[string]string{"JAVA_OPTS": "-Xmx1g"},
	})}
	const (
		all     = "envFrom: [{configMapRef: {name: jvm}}]\n"
		oneKey  = "env: [{name: CATALINA_OPTS, valueFrom: {configMapKeyRef: {name: jvm, key: JAVA_OPTS}}}]\n"
		missing = "env: [{name: JAVA_OPTS, valueFrom: {configMapKeyRef: {name: gone, key: JAVA_OPTS}}}]\n"
		unknown = 0
	)
	for text, want := range map[string]scenarios.Bytes{
		all:    scenarios.GiB,
		oneKey: scenarios.GiB,
		all + "env: [{name: JAVA_OPTS, value: -Xmx2g}]": 2 * scenarios.GiB,
		missing: unknown,
		missing + "command: [java, $(JAVA_OPTS)]": unknown,
	} {
		var c core.Container
		if err := yaml.UnmarshalStrict([]byte(text), &c); err != nil {
			t.Fatal(err)
		}
		heap, known := ProgramOf(ConfigMapsIn(t.Context(), client, "shop", nil).Inline(c)).Heap("app")
		if heap.Most != want || known != (want != unknown) {
			t.Errorf("%s gives %+v, want %v", text, heap, want)
		}
	}
}
