package compose

import (
	"fmt"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/scenarios"
)

func TestOnlyWhatIsNeededStarts(t *testing.T) {
	const others = `
  api: {image: api, depends_on: [db]}
  db: {image: postgres, environment: {POSTGRES_USER: admin, POSTGRES_DB: docs}}
  docs: {image: docs, container_name: manual}
  admin: {image: admin, depends_on: [db]}
  e2e: {image: browser, ipc: host, depends_on: [docs]}
  debug: {image: debug, profiles: [debug], env_file: missing.env}
  tool: {image: tool, profiles: [tools]}
  spare: {image: spare, scale: 0}`
	for _, c := range []struct{ web, with, without, want string }{
		{`depends_on: [api]`, "", "", "api db web"},
		{`depends_on: [docs, spare]`, "", "", "docs web"},
		{`depends_on: [docs], environment: {API: "http://api/v1"}`, "", "", "api db docs web"},
		{`depends_on: [docs], environment: {DB_HOST: shop-db-1}`, "", "", "db docs web"},
		{`depends_on: [docs], environment: {BACKEND: api}`, "", "", "api db docs web"},
		{`depends_on: [db], command: "wait-for manual:80 -- serve /admin"`, "", "", "db docs web"},
		{`depends_on: [db], volumes: ["./conf:/etc/nginx/conf.d"]`, "", "", "api db web"},
		{`depends_on: [db], environment: {BROWSER: "ws://e2e"}`, "", "", "db web"}, // a test would refuse it
		{`user: root`, "", "", "db web"},                                           // the file does not say what web needs
		{`depends_on: [api]`, "tool spare", "db", "api spare tool web"},
		{`profiles: [tools], depends_on: {tool: {condition: service_started, required: false}, debug: {condition: service_started, required: false}}`, "", "", "tool web"},
	} {
		w := needsOf("web", written(t, "compose.yaml", "name: shop\nservices:\n  web: {image: web, "+c.web+"}"+others, "conf/site.conf", "proxy_pass http://api;"))
		w.With, w.Without = strings.Fields(c.with), strings.Fields(c.without)
		if got := strings.Join(read(t, w).ServiceNames(), " "); got != c.want {
			t.Errorf("%s: %s, want %s", c.web, got, c.want)
		}
	}
	w := needsOf("web", written(t, "compose.yaml", "services:\n  web: {image: web}"+others))
	w.Services = "" // as in files of earlier versions
	if got := strings.Join(read(t, w).ServiceNames(), " "); got != "admin api db docs web" {
		t.Errorf("all services: %s", got)
	}
	if p, err := Read(t.Context(), w, []string{"privileged"}, func(string) {}); err != nil || p.Services["e2e"].Name == "" {
		t.Errorf("an allowed service is left out: %v", err)
	}
	for _, bad := range []scenarios.Workload{{With: []string{"typo"}}, {Without: []string{"typo"}}, {Without: []string{"web"}}, {With: []string{"debug"}}} {
		w.With, w.Without = bad.With, bad.Without
		if _, err := Read(t.Context(), w, nil, func(string) {}); fault.KindOf(err) != fault.Input {
			t.Errorf("with %v, without %v: %v", w.With, w.Without, err)
		}
	}
}

func TestTheLimitCountsOnlyServicesThatStart(t *testing.T) {
	text := "services:\n  web: {image: web}"
	for i := range mostServices {
		text += fmt.Sprintf("\n  other%d: {image: other}", i)
	}
	w := needsOf("web", written(t, "compose.yaml", text))
	if p := read(t, w); len(p.Services) != 1 || len(p.DisabledServices) != mostServices {
		t.Errorf("%v start", p.ServiceNames())
	}
	w.Services = "all"
	if _, err := Read(t.Context(), w, nil, func(string) {}); fault.KindOf(err) != fault.Input {
		t.Error(err)
	}
}
