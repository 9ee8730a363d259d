package loadgen

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/sleep"
	"github.com/plimsoll/plimsoll/scenarios"
)

type endpoint struct {
	host string
	port uint16
	// lookup is replaced in tests.
	lookup func(ctx context.Context, network, host string) ([]netip.Addr, error)
	// addresses may be replaced during a run.
	addresses   atomic.Pointer[resolved]
	nextAddress atomic.Uint32
}

// resolved has either addresses or err.
type resolved struct {
	addresses []netip.AddrPort
	err       error
	// accepted is true if the name has addresses of both families, and this one accepted a connection.
	accepted bool
}

func newEndpoint(address string) (*endpoint, error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("address %q: %w; it must be host:port", address, err)
	}
	port, err := net.LookupPort("tcp", text)
	if err != nil {
		return nil, fmt.Errorf("address %q: %w", address, err)
	}
	return &endpoint{host: host, port: uint16(port), lookup: net.DefaultResolver.LookupNetIP}, nil
}

func (e *endpoint) fixed() bool {
	_, err := netip.ParseAddr(e.host)
	return err == nil
}

// resolve keeps the earlier addresses if the lookup fails.
func (e *endpoint) resolve(ctx context.Context) {
	ips, err := e.lookup(ctx, "ip", e.host)
	if err == nil && len(ips) == 0 {
		err = &net.DNSError{Err: "no address", Name: e.host, IsNotFound: true}
	}
	if err != nil {
		if old := e.addresses.Load(); old == nil || old.err != nil {
			e.addresses.Store(&resolved{err: err})
		}
		return
	}
	r := &resolved{}
	for _, ip := range ips {
		r.addresses = append(r.addresses, netip.AddrPortFrom(ip.Unmap(), e.port))
	}
	e.keepFamily(ctx, r)
	e.addresses.Store(r)
}

// connectWithin leaves time for the second family if the first one drops packets.
const connectWithin = time.Second

// keepFamily removes the addresses of one family, IPv4 or IPv6, if r has both. It keeps the first that accepts a
// connection, for the whole run: many servers listen on only one address of "localhost", and many machines have no way
// to IPv6 addresses.
func (e *endpoint) keepFamily(ctx context.Context, r *resolved) {
	isFour := func(a netip.AddrPort) bool { return a.Addr().Is4() }
	first := r.addresses[0]
	second := slices.IndexFunc(r.addresses, func(a netip.AddrPort) bool { return isFour(a) != isFour(first) })
	if second < 0 {
		return
	}
	four := isFour(first)
	if old := e.addresses.Load(); old != nil && old.accepted {
		four, r.accepted = isFour(old.addresses[0]), true
	} else {
		for _, a := range []netip.AddrPort{first, r.addresses[second]} {
			if r.accepted = accepts(ctx, a); r.accepted {
				four = isFour(a)
				break
			}
		}
	}
	r.addresses = slices.DeleteFunc(r.addresses, func(a netip.AddrPort) bool { return isFour(a) != four })
}

func accepts(ctx context.Context, address netip.AddrPort) bool {
	conn, err := (&net.Dialer{Timeout: connectWithin}).DialContext(ctx, "tcp", address.String())
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}

const resolveEvery = 5 * time.Second

func keepResolving(ctx context.Context, endpoints []*endpoint) {
	for sleep.For(ctx, resolveEvery) {
		for _, e := range endpoints {
			if !e.fixed() {
				e.resolve(ctx)
			}
		}
	}
}

type dialer struct {
	// tls is nil for connections in the clear.
	tls *tls.Config
}

// forReplica returns a dialer that resumes TLS sessions as a browser does. Each replica has its own tickets.
func (d dialer) forReplica() dialer {
	if d.tls != nil {
		d.tls = d.tls.Clone()
		d.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	}
	return d
}

// dial returns ctx's cause if ctx ends first.
func (d dialer) dial(ctx context.Context, address netip.AddrPort) (net.Conn, error) {
	plain := net.Dialer{KeepAlive: -1}
	conn, err := plain.DialContext(ctx, "tcp", address.String())
	if err != nil {
		return nil, causeOr(ctx, err)
	}
	if d.tls == nil {
		return conn, nil
	}
	secured := tls.Client(conn, d.tls)
	if err := handshake(ctx, secured, d.tls); err != nil {
		_ = conn.Close()
		return nil, causeOr(ctx, err)
	}
	return secured, nil
}

// protocolName is that of the traffic in a handshake (ALPN).
func protocolName(t scenarios.Traffic) string {
	if multiplexed(t) {
		return http2.NextProtoTLS
	}
	return "http/1.1"
}

func handshake(ctx context.Context, conn *tls.Conn, config *tls.Config) error {
	if err := conn.HandshakeContext(ctx); err != nil {
		return &tlsError{err}
	}
	if slices.Contains(config.NextProtos, http2.NextProtoTLS) && conn.ConnectionState().NegotiatedProtocol != http2.NextProtoTLS {
		return &tlsError{errors.New("the server does not speak HTTP/2")}
	}
	return nil
}

// causeOr returns why ctx ended, or err if it has not.
func causeOr(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// address returns e's addresses in turn.
func (e *endpoint) address() (netip.AddrPort, error) {
	now := e.addresses.Load()
	if len(now.addresses) == 0 {
		return netip.AddrPort{}, now.err
	}
	return now.addresses[int(e.nextAddress.Add(1)-1)%len(now.addresses)], nil
}

// newTLSConfig offers protocols in the handshake (ALPN).
func newTLSConfig(t scenarios.Traffic, protocols ...string) (*tls.Config, error) {
	config := &tls.Config{
		ServerName:         t.TLS.ServerName,
		InsecureSkipVerify: t.TLS.SkipVerify, // the scenario file asks for it, and every report says so
		NextProtos:         protocols,
		MinVersion:         tls.VersionTLS12,
	}
	if config.ServerName == "" {
		u, err := url.Parse(t.URL)
		if err != nil {
			return nil, err
		}
		config.ServerName = u.Hostname()
	}
	if t.TLS.CAFile != "" {
		pem, err := input.ReadText(t.TLS.CAFile, nil, input.MaxSmallFile)
		if err != nil {
			return nil, fmt.Errorf("reading the CA certificates: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s holds no certificate in PEM", t.TLS.CAFile)
		}
	}
	switch {
	case t.TLS.CertFile == "" && t.TLS.KeyFile == "":
		return config, nil
	case t.TLS.CertFile == "" || t.TLS.KeyFile == "":
		return nil, errors.New("a client certificate needs both cert_file and key_file")
	}
	certificate, err := readKeyPair(t.TLS)
	if err != nil {
		return nil, fmt.Errorf("reading the client certificate: %w", err)
	}
	config.Certificates = []tls.Certificate{certificate}
	return config, nil
}

func readKeyPair(t scenarios.TLS) (tls.Certificate, error) {
	certificate, err := input.ReadText(t.CertFile, nil, input.MaxSmallFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := input.ReadText(t.KeyFile, nil, input.MaxSmallFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certificate, key)
}

type tlsError struct{ err error }

func (e *tlsError) Error() string { return "TLS handshake: " + e.err.Error() }
func (e *tlsError) Unwrap() error { return e.err }
