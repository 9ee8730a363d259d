//go:build unix

// Package runtimes has a small service in each language, with its scenario file. `make examples` finds their limits.
package runtimes

import (
	"context"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// read copies an example to a folder of its own, and reads its scenario file there.
func read(t *testing.T, name string) (scenarios.File, string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(name)); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "scenarios.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := scenarios.Read(path, text, scenarios.Environment{ReadFile: os.ReadFile, LookupEnv: os.LookupEnv})
	if err != nil {
		t.Fatal(err)
	}
	return file, dir
}

func TestServicesAnswer(t *testing.T) {
	for _, c := range []struct{ name, build string }{
		{"java", "javac Server.java"}, {"nodejs", ""}, {"python", ""}, {"go", "go build -o server main.go"}, {"php", ""}, {"ruby", ""},
		{"dotnet", "dotnet publish -o out"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "go" {
				tier.Integration(t)
			}
			t.Parallel()
			file, dir := read(t, c.name)
			if program, arguments, _ := strings.Cut(c.build, " "); program != "" {
				if _, err := exec.LookPath(program); err != nil {
					t.Skip(err)
				}
				build := exec.Command(program, strings.Fields(arguments)...)
				build.Dir = dir
				if out, err := build.CombinedOutput(); err != nil {
					t.Fatalf("%v\n%s", err, out)
				}
			}
			address := start(t, file.Workload.Containers[0], dir)
			if err := runner.Hits(t.Context(), loadgen.Run, file.Traffic, []string{address}, func(text string) { t.Log(text) }); err != nil {
				t.Error(err)
			}
		})
	}
}

// start returns the address of a service that answers, and ends it with the test.
func start(t *testing.T, c scenarios.Container, dir string) string {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := free.Addr().String()
	_ = free.Close()
	_, port, _ := net.SplitHostPort(address)
	env := append(os.Environ(), "PORT="+port)
	for _, v := range c.Env {
		env = append(env, v.Name+"="+v.Value.Reveal())
	}
	words, err := scenarios.Expand(c.Command, env)
	if err != nil {
		t.Fatal(err)
	}
	service := exec.Command(words[0], words[1:]...)
	if service.Err != nil {
		t.Skip(service.Err)
	}
	service.Dir, service.Env, service.Stderr = dir, env, os.Stderr
	service.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // some have workers
	if err := service.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-service.Process.Pid, syscall.SIGKILL)
		_ = service.Wait()
	})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for {
		if reply, err := http.Get("http://" + address + "/healthz"); err == nil {
			_ = reply.Body.Close()
			return address
		}
		select {
		case <-ctx.Done():
			t.Fatal("the service does not answer")
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// The manual leads to each of these files, for people to copy.
func TestManualLinksTheExamples(t *testing.T) {
	files, err := filepath.Glob("*/scenarios.yaml")
	if err != nil || len(files) < 7 {
		t.Fatal(files, err)
	}
	page, err := os.ReadFile("../../docs/values.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		if link := "(../examples/runtimes/" + filepath.Dir(name) + ")"; !strings.Contains(string(page), link) {
			t.Errorf("docs/values.md has no link %s", link)
		}
	}
}
