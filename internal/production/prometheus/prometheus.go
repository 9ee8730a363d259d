// Package prometheus says how to reach the user's Prometheus, and reads long histories from it.
package prometheus

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/fault"
	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/observer/kube"
)

// Timeout is enough for a query over all Pods of a large workload.
const Timeout = 15 * time.Second

// Config names a Prometheus, and files with what it asks for. Nothing of these files is ever printed.
type Config struct {
	// URL is empty if there is none. After ServicePrefix it names a Service, which Services reaches.
	URL                 string
	Services            http.RoundTripper `json:"-"`
	TokenFile, UserFile string
	Headers             []string
	// Selector has label matchers that every query gets, such as cluster="prod".
	Selector string
	// Partial accepts answers that lack the series of some stores.
	Partial bool
}

// ServicePrefix begins an address such as svc/prometheus.monitoring:9090. WithTLS may follow it, and a path the port.
const ServicePrefix, WithTLS = "svc/", "https:"

func (c Config) base() (address string, through http.RoundTripper) {
	if service, is := strings.CutPrefix(c.URL, ServicePrefix); is && c.Services != nil {
		if service, secure := strings.CutPrefix(service, WithTLS); secure {
			return "https://" + service, c.Services
		}
		return "http://" + service, c.Services
	}
	return c.URL, nil
}

// Validate also reads the files. Every error is the user's.
func (c Config) Validate() error {
	if c.URL == "" {
		if c.TokenFile != "" || c.UserFile != "" || len(c.Headers) > 0 || c.Selector != "" || c.Partial {
			return fault.BadInput(errors.New("the other --prometheus-… flags need --prometheus-url"))
		}
		return nil
	}
	address, _ := c.base()
	if u, err := url.Parse(address); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return fault.BadInput(fmt.Errorf("--prometheus-url: %q given; allowed: an http or https address, or a Service such as svc/prometheus.monitoring:9090", withoutPassword(c.URL)))
	}
	if c.TokenFile != "" && c.UserFile != "" {
		return fault.BadInput(errors.New("--prometheus-token-file and --prometheus-user-file are given; one is allowed"))
	}
	if _, err := parseMatchers(c.Selector); err != nil {
		return fault.BadInput(fmt.Errorf("--prometheus-selector: %w", err))
	}
	_, err := c.headers()
	return fault.BadInput(err)
}

// headers reads the files each time, since tokens are replaced.
func (c Config) headers() (http.Header, error) {
	all := http.Header{}
	for _, h := range c.Headers {
		name, value, ok := strings.Cut(h, ":")
		if !ok || strings.TrimSpace(name) == "" {
			return nil, errors.New("--prometheus-header: allowed: 'NAME: VALUE'") // what was given may be a secret
		}
		all.Add(strings.TrimSpace(name), strings.TrimSpace(value))
	}
	for _, x := range []struct {
		flag, file, scheme string
		encode             func([]byte) string
	}{
		{"token", c.TokenFile, "Bearer ", func(b []byte) string { return string(b) }},
		{"user", c.UserFile, "Basic ", base64.StdEncoding.EncodeToString},
	} {
		if x.file == "" {
			continue
		}
		text, err := input.ReadText(x.file, nil, input.MaxSmallFile)
		if err != nil {
			return nil, fmt.Errorf("--prometheus-%s-file: %w", x.flag, err)
		}
		all.Set("Authorization", x.scheme+x.encode([]byte(strings.TrimSpace(string(text)))))
	}
	return all, nil
}

// Client gives up on a query after timeout.
func (c Config) Client(timeout time.Duration) *kube.Prometheus {
	address, through := c.base()
	return &kube.Prometheus{Client: &http.Client{Timeout: timeout, Transport: through}, Base: address, Headers: c.headers, Rewrite: c.Narrow, AllowPartial: c.Partial}
}

// withoutPassword also works for an address that can't be parsed.
func withoutPassword(address string) string {
	scheme, rest, ok := strings.Cut(address, "://")
	if !ok {
		scheme, rest = "", address
	}
	if _, host, found := strings.CutLast(rest, "@"); found {
		rest = "xxxxx@" + host
	}
	return strings.TrimPrefix(scheme+"://"+rest, "://")
}
