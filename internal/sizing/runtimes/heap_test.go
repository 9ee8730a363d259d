package runtimes

import (
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
)

type vars = map[string]string

func TestHeap(t *testing.T) {
	run := func(line string) Program { return Program{Command: strings.Fields(line)} }
	for _, c := range []struct {
		name           string
		Program        Program
		limit, ceiling scenarios.Bytes // in MiB; no ceiling: not known
		follows, fills bool
	}{
		{"-Xmx", run("java -Xmx300m -jar a.jar -Xmx1g"), 1024, 300, false, true},
		{"in a shell", Program{Command: []string{"sh", "-c", "exec /opt/bin/java -XX:MaxHeapSize=1g A"}}, 2048, 1024, false, true},
		{"a share", Program{Image: "tomcat:10", Env: vars{"CATALINA_OPTS": "-XX:MaxRAMPercentage=75"}}, 1024, 768, true, true},
		{"half of a small limit", run("java -XX:MaxRAMPercentage=75 A"), 200, 100, true, true},
		{"the default", Program{Image: "example.com/eclipse-temurin:21"}, 1024, 256, true, true},
		{"the least default", run("java A"), 300, 124, true, true},
		{"-Xms raises it", run("java -Xms400m A"), 1024, 400, true, true},
		{"JAVA_OPTS of a script", Program{Image: "shop:1", Env: vars{"JAVA_OPTS": "-Xmx200m"}}, 1024, 200, false, true},
		{"JAVA_OPTS that nothing reads", Program{Command: []string{"java", "A"}, Env: vars{"JAVA_OPTS": "-Xmx200m"}}, 1024, 256, true, true},
		{"the last option wins", Program{Command: []string{"java", "-Xmx1g", "A"}, Inherited: vars{"_JAVA_OPTIONS": "-Xmx64m"}}, 1024, 64, false, true},
		{"options from a Secret", Program{Image: "tomcat", Env: vars{"JAVA_OPTS": Unread}}, 0, 0, false, false},
		{"a size from a variable", run("java -Xmx$(HEAP) A"), 0, 0, false, false},
		{"a share of the node", run("java -XX:-UseContainerSupport A"), 0, 0, false, false},
		{"inherited variables", Program{Command: []string{"./server"}, Inherited: vars{"JAVA_OPTS": "-Xmx1g", "NODE_ENV": "test"}}, 0, 0, false, false},
		{"Node.js", Program{Image: "node:20-alpine"}, 1024, 608, true, false},
		{"Node.js 24 has 308Mi", run("node a.js"), 520, 308, true, false},
		{"Node.js, small", run("node a.js"), 128, 262, true, false},
		{"Node.js, large", run("npm start"), 16384, 4288, true, false},
		{"old space", Program{Env: vars{"NODE_OPTIONS": "--max_old_space_size=150"}}, 1024, 150, false, false},
		{"other nodes", Program{Image: "calico/node:v3.28", Command: []string{"agent", "--role", "node"}}, 0, 0, false, false},
		{"a folder of that name", Program{Image: "example.com/java/proxy:1"}, 0, 0, false, false},
		{".NET", run("dotnet a.dll"), 400, 300, true, false},
		{".NET, fixed", Program{Env: vars{"DOTNET_GCHeapHardLimit": "0xC800000"}}, 400, 200, false, false},
		{".NET, a share", Program{Env: vars{"DOTNET_GCHeapHardLimitPercent": "32"}}, 400, 200, true, false}, // 0x32 = 50
		{"Go", Program{Env: vars{"GOMEMLIMIT": "90MiB"}}, 0, 0, false, false},
		{"Go without GOGC", Program{Env: vars{"GOMEMLIMIT": "90MiB", "GOGC": "off"}}, 400, 90, false, false},
	} {
		h, known := c.Program.Heap("app")
		if got := h.Ceiling(c.limit*scenarios.MiB) / scenarios.MiB; known != (c.ceiling > 0) || got != c.ceiling || h.Share > 0 != c.follows || h.Fillable != c.fills {
			t.Errorf("%s: %dMi of %+v, want %dMi", c.name, got, h, c.ceiling)
		}
	}
}

func TestFillOptionsKeepAnXmsThatIsTheCeiling(t *testing.T) {
	p := Program{Command: []string{"java", "-Xms400m", "A"}}
	for limit, undone := range map[scenarios.Bytes]bool{1024: false, 2048: true} { // a quarter is 256Mi, and 512Mi
		if got := (HeapChanges{Full: []string{"app"}}).Options("app", p, limit*scenarios.MiB); strings.Contains(got, "-Xms0") != undone {
			t.Errorf("%dMi: %s", limit, got)
		}
	}
}
