package main

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/plimsoll/plimsoll/internal/input"
	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/loadgen"
	"github.com/plimsoll/plimsoll/scenarios"
)

// quickHit is a load without a scenario file: one kind of hit at a steady rate.
type quickHit struct {
	Rate              string
	Duration, Timeout time.Duration
	Protocol, Method  string
	Headers           []string
	// Body has the values of -d and --data-binary in their order.
	Body []bodyPart
	// Form has the values of -F.
	Form     []string
	Insecure bool
	// stdin is for -d @-.
	stdin io.Reader
	warn  func(text string)
}

// bodyPart is text, or @ and the name of a file.
type bodyPart struct {
	value string
	raw   bool
}

func (q *quickHit) register(f *pflag.FlagSet) {
	f.StringVar(&q.Rate, "rate", fmt.Sprint(scenarios.PodRate), "without a file: `requests` per second, such as 200 or 200/s")
	f.DurationVar(&q.Duration, "duration", 10*time.Second, "without a file: length of the load")
	f.DurationVar(&q.Timeout, "timeout", 30*time.Second, "without a file: how long one request may take")
	f.StringVar(&q.Protocol, "protocol", string(scenarios.HTTP1), "without a file: http/1.1, http/2 or grpc; the path of a grpc URL is /package.Service/Method")
	f.StringVarP(&q.Method, "method", "X", "", "without a file: HTTP `method` (default GET, or POST with a body)")
	f.StringArrayVarP(&q.Headers, "header", "H", nil, "without a file: a header as `'Name: value'`; can be repeated")
	add := func(raw bool) func(string) error {
		return func(value string) error { q.Body = append(q.Body, bodyPart{value, raw}); return nil }
	}
	f.FuncP("data", "d", "without a file: the request `body` or @FILE, which may contain templates; repeated values are joined by &", add(false))
	f.Func("data-binary", "without a file: like --data, but the `body` is sent as it is", add(true))
	f.StringArrayVarP(&q.Form, "form", "F", nil,
		"without a file: a multipart field as `NAME=VALUE`, or a file to upload as NAME=@FILE; can be repeated")
	f.BoolVar(&q.Insecure, "insecure", false, "without a file: accept any certificate")
}

// given returns a flag of q that was set; empty: none.
func (q *quickHit) given(f *pflag.FlagSet) string {
	name, _ := lists.Find([]string{"rate", "duration", "timeout", "protocol", "method", "header",
		"data", "data-binary", "form", "insecure"}, f.Changed)
	return name
}

// file returns what a scenario file for q would say.
func (q *quickHit) file(address string) (scenarios.File, error) {
	rate, err := scenarios.ParseRate(q.Rate)
	switch {
	case err != nil || rate <= 0:
		return scenarios.File{}, fmt.Errorf("--rate: %q given; write it like 200 or 200/s", q.Rate)
	case q.Duration <= 0:
		return scenarios.File{}, fmt.Errorf("--duration: %v given; it must be above 0", q.Duration)
	case q.Timeout <= 0:
		return scenarios.File{}, fmt.Errorf("--timeout: %v given; it must be above 0", q.Timeout)
	}
	u, err := parseTarget(address)
	if err != nil {
		return scenarios.File{}, err
	}
	hit, err := q.hit(u, scenarios.PathOf(address))
	if err != nil {
		return scenarios.File{}, err
	}
	for _, text := range hit.Warnings() {
		q.warn("warning: " + text)
	}
	t := scenarios.Traffic{
		URL: u.Scheme + "://" + u.Host, Protocol: scenarios.Protocol(q.Protocol), Timeout: q.Timeout, MaxInFlight: 10_000,
		Arrivals: scenarios.Uniform, TLS: scenarios.TLS{SkipVerify: q.Insecure}, Hits: []scenarios.Hit{hit},
	}
	return scenarios.File{Traffic: t, Scenarios: []scenarios.Scenario{{
		Name: "load", Kind: scenarios.Soak, Stages: []scenarios.Stage{{From: rate, To: rate, For: q.Duration}},
	}}}, loadgen.Check(t)
}

func (q *quickHit) hit(u *url.URL, path string) (scenarios.Hit, error) {
	hit := scenarios.Hit{Name: "hit", Weight: 1, Method: q.Method, Path: path}
	body, err := q.body()
	if err != nil {
		return hit, err
	}
	hit.Body = scenarios.NewSecret(body)
	if len(q.Form) > 0 {
		if err := q.setForm(&hit); err != nil {
			return hit, fmt.Errorf("--form: %w", err)
		}
	}
	for _, line := range q.Headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok { // the rest may be secret
			return hit, fmt.Errorf("--header: %q has no colon; write 'Name: value'", strings.Fields(line + " -")[0])
		}
		hit.Headers = append(hit.Headers, scenarios.NewHeader(name, strings.TrimSpace(value)))
	}
	switch scenarios.Protocol(q.Protocol) {
	case scenarios.GRPCP:
		if q.Method != "" {
			return hit, errors.New("--method: grpc always sends POST; the method to call is the path of the URL, /package.Service/Method")
		}
		if hit.Method, hit.Path = strings.TrimPrefix(u.Path, "/"), ""; strings.Count(hit.Method, "/") != 1 {
			return hit, fmt.Errorf("%s has the path %q; grpc needs /package.Service/Method there", u.Host, u.Path)
		}
		return hit, nil
	case scenarios.HTTP1, scenarios.HTTP2:
	default:
		return hit, fmt.Errorf("--protocol: %q given; allowed: http/1.1, http/2, grpc", q.Protocol)
	}
	if q.Method == "" && hit.Body.Reveal() != "" {
		hit.Method = "POST"
	}
	isType := func(v scenarios.Variable) bool { return strings.EqualFold(v.Name, "Content-Type") }
	if body != "" && hit.ContentType() == "" && !slices.ContainsFunc(hit.Headers, isType) { // curl calls every body a form
		hit.Headers = append(hit.Headers, scenarios.NewHeader("Content-Type", scenarios.FormType))
	}
	return hit, nil
}

// body is a template.
func (q *quickHit) body() (string, error) {
	var parts []string
	for _, part := range q.Body {
		text := part.value
		if name, isFile := strings.CutPrefix(text, "@"); isFile {
			saved, err := input.ReadBytes(name, q.stdin, input.MaxDataFile)
			if err != nil {
				return "", fmt.Errorf("--data: %w", err)
			}
			if text = string(saved); !part.raw {
				text = scenarios.BodyTemplate(saved)
			}
		}
		if part.raw {
			text = scenarios.Literal(text)
		} else if _, err := scenarios.ParseTemplate(text); errors.Is(err, scenarios.ErrTemplate) {
			return "", fmt.Errorf("--data: %w, and --data-binary sends a body as it is", err)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "&"), nil
}

// parseTarget takes a URL with or without its scheme.
func parseTarget(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%q is not a URL such as http://127.0.0.1:8080/path", text)
	}
	if u.User != nil {
		return nil, errors.New("the URL holds a user or password; send it as -H 'Authorization: Basic …'")
	}
	return u, scenarios.CheckURL(u.Scheme + "://" + u.Host)
}
