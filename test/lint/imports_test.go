package lint

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// mayImport lists what each package may import of ours, without "internal/". A folder inside it may import the same, unless it has
// a row of its own, and always the packages that it lies in.
var mayImport = map[string][]string{
	"fault":                {},
	"packed":               {},
	"input":                {},
	"clock":                {},
	"printable":            {},
	"remoteload":           {"clock", "loadgen", "loadgen/wire"},
	"image":                {},
	"ci":                   {},
	"yamledit":             {},
	"sources":              {"input", "trial", "runtimes", "yamledit"},
	"gitops":               {"fault", "units", "ci", "sources", "runs", "reports", "workload/kube", "session/cluster"},
	"recorded":             {"input", "scenarios"},
	"trial/metric":         {},
	"scenarios":            {"input", "trial/metric"},
	"":                     {}, // the example that is built in
	"demo":                 {"demo/demoservice"},
	"examples":             {},
	"demo/demoservice":     {},
	"redact":               {"scenarios"},
	"units":                {"scenarios"},
	"trial":                {"scenarios", "units", "trial/metric"},
	"tuner":                {"scenarios", "units", "trial", "trial/metric"},
	"baseline":             {"scenarios", "units", "trial", "trial/metric"},
	"runtimes":             {"scenarios", "units", "trial"},
	"autoscaling":          {"scenarios", "units", "trial", "trial/metric", "runtimes"},
	"capacity":             {"scenarios", "units", "trial", "trial/metric", "autoscaling"},
	"envelope":             {"scenarios", "units", "trial", "autoscaling", "capacity"},
	"autoscaling/replay":   {"scenarios", "units", "trial", "capacity"},
	"history":              {"fault", "input", "units", "autoscaling", "autoscaling/replay", "recorded", "prometheus", "production"},
	"sim":                  {"scenarios", "trial", "trial/metric"},
	"retired":              {"scenarios", "trial", "trial/metric", "autoscaling"},
	"runlog":               {"retired", "input", "packed", "scenarios", "trial"},
	"observer":             {"scenarios", "trial"},
	"observer/kube":        {"scenarios", "trial", "kubernetes", "clock"},
	"loadgen":              {"redact", "printable", "units", "input", "packed", "scenarios", "loadgen/external"},
	"loadgen/remote":       {"remoteload", "packed", "clock", "loadgen/wire"},
	"sidecar":              {"scenarios", "trial", "observer", "observer/cgroup", "observer/connections"},
	"kubernetes":           {"scenarios"},
	"kubernetes/agent":     {"kubernetes/manifest", "sidecar", "remoteload", "clock", "scenarios", "trial", "observer", "observer/kube", "observer/connections", "loadgen", "loadgen/wire", "loadgen/remote"},
	"kubernetes/manifest":  {"input"},
	"kubernetes/snapshot":  {"kubernetes/manifest", "scenarios", "trial", "autoscaling"},
	"kubernetes/preflight": {"autoscaling"},
	"scan":                 {"scenarios", "kubernetes", "observer/kube"},
	"workload":             {"trial", "observer", "runtimes"},
	"workload/local":       {"redact", "scenarios", "trial", "runtimes", "observer", "observer/cgroup", "observer/connections"},
	"workload/kube":        {"fault", "scenarios", "trial", "trial/metric", "autoscaling", "runtimes", "observer", "observer/kube", "kubernetes"},
	"watch":                {"scenarios", "units", "scan", "kubernetes", "observer", "observer/kube", "observer/cgroup", "workload/local"},
	"live":                 {"fault", "scenarios", "trial", "session/event", "session/runner", "reports"},
	"screen":               {"scenarios", "units", "trial", "trial/metric", "tuner", "session/runner", "watch", "reports"},
	"prometheus":           {"fault", "input", "observer/kube"},
	"production":           {"printable", "prometheus", "scenarios", "units", "trial", "trial/metric"},
	"runs":                 {"fault", "input", "retired", "units", "scenarios", "trial", "baseline", "autoscaling", "autoscaling/replay", "capacity", "envelope", "runlog", "reports"},
	"session": {"redact", "fault", "input", "scenarios", "units", "trial", "trial/metric", "tuner", "baseline", "capacity", "envelope", "autoscaling", "runtimes", "sim",
		"observer", "loadgen", "workload", "workload/local", "workload/kube", "workload/external", "kubernetes", "production", "prometheus", "runlog", "runs", "reports",
		"session/cluster", "session/event", "session/runner"},
	"session/cluster": {"sidecar", "deploy", "fault", "input", "image", "scenarios", "units", "trial", "tuner", "autoscaling", "runtimes", "observer", "observer/kube", "loadgen",
		"workload/kube", "kubernetes", "kubernetes/agent", "kubernetes/manifest", "kubernetes/preflight", "kubernetes/snapshot", "production", "prometheus", "runs", "reports",
		"session/event", "session/runner"},
	"fleet": {"redact", "fault", "input", "scenarios", "units", "trial", "baseline", "scan", "kubernetes", "workload/kube", "runlog", "runs", "reports",
		"session", "session/cluster", "session/event"},
	"operator": {"redact", "fault", "input", "scenarios", "units", "trial", "baseline", "loadgen", "kubernetes", "kubernetes/agent", "workload/kube", "reports",
		"operator/api", "operator/policy"}, // no session: it decides nothing about a trial
	"operator/pod": {"redact", "fault", "scenarios", "units", "trial", "kubernetes", "workload/kube", "session/runner", "sources", "gitops", "runs", "reports", "session", "session/cluster", "session/event",
		"operator/api", "operator/policy", "operator/archive"},
	"session/event":  {"trial", "autoscaling", "runlog", "reports", "session/runner"},
	"session/runner": {"scenarios", "trial", "trial/metric", "runtimes", "autoscaling", "observer", "loadgen", "workload"},
	"reports":        {"printable", "scenarios", "units", "trial", "trial/metric", "baseline", "autoscaling", "autoscaling/replay", "capacity", "envelope", "scan", "retired"},
}

