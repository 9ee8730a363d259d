//go:build linux

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
)

// service is one port of a Service.
type service struct {
	Name, IP, Port string
	// HTTP: the port's name says so.
	HTTP bool
	// Endpoint is host:port of one of its Pods; empty if there is none.
	Endpoint string
}

type services struct {
	all atomic.Pointer[[]service]
	// first is closed once they are known.
	first chan struct{}
	once  sync.Once
}

func (s *services) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var all []service
	if err := json.NewDecoder(r.Body).Decode(&all); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.all.Store(&all)
	s.once.Do(func() { close(s.first) })
}

// route follows https://istio.io/latest/docs/ops/configuration/traffic-management/traffic-routing/. A port that is not
// declared as HTTP matches by address. One that is matches by port and Host, whatever the address. What matches nothing
// passes through as it is, without mutual TLS. Unlike Istio it routes whole connections, by their first request.
func (s *services) route(address string, host func() string) (endpoint string, matched bool) {
	<-s.first
	all := *s.all.Load()
	ip, port, _ := net.SplitHostPort(address) // the kernel gave it
	for _, x := range all {
		if !x.HTTP && x.IP == ip && x.Port == port {
			return x.Endpoint, true
		}
	}
	for _, x := range all {
		if x.HTTP && x.Port == port {
			if name, _, _ := strings.Cut(host(), ":"); name == x.Name || name == x.IP {
				return x.Endpoint, true
			}
		}
	}
	return "", false
}

// peeked is a connection whose first request can be looked at before it is passed on.
type peeked struct {
	net.Conn
	buffer *bufio.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.buffer.Read(b) }

// host waits for the head of the first request; "" if what comes is not HTTP.
func (p peeked) host() string {
	for n := 1; ; n++ {
		head, err := p.buffer.Peek(n)
		if err != nil {
			return ""
		}
		if bytes.HasSuffix(head, []byte("\r\n\r\n")) {
			r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(head)))
			if err != nil {
				return ""
			}
			return r.Host
		}
	}
}
