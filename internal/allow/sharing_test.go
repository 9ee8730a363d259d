package allow

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
)

func TestWhatACopySharesAndNeeds(t *testing.T) {
	const unchanged, changed = "", "it has another image"
	db, both := named[:1], named[:2]
	for name, c := range map[string]struct {
		changed        string
		named          []Dependency
		words          string
		brings, isOpen bool
		reach          Reach
		needs          string
	}{
		"the deployed version":      {unchanged, both, "", false, false, AsDeployed, ""},
		"nothing is accepted":       {changed, db, "", false, false, Listed, "host=db"},
		"its host is accepted":      {changed, db, "host=db", false, false, Listed, ""},
		"a new host":                {changed, both, "host=db", false, false, Listed, "host=orders.prod.example.com"},
		"all is accepted":           {changed, both, "shared", true, false, Listed, ""},
		"a host lifts the fence":    {changed, db, "host=maps", true, false, Listed, "host=db"},
		"it names nothing":          {changed, nil, "", false, false, Fenced, ""},
		"it brings a database":      {changed, db, "", true, false, Fenced, ""},
		"unfenced lifts no fence":   {changed, nil, "unfenced", false, false, Fenced, ""},
		"no proof":                  {changed, nil, "", true, true, Unproven, "unfenced"},
		"no proof is accepted":      {changed, nil, "unfenced", true, true, Unproven, ""},
		"unfenced accepts no host":  {changed, db, "unfenced", true, true, Listed, "host=db"},
		"migration accepts nothing": {changed, db, "migration", false, false, Listed, "host=db"},
	} {
		s := Decide(c.changed, c.named, NewList(nil, strings.Fields(c.words)), c.brings)
		if c.isOpen {
			s = s.WithoutFence("no right")
		}
		if got := strings.Join(s.Needs(), ","); s.Reach != c.reach || got != c.needs {
			t.Errorf("%s: reach %d needs %q, want reach %d and %q", name, s.Reach, got, c.reach, c.needs)
		}
		err := s.Refusal("deploy/web")
		if (err == nil) != (c.needs == "") ||
			(err != nil && !strings.HasSuffix(fault.Message(err), "--allow "+c.needs)) {
			t.Errorf("%s: the refusal is %v", name, err)
		}
		if err != nil && c.isOpen && !strings.Contains(err.Error(), "no fence (no right)") {
			t.Errorf("%s: %v does not say why there is no fence", name, err)
		}
	}
}
