package agent

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/transport"

	"github.com/plimsoll/plimsoll/internal/kubernetes"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// AccountDir is where a Pod finds the token of its ServiceAccount and the cluster's CA certificate.
const AccountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

const (
	kubeletPort = "10250"
	// kubeletTimeout: a node of 500 Pods answers in a second or two.
	kubeletTimeout = 15 * time.Second
)

// ProxiedKubelets reads the kubelets through the API server.
func ProxiedKubelets(client *kubernetes.Client, wanted kube.Filter) (*kube.Kubelets, error) {
	caller, err := rest.HTTPClientFor(client.Config)
	if err != nil {
		return nil, fmt.Errorf("make a client of the API server: %w", err)
	}
	return &kube.Kubelets{
		Title: "kubelet, through the API server", Client: caller, Wanted: wanted,
		URL: func(node string) (string, error) {
			request := client.Typed.CoreV1().RESTClient().Get().Resource("nodes").Name(node).SubResource("proxy").Suffix("metrics/cadvisor")
			return request.URL().String(), nil
		},
	}, nil
}

// DirectKubelets reads the kubelets at addresses, by the names of their nodes, as the ServiceAccount whose files are in account. That
// needs the right to get nodes/metrics. With insecure it does not check their certificates.
func DirectKubelets(addresses map[string]string, wanted kube.Filter, account string, insecure bool) (*kube.Kubelets, error) {
	config := &transport.Config{BearerTokenFile: filepath.Join(account, "token"), TLS: transport.TLSConfig{Insecure: insecure},
		Proxy: func(*http.Request) (*url.URL, error) { return nil, nil }} // a proxy of the Pod's environment does not reach nodes
	if !insecure {
		config.TLS.CAFile = filepath.Join(account, "ca.crt")
	}
	caller, err := transport.New(config)
	if err != nil {
		return nil, fmt.Errorf("read the files of the ServiceAccount: %w", err)
	}
	return &kube.Kubelets{
		Title: "kubelet, read in the cluster", Client: &http.Client{Timeout: kubeletTimeout, Transport: certificateHint{caller}}, Wanted: wanted,
		URL: func(node string) (string, error) {
			if addresses[node] == "" {
				return "", errors.New("its address is not known")
			}
			return "https://" + net.JoinHostPort(addresses[node], kubeletPort) + "/metrics/cadvisor", nil
		},
	}, nil
}

// certificateHint adds the remedy to the error about a kubelet's certificate.
type certificateHint struct{ next http.RoundTripper }

func (h certificateHint) RoundTrip(request *http.Request) (*http.Response, error) {
	reply, err := h.next.RoundTrip(request)
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		err = fmt.Errorf("%w; many kubelets sign their certificates themselves: --kubelet-insecure-tls does not check them", err)
	}
	return reply, err
}