// unrestricted folders may import everything.
var unrestricted = []string{"cmd", "deploy", "test", "bench"}

// pure packages decide or render. They use no file, network, clock or random number, except what is listed.
var pure = map[string][]string{
	"trial":       {"context"}, // for Runner
	"tuner":       {"context"}, // for Search, which waits for a Runner
	"baseline":    {"context"}, // likewise
	"units":       {},
	"reports":     {},
	"capacity":    {"context"}, // likewise
	"envelope":    {"context"}, // likewise
	"autoscaling": {},
	"runtimes":    {},
}

// impure are the packages of the standard library that pure ones may not import.
var impure = []string{"context", "os", "net", "log", "math/rand", "syscall", "os/exec", "net/http", "crypto/rand"}

// topFolder is the first part of dir; "" for the root.
func topFolder(dir string) string {
	top, _, _ := strings.Cut(dir, "/")
	return strings.TrimPrefix(top, ".")
}

func TestImports(t *testing.T) {
	for _, f := range sources(t) {
		top := topFolder(f.dir)
		if f.test || slices.Contains(unrestricted, top) {
			continue
		}
		allowed, known := mayImport[f.dir]
		if !known {
			allowed, known = mayImport[top]
		}
		if !known {
			t.Errorf("%s: %q is a new folder; add it to CONTRIBUTING.md, and to mayImport in test/lint/imports_test.go", f.path, f.dir)
			continue
		}
		ours, others := f.imports()
		for _, name := range ours {
			if !slices.Contains(allowed, name) && !inside(f.dir, name) {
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

// inside is true if imported is a folder that dir lies in: workload/local may import workload, but not workload/kube.
func inside(dir, imported string) bool { return strings.HasPrefix(dir, imported+"/") }

func TestPureStaysPure(t *testing.T) {
	for _, f := range sources(t) {
		allowed, isPure := pure[topFolder(f.dir)]
		if f.test || !isPure {
			continue
		}
		_, others := f.imports()
		for _, name := range others {
			if slices.Contains(impure, strings.TrimSuffix(name, "/v2")) && !slices.Contains(allowed, name) {
				t.Errorf("%s imports %s: %s is pure", f.path, name, topFolder(f.dir))
			}
		}
		for _, call := range []string{"Now", "Since", "Until", "Sleep", "After", "NewTimer", "NewTicker"} {
			for _, where := range uses(f, "time", call) {
				t.Errorf("%s: time.%s in %s, which is pure: time arrives in the data", where, call, topFolder(f.dir))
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
			t.Errorf("%s: time.Sleep can't be interrupted; wait for a context too", where)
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
