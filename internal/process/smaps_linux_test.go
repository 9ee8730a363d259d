package process

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// wantInHeap fails unless the heap of the process takes between least and most MiB.
func (r *running) wantInHeap(least, most scenarios.Bytes) {
	r.t.Helper()
	if got := r.runtime(scenarios.GiB).InHeap / mib; got < least || got > most {
		r.t.Errorf("the heap takes %dMi, want %d to %d", got, least, most)
	}
}

func TestBuffersAndWebAssemblyLieBesideTheHeapOfNodeJS(t *testing.T) {
	const holds = `globalThis.kept = [
		Array.from({length: 5000}, () => new Array(1024).fill(1)),
		Buffer.alloc(100 << 20, 1),
		new Uint8Array(new WebAssembly.Memory({initial: 1600}).buffer).fill(1)];`
	start(t, nil, "node", "-e", holds+staysUp).wantInHeap(40, 120)
	start(t, nil, "node", "--max-old-space-size=200", "-e", holds+staysUp).wantInHeap(40, 120)
}

func TestMappedMemoryLiesBesideTheHeapOfGo(t *testing.T) {
	source := write(t, "main.go", `package main

import ("bytes"; "fmt"; "syscall"; "time")

func main() {
	kept := bytes.Repeat([]byte{1}, 40<<20)
	beside, _ := syscall.Mmap(-1, 0, 40<<20, syscall.PROT_WRITE|syscall.PROT_READ, syscall.MAP_PRIVATE|syscall.MAP_ANON)
	copy(beside, kept)
	fmt.Println("ready")
	time.Sleep(time.Minute)
}`)
	tier.Integration(t)
	program := strings.TrimSuffix(source, ".go")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, source).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	start(t, []string{"GOGC=off", "GOMEMLIMIT=200MiB"}, program).wantInHeap(40, 50)
}

func TestNativeMemoryLiesBesideTheHeapOfDotNet(t *testing.T) {
	tier.E2E(t)
	root, _ := filepath.Abs("../../.cache/oracle/dotnet-sdk/lib/dotnet")
	if _, err := os.Stat(root); err != nil {
		t.Skip("needs what test/oracle/services/dotnet/install.sh installs")
	}
	source := write(t, "holder.cs", `#:property PublishAot=false
using System.Runtime.InteropServices;
var kept = Enumerable.Range(0, 4096).Select(_ => Enumerable.Repeat((byte)1, 10240).ToArray()).ToList();
for (var i = 0; i < 10240; i++) Marshal.Copy(kept[0], 0, Marshal.AllocHGlobal(10240), 10240);
Console.WriteLine("ready");
Thread.Sleep(60000);
GC.KeepAlive(kept);`)
	dir := filepath.Dir(source)
	env := append(os.Environ(), "DOTNET_CLI_HOME="+dir, "DOTNET_CLI_TELEMETRY_OPTOUT=1",
		"DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1", "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
	build := exec.CommandContext(t.Context(), root+"/dotnet", "build", source, "--source", dir, "--output", dir+"/out",
		"--disable-build-servers", "-p:NuGetAudit=false", "-p:UseAppHost=false")
	build.Env = env
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, setting := range []string{"DOTNET_gcServer=0", "DOTNET_gcServer=1", "DOTNET_GCHeapHardLimit=0x10000000"} {
		holder := exec.CommandContext(t.Context(), root+"/dotnet", dir+"/out/holder.dll")
		holder.Env = append(slices.Clip(env), setting)
		run(t, holder, "ready").wantInHeap(35, 55)
	}
}
