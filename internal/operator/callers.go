package operator

import (
	"context"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/plimsoll/plimsoll/internal/operator/api"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// callerCheck returns an empty answer if the test is about the workload and revision that the caller rolls out. Otherwise a copied
// test name would let every release pass untested.
type callerCheck func(context.Context, question, *api.LoadTest, api.Deployed) (answer, error)

const callerRemedy = "name the LoadTest of the caller's own workload, or set spec.gate.anyCaller"

// errOtherRevision is not the answer "fail", because Argo Rollouts may ask just before it writes the revision into its status. It asks
// again after an error, and aborts if the errors go on.
var errOtherRevision = errors.New("the caller asks about another revision")

func (o *operator) checkRollout(_ context.Context, q question, test *api.LoadTest, deployed api.Deployed) (answer, error) {
	switch workload := test.Spec.Workload; {
	case !strings.HasPrefix(workload, "rollout/"):
		return o.refuseCaller(test, "a Rollout"), nil
	case !deployed.Observed:
		return answer{Answer: wait, Why: "Argo Rollouts has not yet seen the last change of " + workload}, nil
	case q.Checksum != deployed.Revision:
		err := fmt.Errorf("%w: %.64q, while %s is at %q; %s", errOtherRevision, q.Checksum, workload, deployed.Revision, callerRemedy)
		o.record(test, false, "WrongCaller", err.Error())
		return answer{}, err
	}
	return answer{}, nil
}

// checkCanary needs no right to read Canaries: a Canary owns the workload that has the name of its target plus "-primary". The revision
// is the target's present Pod template, which is also what Flagger promotes.
func (o *operator) checkCanary(ctx context.Context, q question, test *api.LoadTest, _ api.Deployed) (answer, error) {
	t, err := deployed.ParseTarget(test.Namespace, test.Spec.Workload)
	if err != nil {
		return answer{}, err
	}
	primary, err := o.cluster.Dynamic.Resource(t.Resource).Namespace(test.Namespace).Get(ctx, t.Object+"-primary", metav1.GetOptions{})
	if client.IgnoreNotFound(err) != nil {
		return answer{}, err
	}
	if err == nil {
		owner := metav1.GetControllerOf(primary) // a restore from a backup may have dropped it
		if owner == nil && q.Name == t.Object || owner != nil && owner.Kind == "Canary" && owner.Name == q.Name {
			return answer{}, nil
		}
	}
	return o.refuseCaller(test, fmt.Sprintf("the targetRef of Canary %.253q", q.Name)), nil
}

func (o *operator) refuseCaller(test *api.LoadTest, wanted string) answer {
	why := fmt.Sprintf("LoadTest %s tests %s, which is not %s; %s", test.Name, test.Spec.Workload, wanted, callerRemedy)
	o.record(test, false, "WrongCaller", why)
	return answer{Answer: fail, Why: why}
}
