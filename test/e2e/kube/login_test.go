package kube

import (
	"regexp"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/tier"
)

func TestARedirectToALoginPageNamesTheFlag(t *testing.T) {
	tier.E2E(t)
	t.Parallel()
	s := newSite(t, "deploy/web", shopService("web", "shop", " {limits: {cpu: 500m, memory: 128Mi}}"))
	args := s.tuneCopy(t, "/orders", "/account")
	for _, command := range []string{"check", "tune"} {
		args[0] = command
		_, printed := s.run(t, args...)
		next := regexp.MustCompile(`(?m)^Next: plimsoll ` + command + ` .* --header-from Cookie=env:COOKIE`)
		if t.Log(printed); !next.MatchString(printed) {
			t.Errorf("%s names no such command", command)
		}
	}
}
