package grpc

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/loadgen/wire"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func serve(t *testing.T, program, script string) (url string) {
	cmd := exec.CommandContext(t.Context(), program, script)
	cmd.Dir, cmd.Stderr = "testdata", os.Stderr
	_, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // killed
	var port string
	_, err = fmt.Fscan(out, &port)
	must(t, err)
	return "http://127.0.0.1:" + port
}

// A call has the key traffic.grpc of a scenario file, and a message that must come back. says is part of the error; "": there is none.
type call struct{ name, files, method, body, says string }

const (
	shop, gifts = "shop.v1.Shop/Echo", "gift.Gifts/Echo"
	imported    = "grpc: {proto_files: [shop/v1/shop.proto], import_paths: [protos]}"
	order       = `{"itemCounts":{"tea":2},"placed":"2026-01-02T03:04:05Z"}`
	card        = `{"extra":{"@type":"type.googleapis.com/gift.Card","to":"ann"}}`
	note        = `{"extra":{"@type":"type.googleapis.com/shop.v1.Note","text":"a"}}`
)

var everyServer = []call{
	{"beside the scenario file", "grpc: {proto_files: [gift.proto]}", gifts, `{"to":"ann"}`, ""},
	{"in the working directory", "grpc: {proto_files: [testdata/gift.proto]}", gifts, `{"to":"ann"}`, ""},
	{"below an import path", imported, shop, order, ""},
	{"below both", "grpc: {proto_files: [protos/shop/v1/shop.proto], import_paths: [protos]}", shop, order, ""},
	{"no import path", "grpc: {proto_files: [protos/shop/v1/shop.proto]}", shop, order, "traffic.grpc.import_paths"},
	{"Any of the file", imported, shop, note, ""},
	{"Any of an import", imported, shop, `{"extra":{"@type":"type.googleapis.com/shop.v1.Coupon","code":"A"}}`, ""},
	{"well-known Any", imported, shop, `{"extra":{"@type":"type.googleapis.com/google.protobuf.Duration","value":"3s"}}`, ""},
	{"Any of another file", "grpc: {proto_files: [shop/v1/shop.proto, gift.proto], import_paths: [protos]}", shop, card, ""},
	{"unknown Any", imported, shop, card, "gift.Card: it is not defined"},
	{"reflection", "", gifts, `{"to":"ann"}`, ""},
	{"unknown service", "", "gift.None/Echo", "{}", "gift.None"},
}

// send loads the server from here, and as a load Pod does, which gets the files with its plan.
func (c call) send(t *testing.T, url string) {
	file, err := scenarios.Read("scenarios.yaml", fmt.Appendf(nil, `workload: {kind: external, name: shop}
traffic:
  url: %s
  protocol: grpc
  %s
  hits: [{name: echo, method: %s, body: '%s', expect: {body_contains: '%[4]s'}}]
scenarios: [{name: soak, kind: soak, rate: 20/s, for: 10s}]
slos: [errors < 50%%]`, url, c.files, c.method, c.body), scenarios.Environment{Dir: "testdata"})
	must(t, err)
	here := loadgen.Plan{Traffic: file.Traffic, Grace: time.Minute}
	here.Scenario.Stages = []scenarios.Stage{{From: 50, To: 50, For: 100 * time.Millisecond}}
	encoded, err := wire.EncodePlan(here, "test")
	must(t, err)
	there, err := wire.DecodePlan(encoded, "test", t.TempDir())
	must(t, err)
	for _, plan := range []loadgen.Plan{here, there} {
		r, err := runUntilSent(t, plan)
		if c.says != "" && (err == nil || !strings.Contains(err.Error(), c.says)) {
			t.Errorf("error %v, want %q", err, c.says)
		}
		if ok := r.Outcomes[loadgen.OK]; c.says == "" && (err != nil || ok == 0 || ok+r.Outcomes[loadgen.Late] != r.Hits) {
			t.Errorf("%v; outcomes %v, errors %v", err, r.Outcomes, r.Errors)
		}
	}
}

// runUntilSent runs the plan, up to ten times, until the load generator sends at least one call. The generator does not
// send a call that is late, and one pause of a busy machine can outlast the whole plan.
func runUntilSent(t *testing.T, plan loadgen.Plan) (result loadgen.Result, err error) {
	for range 10 {
		result, err = loadgen.Run(t.Context(), plan)
		if err != nil || result.Outcomes[loadgen.Late] < result.Hits {
			break
		}
	}
	return result, err
}

func sendAll(t *testing.T, url string, own ...call) {
	for _, c := range append(own, everyServer...) {
		t.Run(c.name, func(t *testing.T) { c.send(t, url) })
	}
}

func TestPython(t *testing.T) {
	tier.Integration(t)
	packages := []string{"python3-grpcio", "python3-protobuf", "protobuf-compiler", "libprotobuf-dev"}
	if exec.Command("dpkg", append([]string{"-s"}, packages...)...).Run() != nil {
		need := exec.Command("../need.sh", append([]string{"grpcio"}, packages...)...)
		if out, err := need.CombinedOutput(); err != nil {
			t.Skipf("%s", out)
		}
	}
	sendAll(t, serve(t, "/usr/bin/python3", "server.py"),
		call{"reflection of a map", "", shop, order, ""},
		call{"reflection of an Any", "", shop, note, ""},
		call{"reflection of an Any of another file", "", shop, card, ""})
}

func TestNodeJS(t *testing.T) {
	tier.Integration(t)
	if _, err := exec.LookPath("npm"); err != nil {
		t.Skip("npm is missing")
	}
	cache, err := os.UserCacheDir()
	must(t, err)
	folder := filepath.Join(cache, "plimsoll", "grpc-nodejs")
	if _, err := os.Stat(filepath.Join(folder, "package-lock.json")); err != nil {
		if out, err := exec.Command("npm", "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--no-fund",
			"@grpc/grpc-js@1.14.7", "@grpc/proto-loader@0.8.1", "@grpc/reflection@1.0.4").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	t.Setenv("NODE_PATH", filepath.Join(folder, "node_modules"))
	sendAll(t, serve(t, "node", "server.js"), call{"reflection of a map", "", shop, order, "traffic.grpc.proto_files"})
}
