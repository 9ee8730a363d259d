package past

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/plimsoll/plimsoll/test/kube"
)

// StartPrometheus keeps all samples in one block, so that it takes those of weeks in any order.
func StartPrometheus(t *testing.T, flags ...string) string {
	dir, address := t.TempDir(), kube.FreeAddress(t)
	config := filepath.Join(dir, "prometheus.yml")
	must(t, os.WriteFile(config, nil, 0o600))
	flags = append(flags, "--config.file", config, "--web.listen-address", address,
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.enable-remote-write-receiver",
		"--storage.tsdb.min-block-duration=2000h", "--storage.tsdb.max-block-duration=2000h",
		"--storage.tsdb.retention.time=1y")
	return serve(t, address, "/-/ready", "prometheus", flags...)
}

// StartVictoriaMetrics has no cache of answers, which would serve a repeated scan.
func StartVictoriaMetrics(t *testing.T) string {
	address := kube.FreeAddress(t)
	return serve(t, address, "/health", "victoria-metrics", "-httpListenAddr", address,
		"-storageDataPath", t.TempDir(), "-search.disableCache")
}

// serve runs a program until the test ends.
func serve(t *testing.T, address, ready, program string, args ...string) string {
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("there is no %s: apt-get install %[1]s", program)
	}
	server := exec.Command(program, args...)
	must(t, server.Start())
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	kube.Await(t, program, func(ctx context.Context) bool {
		_, err := Call(ctx, http.MethodGet, "http://"+address+ready, nil)
		return err == nil
	})
	return "http://" + address
}

// Call fails unless the server accepts the request.
func Call(ctx context.Context, method, address string, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(reply.Body)
	if reply.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s: %.300s", reply.Status, text)
	}
	return text, err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
