package features

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"net"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/test/kube"
	"github.com/plimsoll/plimsoll/test/support/tier"
)

// keyPair is a certificate with its key, as PEM. It serves as authority, server and client.
var keyPair = sync.OnceValue(func() string {
	public, private, unmade := ed25519.GenerateKey(nil)
	template := &x509.Certificate{
		DNSNames: []string{"shop.example"}, NotAfter: time.Now().Add(24 * time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	certificate, unsigned := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(unmade, unsigned, err); err != nil {
		panic(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})) +
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
})

func encodedKeyPair() string { return base64.StdEncoding.EncodeToString([]byte(keyPair())) }

// incompressible text has that many bytes.
func incompressible(bytes int) string {
	var text strings.Builder
	for text.Len() < bytes {
		text.WriteString(rand.Text())
	}
	return text.String()[:bytes]
}

const healthProto = `syntax = "proto3";
package grpc.health.v1;
message Question { string service = 1; }
message Answer { int32 status = 1; }
service Health { rpc Check(Question) returns (Answer); }
`

// TemplateContainer is the init container that the Pod template adds.
const TemplateContainer = "from-the-template"

const podTemplate = "spec: {initContainers: [{name: " + TemplateContainer + ", image: " + kube.PickyImage +
	", args: [-mode=job]}]}"

func startPrometheus(t *testing.T) (url string) {
	t.Helper()
	tier.Integration(t)
	return "http://" + kube.StartPrometheus(t, "")
}

// StartRedis starts one on an address of this machine, until the test ends.
func StartRedis(t *testing.T, host string) (url string) {
	t.Helper()
	_, port, _ := strings.Cut(kube.FreeAddress(t), ":")
	server := exec.CommandContext(t.Context(), "redis-server",
		"--bind", host, "--port", port, "--protected-mode", "no", "--save", "")
	if err := server.Start(); err != nil {
		t.Skipf("%v: test/workers/install.sh installs it", err)
	}
	t.Cleanup(func() { _ = server.Wait() }) // killed
	address := net.JoinHostPort(host, port)
	kube.Await(t, "Redis", func(ctx context.Context) bool {
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		return err == nil && connection.Close() == nil
	})
	return "redis://" + address
}
