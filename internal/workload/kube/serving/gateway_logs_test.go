package serving

import (
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
)

func TestThePodsOfEnvoyGatewayAreFound(t *testing.T) {
	envoy := func(name, manager string) *core.Pod {
		labels := map[string]string{"app.kubernetes.io/name": "envoy", "app.kubernetes.io/managed-by": manager}
		return &core.Pod{ObjectMeta: meta.ObjectMeta{Namespace: "envoy-gateway-system", Name: name, Labels: labels}}
	}
	cluster := fake.NewSimpleClientset(envoy("gateway", "envoy-gateway"), envoy("plain", "Helm"))
	pods, sawAll := Deployed{client: &kubernetes.Client{Typed: cluster}}.gatewayPods(t.Context())
	if len(pods) != 2 || !sawAll || gatewayProgram(pods[0]) != "Envoy Gateway" || gatewayProgram(pods[1]) != "" {
		t.Errorf("%v, all were seen: %v", pods, sawAll)
	}
}

func TestAnUnknownGatewayIsNotBlamedOnPermissions(t *testing.T) {
	for _, c := range []struct {
		classes        []string
		sawAll, blames bool
	}{
		{classes: []string{"alb"}},
		{classes: []string{"nginx"}, sawAll: true},
		{sawAll: true},
		{classes: []string{"nginx"}, blames: true},
	} {
		text := noGatewayError(c.classes, c.sawAll).Error()
		if !strings.Contains(text, "is not known") || strings.Contains(text, "you may") != c.blames {
			t.Errorf("%+v: %s", c, text)
		}
	}
}
