package kube

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/internal/workload/kube/deployed"
)

// A run that wakes up after its deadline leaves the copy of the next run alone.
func TestOnlyTheOwnCopyIsDeleted(t *testing.T) {
	for made, stays := range map[types.UID]bool{"earlier": true, "this": false} {
		there := copyObject(deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"})
		there.SetUID("this")
		k := heldOf(&kubernetes.Client{Dynamic: fake.NewSimpleDynamicClient(runtime.NewScheme(), &there.Unstructured)},
			deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: there.GetName()}, Options{})
		k.CopyUID = made
		done, err := k.DeleteCopy(t.Context())
		if _, gone := k.objects.Read(t.Context(), there.GetName()); !done || err != nil || (gone == nil) != stays {
			t.Errorf("it made %q: done %v (%v), and then %v", made, done, err, gone)
		}
	}
}

// client-go blames its rate limiter if a call can't end before the deadline. The cause is a node that takes its time.
func TestSlowDeletionNamesThePod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		made := copyObject(deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: "web"})
		cluster := fake.NewSimpleDynamicClient(runtime.NewScheme(), &made.Unstructured)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		cluster.PrependReactor("*", "*", func(a clienttesting.Action) (bool, runtime.Object, error) {
			if end, _ := ctx.Deadline(); time.Until(end) < time.Second {
				return true, nil, errors.New("client rate limiter Wait returned an error")
			}
			return a.GetVerb() == "delete", nil, nil
		})
		k := heldOf(&kubernetes.Client{Dynamic: cluster},
			deployed.Target{Kind: deployed.Deployment, Namespace: "shop", Object: made.GetName()}, Options{})
		k.watch = &watch{pods: map[types.UID]*core.Pod{
			"": {ObjectMeta: meta.ObjectMeta{Name: "web-plimsoll-1"}, Spec: core.PodSpec{NodeName: "slow"}},
		}}
		const want = "deploy/web-plimsoll is deleted, " +
			"but after 1m0s the cluster has not yet ended Pod web-plimsoll-1 on node slow;"
		if _, err := k.DeleteCopy(ctx); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	})
}
