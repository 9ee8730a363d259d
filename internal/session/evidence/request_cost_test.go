package evidence

import (
	"errors"
	"testing"

	"github.com/plimsoll/plimsoll/internal/production"
)

func TestOnlyANamedPrometheusThatFailsEndsTheRun(t *testing.T) {
	refused := errors.New("connection refused")
	var found Source
	found.Discovery.Found = true
	for name, c := range map[string]struct {
		source Source
		cause  error
		ends   bool
	}{
		"named, and down":            {Source{}, refused, true},
		"named, and counts no hits":  {Source{}, production.ErrNoSource, false},
		"found in the cluster, down": {found, refused, false},
	} {
		remarks, err := (&Collector{source: c.source}).explainUnreadCost(c.cause, false)
		if errors.Is(err, c.cause) != c.ends || (len(remarks.Warnings)+len(remarks.Notes) == 0) != c.ends {
			t.Errorf("%s: %+v, %v", name, remarks, err)
		}
	}
}
