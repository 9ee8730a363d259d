package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/plimsoll/plimsoll/internal/session"
	"github.com/plimsoll/plimsoll/internal/session/arguments"
	"github.com/plimsoll/plimsoll/internal/session/cluster"
)

// An argument is a workload in a cluster, a file or a URL.
func TestArgument(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("deploy/web", 0o755); err != nil { // a folder of manifests is no scenario file
		t.Fatal(err)
	}
	for _, c := range []struct{ arg, file, want string }{
		{"deploy/web", "", "object deploy/web"},
		{"deploy/web", "a.yaml", "object deploy/web, file a.yaml"},
		{"deploy/web.yaml", "", "object , file deploy/web.yaml"},
		{"http://127.0.0.1:8080/", "", "URL http://127.0.0.1:8080/"},
		{"http://127.0.0.1:8080/", "a.yaml", "write the URL into the file"},
		{"http://me:secret@127.0.0.1/", "", "holds a user or password"},
		{"web.yaml", "a.yaml", "one file is needed"},
		{"web", "", "write deploy/web"},
	} {
		config := session.Config{Cluster: cluster.Config{RestoreTimeout: time.Minute}}
		config.Docker.Files = strings.Fields(c.file)
		var o sessionOptions
		command := &cobra.Command{RunE: func(*cobra.Command, []string) error { return o.complete(&config) }}
		new(app).takeArguments(command, &o, &config, arguments.TestMany)
		err := command.RunE(command, []string{c.arg})
		got := fmt.Sprintf("object %s, file %s, URL %s", config.Object, config.File, config.URL)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || err != nil && codeOf(err) != exitUsage {
			t.Errorf("%s with --file %q: %s, want %s", c.arg, c.file, got, c.want)
		}
	}
}
