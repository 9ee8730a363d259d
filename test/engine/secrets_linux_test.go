package engine

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/test/support/expect"
)

// secretShop has a secret in every place that takes a text.
const secretShop = `
services:
  web:
    image: localhost/shop
    entrypoint: [/bin/sh, -c, "exec /demo -host 0.0.0.0", ARGUMENTS]
    command: [ARGUMENTS, "${FROM_FILE}"]
    mem_limit: 256m
    expose: [8080]
    env_file: web.env
    environment: {DB_PASSWORD: SECRET, PLAIN: SECRET, DATABASE_URL: "postgres://app:SECRET@db/SECRET", JAVA_TOOL_OPTIONS: -Xmx32m -Dkey=SECRET}
    labels: {key: SECRET}
    healthcheck: {test: [CMD, /bin/sh, -c, "exit 0", ARGUMENTS], interval: 1s}
    configs: [settings]
    depends_on: {migrate: {condition: service_completed_successfully}}
  migrate:
    image: localhost/shop
    command: [/bin/sh, -c, "exit 0", ARGUMENTS]
configs:
  settings: {content: "key = SECRET"}
`

func TestSecretsOfAComposeFileStayOutOfAllThatARunWrites(t *testing.T) {
	l := newLaptop(t)
	var secrets []string
	files := map[string]string{"compose.yaml": secretShop, ".env": "FROM_FILE=SECRET", "web.env": "KEY=SECRET"}
	for name, text := range files {
		text, planted := expect.Planted(*seed+uint64(len(name)), text)
		l.write(name, text)
		secrets = append(secrets, planted...)
	}
	printed := l.run("init compose.yaml --service web", 0)
	l.write("web.docker.plimsoll.yaml", "workload: {kind: docker, compose: [compose.yaml], port: 8080, startup: 2m, containers: [{name: web}]}\n"+
		"traffic: {hits: [{name: work, path: /work}]}"+brief)
	const tune = "tune compose.yaml --service web --max-trials 1 --max-time 1m --yes --verbose --allow host=db,host=mq"
	out, _ := l.command(tune).CombinedOutput()
	if trials := l.report().Trials; len(trials) == 0 || trials[0].Observation.Load == nil {
		t.Fatalf("no load ran:\n%s", out)
	}
	for name := range files {
		l.must(os.Remove(filepath.Join(l.folder, name)))
	}
	expect.NoSecret(t, l.folder, printed+string(out), secrets...)
}
