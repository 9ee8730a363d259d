package snapshot

import (
	"errors"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/plimsoll/plimsoll/internal/autoscaling"
	"github.com/plimsoll/plimsoll/trial"
)

func TestTheLivePodsShowFargate(t *testing.T) {
	for value, c := range map[string]struct {
		field []string
		want  bool
	}{
		"shop":                             {[]string{"metadata", "labels", "eks.amazonaws.com/fargate-profile"}, true},
		"fargate-scheduler":                {[]string{"spec", "schedulerName"}, true},
		"fargate-ip-10-0-0-7.ec2.internal": {[]string{"spec", "nodeName"}, true},
		"ip-10-0-0-7.ec2.internal":         {[]string{"spec", "nodeName"}, false},
	} {
		objects := objectsOf(t, "live.yaml")
		for _, o := range objects {
			if o.GetKind() != "Pod" {
				continue
			}
			if err := unstructured.SetNestedField(o.Object, value, c.field...); err != nil {
				t.Fatal(err)
			}
		}
		cluster := fakeCluster(t, objects, map[string]error{"nodes": errors.New("forbidden")})
		s, err := Read(t.Context(), cluster, "shop", "deployment/web")
		if got := autoscaling.WithPod(trial.Goal{}, s).Reserved.Fargate; err != nil || got != c.want {
			t.Errorf("%s: got %v (%v)", value, got, err)
		}
	}
}
