package kubernetes

import (
	"context"
	"errors"
	"net/http"

	core "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/streaming/pkg/httpstream"
)

// mostOutput of a command is kept.
const mostOutput = 16 << 20

// Exec returns what a command in a container prints, whatever its exit code is.
func (c *Client) Exec(ctx context.Context, pod *core.Pod, container string, command ...string) (string, error) {
	address := c.Typed.CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("exec").
		VersionedParams(&core.PodExecOptions{Container: container, Command: command, Stdout: true}, scheme.ParameterCodec).URL()
	modern, err := remotecommand.NewWebSocketExecutor(c.Config, http.MethodGet, address.String())
	if err != nil {
		return "", err
	}
	older, err := remotecommand.NewSPDYExecutor(c.Config, http.MethodPost, address) // before Kubernetes 1.30
	if err != nil {
		return "", err
	}
	either, err := remotecommand.NewFallbackExecutor(modern, older, needsSPDY)
	if err != nil {
		return "", err
	}
	var out output
	if err := either.StreamWithContext(ctx, remotecommand.StreamOptions{Stdout: &out}); err != nil && !errors.As(err, new(exec.CodeExitError)) {
		return "", err
	}
	return string(out), nil
}

func needsSPDY(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}

// output drops what exceeds mostOutput.
type output []byte

func (o *output) Write(p []byte) (int, error) {
	*o = append(*o, p[:min(len(p), mostOutput-len(*o))]...)
	return len(p), nil
}
