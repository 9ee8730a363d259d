package lint

import (
	"go/ast"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
)

// mayImport lists what each package may import of ours, without "internal/". A folder inside it may import the same, unless it has
// a row of its own, and always the packages that it lies in.
var mayImport = map[string][]string{
	"fault":             {},
	"sleep":             {},                     // all may import it that are not pure
	"lists":             {},                     // all may import it
	"allow":             {"fault", "scenarios"}, // all may import it that are not pure
	"executable":        {},
	"input/packed":      {},
	"input":             {},
	"remoteload/clock":  {},
	"display/printable": {}, // all may import it
	"remoteload":        {"remoteload/clock", "loadgen", "loadgen/wire"},
	"kubernetes/image":  {"executable"},
	"owners":            {"scenarios", "trial"},
	"ci":                {"display/shell"},
	"display/document":  {"display/printable"},
	"display/shell":     {},
	"sizing/ranking":    {"scenarios", "display/units", "trial"},
	"apply/incluster": {"sizing/runtimes", "display/units", "fault", "display/document", "display/shell",
		"owners", "trial", "kubernetes", "kubernetes/objects", "kubernetes/snapshot", "workload/kube", "reports",
		"workload/kube/copies", "workload/kube/deployed", "autoscaling"},
	"workload/kube/load":   {"fault", "scenarios", "loadgen", "kubernetes", "kubernetes/agent", "session/runner"}, // no workload: one load may serve several
	"yamledit":             {"input"},
	"apply/gitops/sources": {"autoscaling", "fault", "render", "sizing/runtimes", "trial", "yamledit"},
	"input/recorded":       {"input", "scenarios", "display/units", "store/savefile"},
	"trial/metric":         {},
	"scenarios":            {"input", "trial/metric", "queue/brokers"},
	"":                     {}, // the example that is built in
	"demo":                 {"demo/demoservice"},
	"examples":             {},
	"demo/demoservice":     {},
	"display/redact":       {"scenarios"},
	"display/units":        {"scenarios"},
	"trial":                {"scenarios", "display/units", "trial/metric"},
	"sizing/policy":        {"scenarios", "display/units", "trial", "sizing/runtimes"},
	"tuner":                {"sizing/policy", "scenarios", "display/units", "trial", "trial/metric"},
	"sizing/baseline":      {"fault", "sizing/policy", "scenarios", "display/units", "trial", "trial/metric"},
	"sizing/runtimes":      {"scenarios", "display/units", "trial"},
	"autoscaling": {"scenarios", "display/units", "trial", "trial/metric", "sizing/policy",
		"sizing/runtimes", "queue/brokers"},
	"sizing/capacity":    {"scenarios", "display/units", "trial", "trial/metric", "autoscaling"},
	"sizing/envelope":    {"scenarios", "display/units", "trial", "autoscaling", "sizing/capacity", "sizing/policy"},
	"autoscaling/replay": {"autoscaling/replay/meaning", "scenarios", "display/units", "trial", "sizing/capacity", "sizing/policy"},
	"production/history": {"fault", "input", "display/units", "autoscaling", "autoscaling/replay", "autoscaling/replay/meaning", "input/recorded", "production/prometheus", "production"},
	"workload/group":     {"trial", "sizing/runtimes", "workload"},
	"workload/container/compose": {"fault", "input", "scenarios",
		"workload/kube/deployed"}, // for the finder of hosts
	"workload/container": {"fault", "input", "display/redact", "display/shell", "scenarios", "trial", "sizing/runtimes", "observer", "observer/cgroup", "loadgen", "loadgen/remote", "loadgen/wire",
		"kubernetes/image", "kubernetes/sidecar", "store/runlog", "workload/container/compose", "workload/container/inside"},
	"workload/sim":    {"scenarios", "trial", "trial/metric"},
	"store/oldkeys":   {"input/packed", "scenarios", "trial", "trial/metric"},
	"store/runlog":    {"store/oldkeys", "input", "input/packed", "scenarios", "trial"},
	"observer":        {"scenarios", "trial"},
	"observer/kube":   {"scenarios", "trial", "kubernetes", "remoteload/clock"},
	"loadgen":         {"process/proc", "display/redact", "display/printable", "display/units", "input", "input/packed", "scenarios", "loadgen/external", "queue"},
	"queue":           {"scenarios", "queue/brokers"},
	"queue/brokers":   {},
	"loadgen/remote":  {"remoteload", "input/packed", "remoteload/clock", "loadgen/wire"},
	"process":         {"process/proc", "process/places", "scenarios", "trial", "observer", "sizing/runtimes"},
	"process/proc":    {},
	"observer/cgroup": {"process/proc", "scenarios", "observer"},
	"process/places":  {"process/proc", "scenarios", "trial"},
	"kubernetes/sidecar": {"process/proc", "process", "scenarios", "trial", "observer", "observer/cgroup",
		"observer/connections"},
	"kubernetes": {"process/proc", "scenarios", "fault", "display/shell", "sizing/runtimes"},
	"kubernetes/agent": {"deploy", "kubernetes/fence", "kubernetes/manifest", "kubernetes/objects",
		"kubernetes/sidecar", "kubernetes/snapshot", "loadgen", "loadgen/remote", "loadgen/wire", "observer",
		"observer/connections", "observer/kube", "remoteload", "remoteload/clock", "scenarios", "trial"},
	"kubernetes/fence":    {"kubernetes/objects"},
	"kubernetes/manifest": {"input"},
	"kubernetes/snapshot": {"kubernetes/manifest", "kubernetes/objects", "scenarios", "trial", "autoscaling",
		"workload/kube/deployed"},
	"kubernetes/preflight":  {"autoscaling", "kubernetes/fence"},
	"kubernetes/scan":       {"scenarios", "kubernetes", "observer/kube", "sizing/ranking"},
	"workload":              {"trial", "observer", "sizing/runtimes"},
	"workload/local":        {"process/proc", "process", "display/redact", "display/units", "scenarios", "trial", "sizing/runtimes", "observer", "observer/cgroup", "observer/connections"},
	"display/watch":         {"scenarios", "display/units", "kubernetes", "observer", "observer/kube", "observer/cgroup", "workload/local", "sizing/ranking"},
	"display/livepage":      {"fault", "display/units", "scenarios", "trial", "session/event", "session/runner", "reports"},
	"display/screen":        {"scenarios", "display/units", "trial", "trial/metric", "tuner", "session/runner", "display/watch", "reports"},
	"production/live":       {"scenarios", "display/units", "trial", "sizing/policy"},
	"production/prometheus": {"display/shell", "fault", "input", "observer/kube"},
	"production":            {"sizing/runtimes", "fault", "input/recorded", "display/document", "display/printable", "production/prometheus", "production/live", "scenarios", "display/units", "trial", "trial/metric", "sizing/policy"},
	"store/reportdir": {"store/savefile", "autoscaling", "autoscaling/replay", "display/units", "executable",
		"fault", "input",
		"reports", "scenarios", "sizing/baseline", "sizing/capacity", "sizing/envelope", "sizing/ranking",
		"store/oldkeys", "store/runlog", "trial"},
	"session": {"autoscaling", "display/redact", "display/units", "executable", "fault", "loadgen", "production",
		"production/live", "production/traffic", "render", "reports", "scenarios", "session/cluster",
		"session/event", "session/evidence", "session/launch", "session/learn", "session/opener", "session/runner",
		"session/subject", "session/survey", "session/testbed", "session/untested", "sizing/baseline",
		"sizing/capacity", "sizing/envelope", "store/reportdir", "store/runlog", "trial", "tuner",
		"workload/kube/deployed",
		"store/savefile"},
	"session/demo": {"fault", "scenarios", "session/event", "trial", "workload/container", "workload/local"},
	"session/untested": {"fault", "kubernetes", "reports", "scenarios", "session/event", "session/subject",
		"session/survey", "sizing/ranking", "store/reportdir", "store/runlog", "trial", "workload/kube/deployed"},
	"session/launch": {"autoscaling", "autoscaling/replay", "display/units", "fault", "scenarios", "session/event",
		"session/subject", "session/testbed", "store/runlog", "trial", "tuner"},
	"session/testbed": {"autoscaling", "loadgen", "production/live", "scenarios", "session/runner", "trial",
		"workload/kube/nodes"},
	"session/subject": {"display/redact", "display/shell", "fault", "input", "kubernetes", "loadgen", "production",
		"production/live", "production/prometheus", "scenarios", "session/cluster", "session/event",
		"session/evidence", "session/learn", "session/release", "session/survey", "sizing/baseline",
		"sizing/choices", "sizing/policy", "store/savefile", "store/reportdir", "trial", "workload/container",
		"workload/container/compose", "workload/kube/counters", "workload/kube/deployed", "yamledit"},
	"sizing/choices": {"display/shell", "scenarios"},
	"session/pipeline": {"ci", "display/shell", "fault", "input", "kubernetes", "kubernetes/image", "reports",
		"scenarios", "session/release", "session/subject", "store/savefile", "workload/kube/deployed"},
	"session/evidence": {"autoscaling", "display/units", "fault", "production", "production/live",
		"production/prometheus", "production/traffic", "scenarios", "session/cluster", "session/event",
		"session/survey", "session/testbed", "sizing/policy", "store/runlog", "trial", "workload/kube/deployed",
		"workload/kube/monitoring"},
	"session/learn": {"display/redact", "display/units", "fault", "input", "input/recorded", "production",
		"production/traffic", "reports", "scenarios", "session/event", "session/evidence", "store/savefile", "trial"},
	"session/verify": {"display/redact", "display/units", "fault", "kubernetes", "production", "reports",
		"scenarios", "session/event", "session/evidence", "session/subject", "sizing/policy", "store/reportdir",
		"trial", "workload/kube/deployed", "workload/kube/serving"},
	"store/savefile": {"fault"},
	"session/release": {"render", "display/shell", "fault", "input",
		"kubernetes", "kubernetes/manifest", "kubernetes/objects", "kubernetes/snapshot", "scenarios",
		"store/reportdir", "trial", "workload/kube/deployed"},
	"session/arguments": {"render", "display/redact", "display/shell", "fault", "input",
		"kubernetes/manifest", "session/fleet", "session/release", "session/subject", "workload/kube/deployed"},
	"apply": {"owners", "fault", "display/document", "scenarios", "trial", "autoscaling", "sizing/runtimes",
		"workload/kube", "store/reportdir", "reports",
		"workload/kube/deployed", "sizing/policy"},
	"apply/gitops": {"owners", "scenarios", "fault", "display/units", "ci", "apply/gitops/sources", "reports",
		"yamledit", "autoscaling", "kubernetes/manifest", "kubernetes/snapshot", "trial",
		"sizing/policy", "sizing/ranking", "input", "render", "workload/kube/deployed",
		"store/savefile"},
	"workload/kube": {"fault", "scenarios", "trial", "trial/metric", "autoscaling", "sizing/runtimes", "observer",
		"observer/kube", "kubernetes", "kubernetes/objects", "workload/kube/deployed", "display/redact"},
	"workload/kube/deployed": {"owners", "fault", "scenarios", "trial", "sizing/runtimes", "observer", "kubernetes",
		"kubernetes/objects", "queue/brokers", "process", "production/live"},
	"workload/kube/copies": {"display/printable", "kubernetes/fence",
		"process/places", "fault", "scenarios", "trial", "sizing/runtimes", "observer", "kubernetes",
		"kubernetes/objects", "workload/kube/deployed"},
	"render": {"autoscaling", "fault", "input", "scenarios", "trial", "yamledit"},
	"workload/kube/counters": {"fault", "kubernetes", "kubernetes/agent", "kubernetes/preflight",
		"kubernetes/sidecar", "observer", "observer/kube", "production/prometheus", "scenarios", "session/runner",
		"trial", "workload/kube/copies"},
	"workload/kube/monitoring": {"kubernetes", "production/prometheus"},
	"workload/kube/nodes": {"autoscaling", "kubernetes", "kubernetes/agent", "kubernetes/snapshot", "trial",
		"workload/kube/deployed"},
	"workload/kube/serving": {"display/shell", "fault", "kubernetes", "kubernetes/snapshot", "production",
		"production/traffic", "scenarios", "sizing/runtimes", "trial", "workload/kube/deployed",
		"workload/kube/nodes"},
	"session/opener": {"display/redact", "display/units", "fault", "loadgen", "observer", "production/prometheus",
		"queue/brokers", "scenarios", "session/cluster", "session/event", "session/runner", "session/subject",
		"session/testbed", "sizing/runtimes", "store/runlog", "trial", "tuner", "workload", "workload/container",
		"workload/container/compose", "workload/external", "workload/local", "workload/sim"},
	"session/survey": {"owners", "sizing/choices", "fault", "scenarios", "trial",
		"autoscaling", "kubernetes", "kubernetes/scan",
		"kubernetes/snapshot", "workload/kube", "production", "production/live", "sizing/policy", "sizing/ranking",
		"sizing/runtimes", "autoscaling/replay",
		"workload/kube/deployed"},
	"session/cluster": {"autoscaling", "display/redact", "display/shell", "display/units", "fault", "input",
		"kubernetes", "kubernetes/agent", "kubernetes/image", "kubernetes/preflight", "kubernetes/sidecar",
		"kubernetes/snapshot", "loadgen", "observer", "observer/kube", "production/live", "production/prometheus",
		"production/traffic", "reports", "scenarios", "session/event", "session/runner", "session/testbed",
		"sizing/policy", "sizing/runtimes", "trial", "tuner", "workload", "workload/group", "workload/kube",
		"workload/kube/copies", "workload/kube/counters", "workload/kube/deployed", "workload/kube/load",
		"workload/kube/nodes", "workload/kube/serving"},
	"session/fleet": {"apply", "display/redact", "display/shell", "display/units", "executable", "fault", "input",
		"kubernetes", "kubernetes/scan", "owners", "production/traffic", "reports", "scenarios", "session/cluster",
		"session/event", "session/evidence", "session/learn", "session/opener", "session/subject", "session/survey",
		"session/untested", "sizing/baseline", "sizing/ranking", "store/savefile", "store/reportdir", "store/runlog",
		"trial", "workload/kube/deployed"},
	"operator": {"display/redact", "fault", "input", "scenarios", "display/units", "trial", "sizing/baseline",
		"loadgen", "kubernetes", "kubernetes/agent", "reports",
		"operator/api", "operator/policy",
		"workload/kube/deployed"}, // no session: it decides nothing about a trial
	"operator/pod": {"display/redact", "fault", "scenarios", "display/units", "trial", "kubernetes",
		"display/shell", "render", "apply/gitops", "store/reportdir", "reports", "session", "session/cluster",
		"session/event", "session/subject",
		"operator/api", "operator/policy", "operator/archive", "workload/kube/load", "sizing/baseline", "loadgen",
		"workload/kube/copies", "workload/kube/deployed"},
	"session/event": {"trial", "autoscaling", "store/runlog", "reports", "session/runner"},
	"session/runner": {"fault", "workload/group", "display/redact", "scenarios", "trial", "trial/metric",
		"sizing/runtimes", "autoscaling", "observer", "loadgen", "workload"},
	"reports": {"display/document", "display/printable", "scenarios", "display/units", "trial", "trial/metric",
		"sizing/baseline", "autoscaling", "autoscaling/replay", "sizing/capacity", "sizing/envelope", "store/oldkeys",
		"display/shell", "sizing/ranking", "sizing/policy",
		"sizing/choices", "fault"},
}

