package main

import (
	"strings"
	"testing"
)

func TestThePipelineKeepsAnAcceptedHost(t *testing.T) {
	inServiceFolder(t)
	got := plimsoll(t, nil, "init", "--ci", "github", "api.yaml", "--allow", "host=db.shared")
	if got.Code != 0 || !strings.Contains(strings.ReplaceAll(got.Out, "'", ""), "api.yaml --allow host=db.shared\n") {
		t.Errorf("got %+v", got)
	}
	for _, args := range [][]string{
		{"init", "--ci", "github", "api.yaml", "--allow", "host=*"},
		{"init", "--ci", "github", "--allow", "host=db.shared"},
		{"init", "api.yaml", "--allow", "host=db.shared"},
	} {
		if got := plimsoll(t, nil, args...); got.Code != 2 || !strings.Contains(got.Err, "--allow") {
			t.Errorf("%q: got %+v", args, got)
		}
	}
}
