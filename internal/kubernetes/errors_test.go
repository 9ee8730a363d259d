package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/plimsoll/plimsoll/internal/fault"
)

func TestOnlyARefusalIsTheUsersMistake(t *testing.T) {
	web := schema.GroupResource{Resource: "deployments"}
	for err, want := range map[error]fault.Kind{
		apierrors.NewNotFound(web, "web"):                    fault.Input,
		apierrors.NewForbidden(web, "web", errors.New("no")): fault.Input,
		apierrors.NewServiceUnavailable("it restarts"):       fault.NotMeasured,
		apierrors.NewTooManyRequests("later", 1):             fault.NotMeasured,
		context.Canceled:                                     fault.NotMeasured,
	} {
		if got := fault.KindOf(Classified(fmt.Errorf("read: %w", err))); got != want {
			t.Errorf("%v: kind %d, want %d", err, got, want)
		}
	}
}