// unrestricted folders may import everything.
var unrestricted = []string{"cmd", "deploy", "test", "bench"}

// pure packages decide or render. They use no file, network, clock or random number, except what is listed.
var pure = map[string][]string{
	"trial":           {"context"}, // for Runner
	"tuner":           {"context"}, // for Search, which waits for a Runner
	"sizing/baseline": {"context"}, // likewise
	"display/units":   {},
	"lists":           {},
	"owners":          {},
	"reports":         {},
	"sizing/capacity": {"context"}, // likewise
	"sizing/envelope": {"context"}, // likewise
	"autoscaling":     {},
	"sizing/ranking":  {},
	"sizing/runtimes": {},
	"sizing/policy":   {},
	"production/live": {},
}

// impure are the packages of the standard library that pure ones may not import.
var impure = []string{"context", "os", "net", "log", "math/rand", "syscall", "os/exec", "net/http", "crypto/rand"}

// topFolder is the first part of dir; "" for the root.
func topFolder(dir string) string {
	top, _, _ := strings.Cut(dir, "/")
	return strings.TrimPrefix(top, ".")
}

// nearestRow is that of dir, or else of the nearest folder that it lies in.
func nearestRow(rows map[string][]string, dir string) (row []string, found bool) {
	if dir == "." {
		return rows[""], rows[""] != nil
	}
	for ; dir != "." && !found; dir = path.Dir(dir) {
		row, found = rows[dir]
	}
	return row, found
}

