package scenarios

import (
	"strings"
	"testing"
)

func TestCommandWithoutSecrets(t *testing.T) {
	for command, want := range map[string]string{
		"serve --api-token=FAKE --db-password FAKE -v":  "serve --api-token=${API_TOKEN} --db-password ${DB_PASSWORD} -v",
		"env API_KEY=FAKE java -Dspring.password=FAKE":  "env API_KEY=${API_KEY} java -Dspring.password=${DSPRING_PASSWORD}",
		"serve a://me:FAKE@db/shop --b=b://:FAKE@cache": "serve a://me:${URL_PASSWORD}@db/shop --b=b://:${URL_PASSWORD_}@cache",
		"serve --dsn root:FAKE@tcp(db)/shop":            "serve --dsn root:${URL_PASSWORD}@tcp(db)/shop",
		"serve --token-file a --max-tokens 5":           "",
		"serve --auth=false --no-auth --port 80":        "",
		"serve --token=${TOKEN} x http://host:80/a@b":   "",
	} {
		if want == "" {
			want = command
		}
		if words, _ := withoutSecrets(strings.Fields(command)); strings.Join(words, " ") != want {
			t.Errorf("%s\nwant %s", strings.Join(words, " "), want)
		}
	}
	if text := string(InitCommand([]string{"serve", "--token", "FAKE"}, "")); strings.Contains(text, "FAKE") || !strings.Contains(text, "Set TOKEN in") {
		t.Errorf("the file has the token, or does not say what to set:\n%s", text)
	}
}
