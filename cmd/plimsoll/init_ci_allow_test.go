package main

import (
	"strings"
	"testing"
)

func TestThePipelineKeepsAnAcceptedHost(t *testing.T) {
	inServiceFolder(t)
	got := initCI(t, "github", "api.yaml", "--allow", "host=db.shared")
	if got.Code != 0 || !strings.Contains(strings.ReplaceAll(got.Out, "'", ""), `api.yaml --allow host=db.shared"`) {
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

const databaseManifests = `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {
  selector: {matchLabels: {app: db}},
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "postgres:17"}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{port: 5432}]}}
`

func TestThePipelineAcceptsOnlyWhatTheUserHasAccepted(t *testing.T) {
	const fenced = "runs behind the fence"
	for name, c := range map[string]struct {
		typed, saved, hosts string
		// flags are those of the job, and note is a part of what init says.
		flags, note string
	}{
		"nothing":               {note: fenced},
		"a database of its own": {typed: "--with db.yaml", flags: " --with db.yaml", note: fenced},
		"kind": {typed: "--kind --with db.yaml -n a", flags: " --with db.yaml --namespace a",
			note: fenced},
		"a typed host":              {typed: "--allow host=db", flags: " --allow host=db", note: "there: db."},
		"a saved host":              {saved: "--allow=host=db", flags: " --allow host=db", note: "there: db."},
		"the list of the file":      {hosts: "db, mq", note: "there: db, mq."},
		"everything":                {typed: "--allow shared", flags: " --allow shared", note: "may reach any host"},
		"an earlier version's word": {saved: "--allow=migration", note: fenced},
	} {
		t.Run(name, func(t *testing.T) {
			inServiceFolder(t)
			const settings = `"api:1", env: [{name: DATABASE_URL, value: "postgres://db:5432/api"}]`
			saveFile(t, "api.yaml", strings.Replace(undeployedManifest, `"api:1"`, settings, 1))
			saveFile(t, "db.yaml", databaseManifests)
			saveFile(t, "api.plimsoll.yaml", `version: 1
workload: {kind: kubernetes, object: deploy/api, port: 80, containers: [{name: app}], hosts: [`+c.hosts+`]}
traffic: {hits: [{name: main, method: GET, path: /}]}
scenarios: [{name: soak, kind: soak, rate: 60/s, for: 1m}]
slos: [p90 < 4s]
ci: {manifests: [api.yaml], flags: [`+c.saved+`]}
`)
			got := initCI(t, strings.Fields("github api.yaml "+c.typed)...)
			pipeline := strings.ReplaceAll(got.Out, "'", "")
			if got.Code != 0 || !strings.Contains(pipeline, "check api.yaml"+c.flags+`"`) {
				t.Fatalf("got %+v", got)
			}
			if strings.Count(pipeline, "--allow") != strings.Count(c.flags, "--allow") {
				t.Errorf("the pipeline adds a word of its own:\n%s", pipeline)
			}
			if !strings.Contains(got.Err, c.note) {
				t.Errorf("init does not say %q:\n%s", c.note, got.Err)
			}
		})
	}
}
