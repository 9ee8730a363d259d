//go:build unix

package image

import (
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
)

// installKind makes a script the only program in the PATH, under the name kind.
func installKind(t *testing.T, script string) {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "kind"), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", folder)
}

// twoClusters answers as kind does if its cluster "broken" is stopped, and its cluster "dev" has the authority "ours".
func twoClusters() string {
	return `case "$*" in
"get clusters") echo broken; echo dev ;;
"get kubeconfig --name dev") echo '{apiVersion: v1, kind: Config, current-context: c,
  contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: "https://127.0.0.1:1",
  certificate-authority-data: ` + base64.StdEncoding.EncodeToString([]byte("ours\n")) + `}}]}' ;;
*) echo "ERROR: failed to get cluster internal kubeconfig" >&2; exit 1 ;;
esac`
}

func serverWith(address, authority string) *rest.Config {
	return &rest.Config{Host: address, TLSClientConfig: rest.TLSClientConfig{CAData: []byte(authority)}}
}

func TestOnlyTheAuthorityProvesKind(t *testing.T) {
	const here, remote = "https://127.0.0.1:1", "https://staging.test"
	installKind(t, twoClusters())
	for name, c := range map[string]struct {
		context string
		config  *rest.Config
		// cluster is the cluster to find, and doubt is a part of the error.
		cluster, doubt string
	}{
		"kind's own kubeconfig":         {"kind-dev", serverWith(here, "ours"), "dev", ""},
		"a renamed context":             {"mine", serverWith(here, "ours"), "dev", ""},
		"Docker in Docker":              {"kind-dev", serverWith("https://docker:1", "ours"), "dev", ""},
		"a remote cluster of that name": {"kind-dev", serverWith(remote, "theirs"), "", "is not among those"},
		"a tunnel to another cluster":   {"kind-dev", serverWith(here, "theirs"), "", "is not among those"},
		"no authority":                  {"kind-dev", serverWith(here, ""), "", "no certificate authority"},
		"kind is not asked":             {"staging", serverWith(remote, "ours"), "", ""},
	} {
		k, err := FindKind(t.Context(), c.context, c.config, "v1.2.3")
		if (err == nil) != (c.doubt == "") || (err != nil && !strings.Contains(err.Error(), c.doubt)) {
			t.Errorf("%s: got the error %v, want %q", name, err, c.doubt)
		}
		if (k == nil) != (c.cluster == "") || (k != nil && k.Cluster != c.cluster) {
			t.Errorf("%s: got %+v, want the cluster %q", name, k, c.cluster)
		}
	}
}

func TestAMissingOrFailingKindIsNamed(t *testing.T) {
	wantError := func(want string) {
		t.Helper()
		k, err := FindKind(t.Context(), "kind-dev", serverWith("https://127.0.0.1:1", "ours"), "v1.2.3")
		if k != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %+v and %v, want an error with %q", k, err, want)
		}
	}
	t.Setenv("PATH", t.TempDir())
	wantError("the program kind is not in the PATH; install it")
	installKind(t, "echo 'Cannot connect to the Docker daemon' >&2; exit 1")
	wantError("kind get clusters: exit status 1: Cannot connect to the Docker daemon")
}
