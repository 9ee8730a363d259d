package engine

import (
	"bufio"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/plimsoll/plimsoll/internal/workload/container/compose"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
	"github.com/plimsoll/plimsoll/trial"
)

var (
	kills = flag.Int("kills", 3, "runs that TestKills kills")
	seed  = flag.Uint64("seed", 1, "of the instants of these kills")
)

// shop has a migration that fails on a database that is not empty, and a service that no load reaches.
const shop = `
services:
  web:
    image: localhost/shop
    command: /orders
    mem_limit: 256m
    ports: ["8080:8080"]
    environment: {DATABASE_URL: "postgres://postgres@db/postgres"}
    depends_on: {migrate: {condition: service_completed_successfully}}
  migrate:
    image: localhost/shop
    command: psql -h db -v ON_ERROR_STOP=1 -f /schema
    configs: [schema]
    depends_on: {db: {condition: service_healthy}}
  db:
    image: localhost/shop
    container_name: users-db
    command: /postgres.sh
    expose: [5432]
    environment: {POSTGRES_HOST_AUTH_METHOD: trust}
    healthcheck: {test: pg_isready}
    volumes: ["data:/tmp", /unnamed]
  mail_out:
    image: localhost/shop
volumes:
  data: {name: users-data}
configs:
  schema: {content: "create table orders (id serial);"}
`

// brief ends a scenario file, and asks so little that a busy machine passes.
const brief = `
version: 1
scenarios:
  - {name: short, kind: ramp, from: 5/s, warmup: 1s, stages: [{to: 5/s, for: 7s}]}
  - {name: soak, kind: soak, rate: 5/s, warmup: 1s, for: 10s}
slos: ["p50 < 3s"]
tuning: {qos: keep, limits: [memory], memory_limit: lowest, pile_up: {stall: 0s}}
`

func (l laptop) writeShop() {
	l.write("compose.yaml", shop)
	l.write("web.docker.plimsoll.yaml", "workload: {kind: docker, compose: [compose.yaml], port: 8080, startup: 2m, containers: [{name: web}]}\n"+
		"traffic: {hits: [{name: order, method: POST, path: /orders}]}"+brief)
}

func TestCheckOfAllServices(t *testing.T) {
	l := newLaptop(t)
	defer l.holds(l.contents())
	l.writeShop()
	l.run("check compose.yaml --entry web", 0, "not every workload was tested", "Memory carries over")
	trials := l.report().Trials
	o := trials[len(trials)-1].Observation
	if o.Load.Outcomes["ok"] != o.Load.Hits {
		t.Errorf("not every order reached the database: %v", o.Load.Outcomes)
	}
	if !slices.Equal(o.Unreached, []string{"mail_out"}) || !slices.Equal(o.Calls, []trial.Call{{From: "web", To: "db"}}) || o.Containers[0].MemoryLimit != 256<<20 {
		t.Errorf("not reached: %v; calls: %v; limit: %v", o.Unreached, o.Calls, o.Containers[0].MemoryLimit)
	}
}

func TestOOMKillOfAnImage(t *testing.T) {
	l := newLaptop(t)
	defer l.holds(l.contents())
	l.write("scenarios.yaml", "workload: {kind: docker, image: localhost/shop, port: 8080, containers: [{name: app, resources: {limits: {memory: 20Mi}},"+
		` command: [/bin/sh, -c, 'x=1; while :; do x=$x$x; done']}]}`+"\ntraffic: {hits: [{name: work, path: /work}]}"+brief)
	l.run("check", 1, "OOM-killed")
}

func TestQuestionsAndRefusals(t *testing.T) {
	l := newLaptop(t)
	defer l.holds(l.contents())
	l.write("compose.yaml", `services:
  web: {image: localhost/shop, ports: [8080, 9090], volumes: [".:/app", "/dev/shm:/dev/shm"], depends_on: [db]}
  db: {image: localhost/shop, command: [sh, -c, "echo wrong $$DB_PASSWORD; exit 7"], environment: {DB_PASSWORD: hunter2hunter2}}`)
	l.run("tune compose.yaml", 2, "which service", "db, web")
	l.run("tune compose.yaml --entry web", 2, "8080, 9090", "--port")
	l.run("tune compose.yaml --entry web --port 8080", 2, "--allow volumes")
	l.write("limited.yaml", "services: {web: {image: localhost/shop, mem_limit: 7m}}")
	l.write("scenarios.yaml", "workload: {kind: docker, compose: [limited.yaml], port: 8080, containers: [{name: web, resources: {limits: {memory: 30Mi}}}]}"+
		"\ntraffic: {hits: [{name: work, path: /work}]}"+brief)
	l.run("check", 2, "different resources")
	l.run("tune docker://localhost/missing", 2, "can't pull")
	if out := l.run("tune compose.yaml --service web --port 8080 --allow volumes", 3, "service db", "code 7", "wrong"); strings.Contains(out, "hunter2") {
		t.Error("a password was printed")
	}
}

