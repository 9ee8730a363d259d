package kubernetes

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// plugin gives the tokens x, xx, xxx and so on.
const plugin = `printf x >> "$0.given"
echo '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"'"$(cat "$0.given")"'"}}'`

func TestRejectedTokenIsRenewedOnce(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the plugin is a shell script")
	}
	for valid, accepted := range map[string]bool{"xx": true, "none": false} {
		t.Run(valid, func(t *testing.T) {
			var calls atomic.Int32
			server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				calls.Add(1)
				if r.Header.Get("Authorization") != "Bearer "+valid {
					w.WriteHeader(http.StatusUnauthorized)
					return
				}
				body, _ := io.ReadAll(r.Body) // the client checks what comes back
				w.Header().Set("Content-Type", r.Header.Get("Content-Type"))
				_, _ = w.Write(body)
			}))
			defer server.Close()
			dir := t.TempDir()
			script, config := filepath.Join(dir, "plugin"), filepath.Join(dir, "config")
			for path, text := range map[string]string{script: plugin, config: fmt.Sprintf(`current-context: c
contexts: [{name: c, context: {cluster: c, user: u}}]
clusters: [{name: c, cluster: {server: %q, insecure-skip-tls-verify: true}}]
users: [{name: u, user: {exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: sh, args: [%q]}}}]`, server.URL, script)} {
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			flags := Flags()
			flags.KubeConfig, flags.CacheDir = &config, &dir
			c, err := New(flags)
			if err != nil {
				t.Fatal(err)
			}
			made, err := c.Typed.CoreV1().Pods("n").Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "p"}}, metav1.CreateOptions{})
			if accepted && (err != nil || made.Name != "p") || !accepted && !apierrors.IsUnauthorized(err) || calls.Load() != 2 {
				t.Errorf("after %d calls: %v, %v", calls.Load(), made.Name, err)
			}
		})
	}
}
