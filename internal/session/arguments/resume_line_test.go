package arguments

import (
	"strings"
	"testing"
)

func TestResumeLine(t *testing.T) {
	for typed, want := range map[string]string{
		"tune,deploy/web,--resume,--slo,p99 < 1s":        "plimsoll tune deploy/web --slo 'p99 < 1s' --resume",
		"tune,--from,report.json,--start=current,--yes":  "plimsoll tune --yes --resume",
		"tune,--prometheus-url,http://127.0.0.1:9":       "plimsoll tune --prometheus-url http://127.0.0.1:9 --resume",
		"tune,--prometheus-url=http://me:pw@127.0.0.1:9": "",
		"tune,--prometheus-header,X-Key: secret":         "",
		"tune,--path,/orders?api_key=0123456789":         "",
		"tune,--header-from,Token=Bearer env:T":          "plimsoll tune --header-from 'Token=Bearer env:T' --resume",
		"tune,--token=secret":                            "",
		"tune,-f,-":                                      "",
		"tune,--file=-":                                  "",
	} {
		if got := ResumeLine(strings.Split(typed, ",")); got != want {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
}