func TestImports(t *testing.T) {
	for _, f := range sources(t) {
		top := topFolder(f.dir)
		if f.test || slices.Contains(unrestricted, top) {
			continue
		}
		allowed, known := nearestRow(mayImport, f.dir)
		if !known {
			t.Errorf("%s: %q is a new folder; add it to mayImport in test/lint/imports_test.go", f.path, f.dir)
			continue
		}
		ours, others := f.imports()
		for _, name := range ours {
			_, isPure := nearestRow(pure, f.dir)
			forAll := name == "lists" || name == "display/printable"
			forImpure := (name == "sleep" || name == "allow") && !isPure
			if !slices.Contains(allowed, name) && !inside(f.dir, name) && !forAll && !forImpure {
				t.Errorf("%s imports %s: %s may import %v", f.path, name, f.dir, allowed)
			}
		}
		if top == "tuner" {
			for _, name := range others {
				if strings.Contains(name, ".") {
					t.Errorf("%s imports %s: the tuner needs only the standard library", f.path, name)
				}
			}
		}
	}
}

// TestARunKnowsNoKubernetesTypes keeps the flow of a run apart from what Plimsoll knows about Kubernetes.
func TestARunKnowsNoKubernetesTypes(t *testing.T) {
	for _, f := range sources(t) {
		if f.test || (f.dir != "session/cluster" && !inside(f.dir, "session/cluster")) {
			continue
		}
		_, others := f.imports()
		for _, name := range others {
			if strings.Contains(name, "k8s.io/") {
				t.Errorf("%s imports %s: move that code to internal/workload/kube or internal/kubernetes", f.path, name)
			}
		}
	}
}

