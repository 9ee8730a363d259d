package scenarios

import (
	"strings"
	"testing"
)

func TestCookiesGoBackAfterALogInThatGivesAToken(t *testing.T) {
	const text = `
workload: {kind: kubernetes, object: deployment/app, port: 80, containers: [{name: app}]}
traffic:
  login: {method: POST, path: "/login?user={{.user}}", data: users.csv, save: [{name: token, json: token}]}
  hits: [{name: main, headers: {Authorization: "Bearer {{.token}}"}}]
scenarios: [{name: soak, kind: soak, rate: 20/s, for: auto}]
slos: ["p95 < 500ms"]`
	for accounts, want := range map[int]int{1: 200, 3: 201, 150: 300, 1000: 1000} {
		file, err := Read("s.yaml", []byte(text), Environment{
			ReadFile: func(string) ([]byte, error) { return []byte("user\n" + strings.Repeat("ada\n", accounts)), nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := file.Traffic.Users; got == nil || *got != (Users{Count: want, HitsPerVisit: 20}) {
			t.Errorf("%d accounts have the users %+v", accounts, got)
		}
	}
}
