package subject

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestASecretHeaderGoesWithEachPath(t *testing.T) {
	const token = "t0ken-of-a-test-user"
	w := scenarios.Workload{Object: "deploy/web", Namespace: "shop", Replicas: 1, Port: 8080}
	w.Containers = []scenarios.Container{{Name: "app"}}
	c := Config{Text: scenarios.InitObject(w, scenarios.Guess{Path: "/", Rate: 5}), Paths: []string{"/a", "/b"}}
	c.LookupEnv = func(name string) (string, bool) {
		return map[string]string{"TOKEN": "\ufeff" + token + "\r\n", "TWO": token + "\nX: y"}[name], true
	}
	for flag, refusal := range map[string]string{
		"shop/web/Authorization=ApiKey2 env:TOKEN": "",
		"Authorization: ApiKey2 env:TOKEN":         "",
		"Authorization=Bearer " + token:            "not the value itself",
		"api/Authorization=env:TOKEN":              "this run tests web",
		"staging/web/Authorization=env:TOKEN":      "this run tests web",
		"Authorization=env:UNSET":                  "not set",
		"Authorization=env:TWO":                    "one line",
	} {
		var s Subject
		h, err := ParseHeaderSource(flag)
		if c.Headers = []HeaderSource{h}; err == nil {
			s, err = NewReader(c, nil).Read(t.Context())
		}
		said := fmt.Sprint(err)
		if (err == nil) != (refusal == "") || !strings.Contains(said, refusal) || strings.Contains(said, token) {
			t.Fatalf("%s: %v", flag, err)
		}
		if err != nil {
			continue
		}
		for i, path := range c.Paths {
			if hit := s.File.Traffic.Hits[i]; hit.Path != path || hit.Headers[0].Value.Reveal() != "ApiKey2 "+token {
				t.Errorf("%+v", hit)
			}
		}
		if strings.Contains(string(s.Text), token) || !slices.Contains(s.File.Secrets(), token) {
			t.Error("the token is not kept secret")
		}
	}
}
