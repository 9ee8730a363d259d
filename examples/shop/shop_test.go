//go:build unix

package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// The test is also the shop.
func TestMain(m *testing.M) {
	if os.Getenv("SHOP_TEST") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// open starts a shop.
func open(t *testing.T) (address string, pid int) {
	t.Helper()
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address = free.Addr().String()
	_ = free.Close()
	_, port, _ := net.SplitHostPort(address)
	c := exec.Command(os.Args[0])
	c.Env, c.Stderr = append(os.Environ(), "SHOP_TEST=1", "PORT="+port), os.Stderr
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Process.Signal(syscall.SIGTERM)
		if err := c.Wait(); err != nil {
			t.Errorf("the shop did not close well: %v", err)
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	for {
		if reply, err := http.Get("http://" + address + "/healthz"); err == nil {
			_ = reply.Body.Close()
			return address, c.Process.Pid
		}
		select {
		case <-ctx.Done():
			t.Fatal("the shop does not open")
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// rehearse reads a file with a change, and sends what "plimsoll tune" sends before its first load.
func rehearse(t *testing.T, address, old, changed string) error {
	t.Helper()
	text, err := os.ReadFile("scenarios.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), old) {
		t.Fatalf("the file has no %q", old)
	}
	file, err := scenarios.Read("scenarios.yaml", []byte(strings.Replace(string(text), old, changed, 1)), scenarios.Environment{
		ReadFile: os.ReadFile, LookupEnv: os.LookupEnv,
	})
	if err != nil {
		return err
	}
	var onTerminal sync.Map
	load := runner.Quoting(loadgen.Run, func(q loadgen.Quote) { onTerminal.Store(q.Text, true) })
	err = runner.Hits(t.Context(), load, file.Traffic, []string{address}, func(text string) { t.Log(text) })
	for text := range onTerminal.Range {
		if err != nil {
			err = fmt.Errorf("%w\non a terminal: %s", err, text)
		}
	}
	return err
}

func TestTheFileIsRight(t *testing.T) {
	address, _ := open(t)
	if err := rehearse(t, address, "version: 1", "version: 1"); err != nil {
		t.Error(err)
	}
}

// Each mistake ends a run before its first load, with words that name it.
func TestMistakes(t *testing.T) {
	address, _ := open(t)
	const bearer = `Authorization: "Bearer {{.token}}"`
	s := &shop{key: []byte("only an example")}
	expired := s.sign("token", "ann", time.Now().Add(-time.Second))
	for _, c := range []struct{ name, old, changed, says string }{
		{"wrong path", "/products?page", "/product?page", "404"},
		{"wrong path of the login", "path: /login", "path: /signin", "traffic.login"},
		{"wrong method", "method: POST\n      path: /products", "method: PUT\n      path: /products", "405"},
		{"wrong method of the login", "method: POST\n    path: /login", "method: GET\n    path: /login", "405"},
		{"wrong password", `"{{.password}}"`, `"12345"`, "wrong user or password"},
		{"wrong user", `"{{.user}}"`, `"eve"`, "wrong user or password"},
		{"login without a body", `    body: '{"user": "{{.user}}", "password": "{{.password}}"}'` + "\n", "", "the body is not JSON"},
		{"no token", bearer + ", ", "", "no bearer token"},
		{"wrong kind of token", bearer, `Authorization: "Basic {{.token}}"`, "no bearer token"},
		{"session for a token", bearer, `Authorization: "Bearer {{.session}}"`, "no valid token"},
		{"expired token", bearer, `Authorization: "Bearer ` + expired + `"`, "the token has expired"},
		{"wrong name of the token", "json: access_token", "json: token", "its keys: access_token, expires_in"},
		{"wrong cookie", "cookie: session", "cookie: sid", "its cookies: session"},
		{"no session", `      headers: {Cookie: "session={{.session}}"}` + "\n", "", "302 to /login"},
		{"wrong name of the session", `"session={{.session}}"`, `"sid={{.session}}"`, "302 to /login"},
		{"duplicate key", "cup {{.run}}-{{.hit}}", "cup", "{{.uuid}}"},
		{"names that repeat in each trial", "cup {{.run}}-{{.hit}}", "mug {{.hit}}", "{{.uuid}}"},
		{"missing header", ", X-Client: load test", "", "X-Client is missing"},
		{"wrong host", "Host: shop.example", "Host: shop.test", "no shop is called shop.test"},
		{"wrong content type", "Content-Type: application/json", "Content-Type: text/plain", "Content-Type must be application/json"},
		{"body that is not JSON", `"size": "{{choice S|M|L}}"}`, `"size": }`, "the body is not JSON"},
		{"wrong value", "{{choice S|M|L}}", "XL", "a size of S, M or L"},
		{"query out of range", "{{random 1 100}}", "{{random 200 300}}", "there is no page"},
		{"missing data column", "{{.user}}", "{{.name}}", "{{.name}} is not a column"},
		{"missing data file", "data: users.csv", "data: people.csv", "people.csv"},
		{"unknown template", "{{.session}}", "{{.sesion}}", `did you mean "session"?`},
		{"wrong expected status", "status: [201]", "status: [200]", "Correct expect"},
		{"wrong expected body", "body_contains: Your account", "body_contains: Welcome", `without "Welcome"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := rehearse(t, address, c.old, c.changed)
			if err == nil || !strings.Contains(err.Error(), c.says) {
				t.Errorf("the message is %v; want %q in it", err, c.says)
			}
			if err != nil && (strings.Contains(err.Error(), "correct-horse") || strings.Contains(err.Error(), ":ann:")) {
				t.Errorf("the message tells a secret: %v", err)
			}
		})
	}
}