// TestReadingAReleaseImportsNoEditor follows the imports to their end, which mayImport does not.
func TestReadingAReleaseImportsNoEditor(t *testing.T) {
	imported := map[string][]string{}
	for _, f := range sources(t) {
		if ours, _ := f.imports(); !f.test {
			imported[f.dir] = append(imported[f.dir], ours...)
		}
	}
	reached := []string{"session/arguments", "session/release", "render"}
	for i := 0; i < len(reached); i++ {
		for _, name := range imported[reached[i]] {
			if name == "apply/gitops" || inside(name, "apply/gitops") {
				t.Fatalf("%s imports %s, and is needed to read a release", reached[i], name)
			}
			reached = lists.AppendNew(reached, name)
		}
	}
}

// inside is true if imported is a folder that dir lies in: workload/local may import workload, but not workload/kube.
func inside(dir, imported string) bool { return strings.HasPrefix(dir, imported+"/") }

func TestPureStaysPure(t *testing.T) {
	for _, f := range sources(t) {
		allowed, isPure := nearestRow(pure, f.dir)
		if f.test || !isPure {
			continue
		}
		_, others := f.imports()
		for _, name := range others {
			if slices.Contains(impure, strings.TrimSuffix(name, "/v2")) && !slices.Contains(allowed, name) {
				t.Errorf("%s imports %s: %s is pure", f.path, name, f.dir)
			}
		}
		for _, call := range []string{"Now", "Since", "Until", "Sleep", "After", "NewTimer", "NewTicker"} {
			for _, where := range uses(f, "time", call) {
				t.Errorf("%s: time.%s in %s, which is pure: time arrives in the data", where, call, f.dir)
			}
		}
	}
}

// patient files may sleep, each for its reason.
var patient = map[string]string{
	"internal/workload/local/tree_linux.go": "waits for a lock that others hold for microseconds, and not for ever",
}

// Every wait must end when its context does. The demo service may sleep, and programs that nobody imports.
func TestNoBareSleep(t *testing.T) {
	for _, f := range sources(t) {
		if f.test || topFolder(f.dir) == "demo" || topFolder(f.dir) == "test" || topFolder(f.dir) == "bench" || patient[f.path] != "" {
			continue
		}
		for _, where := range uses(f, "time", "Sleep") {
			t.Errorf("%s: time.Sleep can't be interrupted; use sleep.For", where)
		}
	}
}

// uses are the places at which f names something of an imported package.
func uses(f file, pkg, name string) []string {
	var found []string
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		if sel, ok := n.(*ast.SelectorExpr); ok && sel.Sel.Name == name {
			if id, ok := sel.X.(*ast.Ident); ok && id.Name == pkg {
				found = append(found, f.at(sel.Pos()))
			}
		}
		return true
	})
	return found
}
