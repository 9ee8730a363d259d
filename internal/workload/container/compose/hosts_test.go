package compose

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/allow"
)

func TestSharedNamesWhatLiesOutsideTheProject(t *testing.T) {
	const others = `
  db: {image: postgres, container_name: Store, networks: {default: {aliases: [db.internal]}}}
  unused: {image: unused, environment: {DB_HOST: unused.example.com}}
networks: {theirs: {external: true, name: shop}}
secrets: {url: {file: url.txt}}`
	for _, c := range []struct{ web, allowed, want string }{
		{`environment: {DB_HOST: db, A: "store:5432", B: "redis://db.internal", C: "http://localhost:80"}`, "", ""},
		{`links: ["db:primary"], environment: {DB_HOST: primary}`, "", ""},
		{`environment: {DATABASE_URL: "postgres://me:hunter2@orders.example.com/a"}`, "", "orders.example.com"},
		{`environment: {DATABASE_URL: "${LIVE}"}`, "", "dotenv.example.com"},
		{`environment: [LIVE]`, "", "dotenv.example.com"},
		{`env_file: web.env`, "", "10.1.2.3"},
		{`command: [migrate, --host, primary]`, "", "primary"},
		{`command: ["amqp://a:b@mq", "a:b@tcp(orders)/shop"]`, "", "mq orders"},
		{`entrypoint: "sh -c 'psql -h orders.example.com && serve'"`, "", "orders.example.com"},
		{`volumes: ["./:/app"]`, "", "dotenv.example.com"},
		{`volumes: ["./seed.sql:/seed.sql"]`, "", ""},
		{`secrets: [url]`, "", "secret.example.com"},
		{`extra_hosts: ["db:10.0.0.5", "me:127.0.0.1"], environment: {DB_HOST: db, A_HOST: me}`, "", "10.0.0.5"},
		{`extra_hosts: ["host.docker.internal:host-gateway"]`, "", "host.docker.internal"},
		{`networks: [theirs]`, "", ""},
		{`networks: [theirs]`, "networks", "network/shop"},
		{`network_mode: host`, "networks", "network/host"},
	} {
		p := read(t, needsOf("web", written(t, "compose.yaml", "services:\n  web: {image: web, "+c.web+"}"+others,
			".env", "LIVE=postgres://dotenv.example.com/a", "web.env", "REDIS_HOST=10.1.2.3",
			"url.txt", "postgres://me:hunter2@secret.example.com/a", "seed.sql", "'https://a.example.com/'")))
		if got := strings.Join(allow.Names(Shared(p, strings.Fields(c.allowed))), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.web, got, c.want)
		}
	}
}

func TestOnlyTheLoadHasARouteOutOfTheFence(t *testing.T) {
	p := withService(t, "networks: [default, theirs]")
	Fence(p)
	for key, network := range p.Networks {
		if _, isJoined := p.Services["web"].Networks[key]; network.Internal != isJoined {
			t.Errorf("network %s: joined by the service: %v, internal: %v", key, isJoined, network.Internal)
		}
	}
	if len(p.Networks) != 3 {
		t.Errorf("the networks are %v", p.NetworkNames())
	}
}
