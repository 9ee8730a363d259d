package history

import (
	"testing"

	"github.com/plimsoll/plimsoll/internal/production/prometheus"
)

func TestARateQueryInAnotherUnitIsAsked(t *testing.T) {
	c := Config{Prometheus: prometheus.Config{URL: "http://127.0.0.1:9090"}, RateQuery: "sum(rate(http_requests_total[1m])) * 60"}
	if c.Validate() == nil {
		t.Error("requests per minute were taken for requests per second")
	}
	c.Table.Unit = perSecond
	if err := c.Validate(); err != nil {
		t.Error(err)
	}
}
