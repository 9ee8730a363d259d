package agent

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/observer/kube"
)

// account writes the folder of a ServiceAccount whose authority is that of server.
func account(t *testing.T, server *httptest.Server) string {
	t.Helper()
	dir := t.TempDir()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "token"), []byte("secret\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "ca.crt"), authority, 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A kubelet is asked with the ServiceAccount's token, over TLS that its authority vouches for, or not at all.
func TestKubeletClient(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer secret" {
			t.Errorf("authorization %q", got)
		}
		_, _ = w.Write([]byte("container_memory_rss{namespace=\"w\",pod=\"p\",container=\"c\",name=\"n\",id=\"/x\"} 7 5000\n"))
	}))
	defer server.Close()
	for _, c := range []struct {
		name     string
		dir      string
		insecure bool
		want     string
	}{
		{"its own authority", account(t, server), false, ""},
		{"another authority, and nobody checks", otherAccount(t), true, ""},
		{"another authority", otherAccount(t), false, "--kubelet-insecure-tls"},
	} {
		t.Run(c.name, func(t *testing.T) {
			k, err := DirectKubelets(map[string]string{"n": "fd00::1"}, kube.Filter{Namespace: "w"}, c.dir, c.insecure)
			if err != nil {
				t.Fatal(err)
			}
			if url, err := k.URL("n"); url != "https://[fd00::1]:10250/metrics/cadvisor" {
				t.Errorf("%q, %v", url, err)
			}
			k.URL = func(string) (string, error) { return server.URL, nil }
			scrape, err := k.Fetch(t.Context(), "n")
			if c.want == "" && (err != nil || len(scrape.Rows) != 1) || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("%+v, %v; want %q", scrape, err, c.want)
			}
		})
	}
	if _, err := DirectKubelets(nil, kube.Filter{}, t.TempDir(), false); err == nil {
		t.Error("a ServiceAccount without an authority is trusted")
	}
}

// otherAccount has the right token, and an authority of its own: the same key that httptest uses would vouch for both.
func otherAccount(t *testing.T) string {
	t.Helper()
	other := httptest.NewUnstartedServer(http.NotFoundHandler())
	other.TLS = &tls.Config{Certificates: []tls.Certificate{selfSigned(t)}}
	other.StartTLS()
	defer other.Close()
	return account(t, other)
}

// selfSigned is a certificate for 127.0.0.1 that vouches for itself.
func selfSigned(t *testing.T) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "other"}, NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}
