package main

import (
	"strings"
	"testing"
)

func TestTypedCommand(t *testing.T) {
	for typed, want := range map[string]string{
		"tune,deploy/web,--resume,--slo,p99 < 1s":        "plimsoll tune deploy/web --slo 'p99 < 1s'",
		"tune,--prometheus-url,http://127.0.0.1:9":       "plimsoll tune --prometheus-url http://127.0.0.1:9",
		"tune,--prometheus-url=http://me:pw@127.0.0.1:9": "",
		"tune,--prometheus-header,X-Key: secret":         "",
		"tune,--token=secret":                            "",
		"tune,-f,-":                                      "",
		"tune,--file=-":                                  "",
	} {
		if got := typedCommand(strings.Split(typed, ",")); got != want {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
}
