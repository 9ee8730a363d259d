package incluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	dynamicfake "k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

func TestAWorkloadThatHasItsValuesNeedsNoPermissionAndNoAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		forbidden bool
		answer    error
		recorded  bool
	}{
		"agreed":        {recorded: true},
		"nobody to ask": {answer: errors.New("no terminal")},
		"forbidden":     {forbidden: true},
	} {
		web := deploymentWith(t, "1Gi")
		target, err := deployed.ParseTarget("shop", "deploy/web")
		if err != nil {
			t.Fatal(err)
		}
		recorded := false
		cluster := dynamicfake.NewSimpleDynamicClient(runtime.NewScheme())
		cluster.PrependReactor("patch", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
			if c.forbidden {
				return true, nil, apierrors.NewForbidden(action.GetResource().GroupResource(), "web",
					errors.New("no role"))
			}
			recorded = len(action.(clienttesting.PatchActionImpl).PatchOptions.DryRun) == 0
			return true, web.DeepCopy(), nil
		})
		var said strings.Builder
		err = workloadChange{
			client: &kubernetes.Client{Dynamic: cluster}, target: target, confirmed: true,
			settings: trial.Settings{{Container: "app", Resources: scenarios.Resources{MemoryLimit: scenarios.GiB}}},
			goal: trial.Goal{Limits: []trial.Searched{{Limit: trial.Limit{Container: "app",
				Resource: trial.Memory}}}},
			isTested: func(trial.Limit, string) bool { return true },
			confirm:  func(context.Context) error { return c.answer },
			say:      func(text string) { said.WriteString(text) },
		}.patch(t.Context(), web)
		if err != nil || recorded != c.recorded || strings.Contains(said.String(), "is not recorded") == c.recorded {
			t.Errorf("%s: %v, recorded: %v, %s", name, err, recorded, &said)
		}
	}
}
