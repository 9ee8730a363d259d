//go:build linux

// Command mesh stands in for the proxy of Istio with strict mutual TLS: it lets in only connections of its own kind, and
// routes those that leave its Pod as route.go says. As with Istio's CNI plugin, the node redirects the connections to it.
// Then the test, as the control plane, tells it the Services.
package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"time"

	"golang.org/x/sys/unix"
)

const (
	outbound = ":15001"
	inbound  = ":15006"
	told     = ":15020" // POST a []service in JSON, once the redirections are in force
	ready    = ":15021"
	own      = "127.0.0.1:8080"

	originalDestination = 80 // SO_ORIGINAL_DST (linux/netfilter_ipv4.h)
)

func main() {
	settings, err := mutual()
	if err != nil {
		log.Fatal(err)
	}
	go serve(inbound, func(in net.Conn) (net.Conn, net.Conn, error) {
		to, err := net.Dial("tcp", own)
		return tls.Server(in, settings), to, err
	})
	known := &services{first: make(chan struct{})}
	go serve(outbound, func(in net.Conn) (net.Conn, net.Conn, error) {
		address, err := original(in)
		if err != nil {
			return in, nil, err
		}
		peeking := peeked{in, bufio.NewReader(in)}
		var to net.Conn
		if endpoint, matched := known.route(address, peeking.host); matched {
			to, err = tls.Dial("tcp", endpoint, settings)
		} else {
			to, err = net.Dial("tcp", address)
		}
		return peeking, to, err
	})
	go func() {
		log.Fatal((&http.Server{Addr: told, Handler: known, ReadHeaderTimeout: time.Minute}).ListenAndServe())
	}()
	<-known.first
	serve(ready, func(in net.Conn) (net.Conn, net.Conn, error) { return in, nil, errors.New("a probe") })
}

// serve copies between the two ends that join returns.
func serve(address string, join func(net.Conn) (from, to net.Conn, err error)) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	for {
		in, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			from, to, err := join(in)
			if err != nil {
				_ = in.Close()
				return
			}
			closeBoth := func() { _, _ = from.Close(), to.Close() }
			go func() { _, _ = io.Copy(to, from); closeBoth() }()
			_, _ = io.Copy(from, to)
			closeBoth()
		}()
	}
}

// mutual accepts only the one key that all of these proxies have.
func mutual() (*tls.Config, error) {
	key := ed25519.NewKeyFromSeed([]byte("the mesh of the tests, 32 bytes."))
	now := time.Now()
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: now.Add(-time.Hour), NotAfter: now.Add(24 * time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		ClientAuth:   tls.RequireAnyClientCert, InsecureSkipVerify: true, // the key is checked instead of a name
		VerifyConnection: func(s tls.ConnectionState) error {
			if peer, ok := s.PeerCertificates[0].PublicKey.(ed25519.PublicKey); !ok || !peer.Equal(key.Public()) {
				return errors.New("not of this mesh")
			}
			return nil
		},
	}, nil
}

// original is where a redirected connection was going.
func original(c net.Conn) (string, error) {
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return "", err
	}
	var address string
	var failed error
	err = raw.Control(func(fd uintptr) {
		// A sockaddr_in in a structure of the same size: family, port, address.
		var found *unix.IPv6Mreq
		if found, failed = unix.GetsockoptIPv6Mreq(int(fd), unix.IPPROTO_IP, originalDestination); failed == nil {
			b := found.Multiaddr
			address = (&net.TCPAddr{IP: b[4:8], Port: int(binary.BigEndian.Uint16(b[2:4]))}).String()
		}
	})
	return address, errors.Join(err, failed)
}