// TestKills runs beside a container, a network and a volume of the user, which have the names of the Compose file.
func TestKills(t *testing.T) {
	l := newLaptop(t)
	l.writeShop()
	_, err := l.api.NetworkCreate(t.Context(), "users-network", client.NetworkCreateOptions{Driver: "bridge"})
	l.must(err)
	users, err := l.api.ContainerCreate(t.Context(), client.ContainerCreateOptions{Name: "users-db", Config: &container.Config{Image: "localhost/shop"},
		HostConfig: &container.HostConfig{Binds: []string{"users-data:/tmp"}, NetworkMode: "users-network"}})
	l.must(err)
	_, err = l.api.ContainerStart(t.Context(), users.ID, client.ContainerStartOptions{})
	l.must(err)
	data := filepath.Join(engineFolder, "data/volumes/users-data/_data")
	l.must(os.WriteFile(data+"/mine", nil, 0o644))
	defer l.holds(l.contents())
	l.write("shared.yaml", "services: {db: {image: localhost/shop, volumes: ['users-data:/tmp']}}\nvolumes: {users-data: {external: true}}")
	l.run("check shared.yaml --service db --allow volumes", 2, "users-db writes to users-data")
	l.write("joined.yaml", "services: {users-db: {image: localhost/shop}}\nnetworks: {default: {external: true, name: users-network}}")
	l.run("check joined.yaml --service users-db --allow networks,host=network/users-network", 2, "has the name users-db")
	instants := rand.New(rand.NewPCG(*seed, 0))
	for range *kills {
		var printed strings.Builder
		run := l.command("tune compose.yaml --entry web")
		run.Stderr = &printed
		l.must(run.Start())
		time.Sleep(time.Duration(instants.Int64N(int64(25 * time.Second))))
		l.must(run.Process.Kill())
		if _ = run.Wait(); run.ProcessState.Exited() {
			t.Errorf("the run ended by itself: %v\n%s", run.ProcessState, &printed)
		}
	}
	l.run("restore", 0)
	if files, _ := os.ReadDir(data); len(files) != 1 {
		t.Errorf("the user's volume holds %v", files)
	}
}

func TestSearchIsResumedAndGivesAnOverride(t *testing.T) {
	tier.E2E(t)
	l := newLaptop(t)
	defer l.holds(l.contents())
	l.writeShop()
	first := l.command("tune compose.yaml --entry web")
	progress, err := first.StderrPipe()
	l.must(err)
	l.must(first.Start())
	for lines := bufio.NewScanner(progress); lines.Scan() && !strings.Contains(lines.Text(), "passed"); {
	}
	l.run("restore docker://", 0, "left alone")
	l.must(first.Process.Kill())
	_ = first.Wait()
	l.run("tune compose.yaml --entry web --resume -o compose=compose.override.yaml", 0, "removed what the killed run")
	p, err := compose.Read(t.Context(), scenarios.Workload{Compose: compose.WithOverride(l.folder + "/compose.yaml"), Containers: []scenarios.Container{{Name: "web"}}},
		nil, func(string) {})
	l.must(err)
	for name, limited := range map[string]bool{"web": true, "db": false} { // the size of the database's cache is not known
		if want, _ := l.report().Result.Result.Settings.Of(name + "/" + name); compose.Resources(p.Services[name]) != want.Resources || (want.MemoryLimit > 0) != limited || want.MemoryRequest == 0 {
			t.Errorf("%s has %+v, want %+v", name, compose.Resources(p.Services[name]), want)
		}
	}
	l.run("report -o patch", 0, "name: web", "name: db")
}

func TestDemoWithoutCgroups(t *testing.T) {
	tier.E2E(t)
	l := newLaptop(t)
	defer l.holds(l.contents())
	if l.run("demo", 0, "confirmed ·"); l.report().Simulated {
		t.Error("it was simulated")
	}
}
