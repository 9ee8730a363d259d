package process

import (
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/plimsoll/plimsoll/internal/process/places"
	"github.com/plimsoll/plimsoll/internal/process/proc"
	"github.com/plimsoll/plimsoll/internal/sizing/runtimes"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// holdsData keeps 20Mi in its heap and 30Mi in buffers, and has dropped 100Mi.
const holdsData = `globalThis.kept = [Array(20 << 17).fill(0.5), Buffer.alloc(30 << 20, 1)];
for (let i = 0; i < 10; i++) Array(10 << 17).fill(0.5);
console.log("ready"); setInterval(() => {}, 1000)`

func TestLiveDataOfNode(t *testing.T) {
	marked := optionsFor(runtimes.HeapChanges{Collected: app})
	r := start(t, marked, "node", "-e", holdsData)
	r.runtime(scenarios.GiB)
	if live := r.collect(); live == nil || *live < 50*mib || *live > 60*mib {
		t.Fatalf("%v are live, want 50Mi and what Node.js itself holds", live)
	}

	second := start(t, marked, "node", "-e", holdsData)
	second.runtime(scenarios.GiB)
	if live := second.collect(); live != nil || second.look(0).UnreadHeap != trial.InspectorInUse {
		t.Errorf("another process has the inspector's port, but this one gives %+v", second.look(0))
	}
	unmarked := start(t, nil, "node", "-e", holdsData)
	unmarked.runtime(scenarios.GiB)
	if unmarked.collect() != nil || unmarked.look(0).UnreadHeap != trial.OptionsDropped {
		t.Error("a process without the mark was made to collect")
	}
}

func TestWhyTheHeapOfNodeIsNotRead(t *testing.T) {
	const titled = `process.title = "shop"; ` + staysUp
	for want, arguments := range map[trial.UnreadHeap][]string{
		trial.EndedBySignal:     {"-e", `process.on("SIGUSR1", () => process.exit()); ` + staysUp},
		trial.SignalIgnored:     {"-e", `process.on("SIGUSR1", () => {}); ` + staysUp},
		trial.InspectorDisabled: {"--disable-sigusr1", "-e", staysUp},
		trial.InspectorExposed:  {"--inspect-port=127.0.0.2:0", "-e", titled},
	} {
		t.Run(string(want), func(t *testing.T) {
			r := start(t, optionsFor(runtimes.HeapChanges{Collected: app}), append([]string{"node"}, arguments...)...)
			r.runtime(scenarios.GiB)
			for range 2 {
				if live, got := r.nodes.liveData(); live != nil || got != want {
					t.Errorf("got %v and the cause %q", live, got)
				}
			}
			isClosed := func() bool { return len(proc.ListeningAddresses("/proc/"+r.pid)) == 0 }
			if await(isClosed); !isClosed() {
				t.Error("an inspector has stayed open")
			}
		})
	}
}

// descendants returns the IDs of the children of the process, and of their children.
func descendants(pid string) (all []string) {
	others, _ := filepath.Glob("/proc/[0-9]*")
	for _, other := range others {
		if parentOf(other) == "/proc/"+pid {
			all = append(append(all, filepath.Base(other)), descendants(filepath.Base(other))...)
		}
	}
	return all
}

func TestLiveDataOfTheUsualWaysToRunNode(t *testing.T) {
	const idle = `globalThis.kept = Buffer.alloc(20 << 20, 1); for (let i = 0; i < 5; i++) Array(10 << 17).fill(0.5);
require("worker_threads").parentPort.postMessage(0); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`
	plain := write(t, "plain.js", holdsData)
	titled := write(t, "titled.js", `process.title = "next-server (v15)"; `+holdsData)
	for _, c := range []struct {
		name, variable, script string
		want                   scenarios.Bytes // in MiB, without what Node.js itself holds
	}{
		{"a title", "npm_lifecycle_script=prisma migrate deploy && next start -p 3000", "", 50},
		{"a title that hides the command line", "", `process.title = "node-red"; ` + holdsData, 50},
		{"npm start", "", `process.title = "npm start"; globalThis.kept = Buffer.alloc(300 << 20, 1);
const child = require("child_process").fork("` + plain + `"); process.on("SIGTERM", () => child.kill())`, 50},
		{"a cluster", "", `const cluster = require("cluster"); let ready = 0;
cluster.setupPrimary({exec: "` + plain + `", silent: true});
const count = () => ++ready == 3 && console.log("ready");
for (let i = 0; i < 3; i++) cluster.fork().process.stdout.once("data", count)`, 150},
		// As on a busy machine, no other thread finishes the marking that the worker's garbage has started.
		{"an idle thread", "", "require('v8').setFlagsFromString('--no-concurrent-marking');" +
			"new (require('worker_threads').Worker)(`" + idle + "`, {eval: true})" +
			`.on("message", () => console.log("ready"))`, 20},
	} {
		t.Run(c.name, func(t *testing.T) {
			env := optionsFor(runtimes.HeapChanges{Collected: app})
			script := titled
			if c.variable != "" {
				env = append(env, c.variable)
			} else {
				script = write(t, "server.js", c.script)
			}
			r := start(t, env, "node", script)
			children := descendants(r.pid)
			t.Cleanup(func() { // the next test needs the port
				for _, child := range children {
					pid, _ := strconv.Atoi(child)
					_ = syscall.Kill(pid, syscall.SIGKILL)
				}
			})
			if got := r.runtime(scenarios.GiB, children...); got == nil || got.Heap == nil {
				t.Fatalf("the runtime is %+v", got)
			}
			own := scenarios.Bytes(15 + 5*len(children)) // Node.js itself holds about 5Mi in each process
			for range 3 {
				r.nodes.collector.collect()
				live := r.look(0, children...).LiveData
				if live == nil || *live < c.want*mib || *live > (c.want+own)*mib {
					t.Fatalf("%v are live, want %dMi", live, c.want)
				}
			}
		})
	}
}

// keepOrder is small and is called often, so both of V8's optimizing compilers would inline it into takeOrder.
func TestPlacesInTheHeapOfNode(t *testing.T) {
	script := write(t, "server.js", `const kept = [];
function keepOrder(id) { kept.push({id, items: [id, id, id, id]}); }
function forgetOrder() { return Array(50).fill(0.5); }
function takeOrder(id) { keepOrder(id); forgetOrder(); }
process.on("SIGUSR2", () => { for (let id = 0; id < 200000; id++) takeOrder(id); });
console.log("ready"); setInterval(() => {}, 1000)`)
	marked := optionsFor(runtimes.HeapChanges{Collected: app})
	r := start(t, append(marked, runtimes.LeakTestVariable+"="+runtimes.ReadsHeaps), "node", script)
	r.runtime(scenarios.GiB)
	first := r.collect()
	if err := signal("/proc/"+r.pid, syscall.SIGUSR2); err != nil || first == nil {
		t.Fatal(err, first)
	}
	for range 50 { // until the signal has been handled
		if live := r.collect(); live != nil && *live > *first+7*mib {
			break
		}
	}
	functions := places.Amounts{}
	(*r.nodes.members.Load())[0].liveData(false, functions)
	for place, bytes := range functions {
		if strings.HasPrefix(place.Name, "keepOrder (server.js:2)") && bytes > 0.98*functions.Sum() {
			return
		}
	}
	t.Errorf("got %v", functions)
}
