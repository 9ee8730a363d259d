package kube

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	prometheus "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
)

// largestAnswer exceeds what a few Pods can fill.
const largestAnswer = 64 << 20

// True is true if the expression has a result now, as for an alert; a scalar has to be other than 0.
func (p *Prometheus) True(ctx context.Context, expression string) (bool, error) {
	value, err := p.ask(ctx, expression)
	if err != nil {
		return false, p.failed(expression, err)
	}
	switch value := value.(type) {
	case model.Vector:
		return len(value) > 0, nil
	case *model.Scalar:
		return value.Value != 0, nil
	}
	return false, p.failed(expression, fmt.Errorf("it is a %s; use a condition, such as an alert has", value.Type()))
}

// QueryExtreme returns the largest value that the expression had between from and to, or the smallest. Samples of the first
// scrape interval may be older than from, so it is left out.
func (p *Prometheus) QueryExtreme(ctx context.Context, expression string, smallest bool, from, to time.Time) (float64, error) {
	judged := to.Sub(from) - p.scrape()
	if judged < p.scrape() {
		return 0, fmt.Errorf("a scenario has to be judged for %v at least, because Prometheus may scrape every %v only", 2*p.scrape(), p.scrape())
	}
	extreme := "max"
	if smallest {
		extreme = "min"
	}
	value, err := p.ask(ctx, fmt.Sprintf("%s(%s_over_time((%s)[%ds:1s] @ %.3f))",
		extreme, extreme, expression, int(judged.Seconds()), float64(to.UnixMilli())/1e3))
	if err != nil {
		return 0, p.failed(expression, err)
	}
	if one, _ := value.(model.Vector); len(one) == 1 && one[0] != nil {
		return float64(one[0].Value), nil
	}
	return 0, p.failed(expression, errors.New("it had no value in that time"))
}

// samples returns the raw samples that a range selector matches.
func (p *Prometheus) samples(ctx context.Context, selector string) (model.Matrix, error) {
	value, err := p.ask(ctx, selector)
	if err != nil {
		return nil, p.failed("", err)
	}
	all, ok := value.(model.Matrix)
	if !ok {
		return nil, p.failed("", fmt.Errorf("it answers with a %s, not with samples", value.Type()))
	}
	return slices.DeleteFunc(all, func(s *model.SampleStream) bool { return s == nil }), nil
}

// ask evaluates a query at the server's own time.
func (p *Prometheus) ask(ctx context.Context, query string) (model.Value, error) {
	client, err := api.NewClient(api.Config{Address: p.Base})
	if err != nil {
		return nil, err
	}
	value, warnings, _, err := prometheus.NewAPI(sender{client, p}).Query(ctx, query, time.Time{})
	if err == nil && value == nil {
		err = errors.New("its answer has no result")
	}
	return value, cmp.Or(err, p.whole(warnings))
}

// whole fails for the warnings by which Thanos and a remote read say that a store did not answer. They have no code, so every warning
// counts, except the remarks of Prometheus on the query itself.
func (p *Prometheus) whole(warnings prometheus.Warnings) error {
	for _, text := range warnings {
		if !p.AllowPartial && !strings.HasPrefix(text, "PromQL ") {
			return partial(fmt.Sprintf("it warns %.200q", text))
		}
	}
	return nil
}

func partial(sign string) error {
	return fmt.Errorf("its answer may lack series: %s; try again when all its stores are up, or add --prometheus-allow-partial", sign)
}

// failed names the server without its password, and the user's expression if there is one.
func (p *Prometheus) failed(expression string, err error) error {
	if cause, is := err.(*url.Error); is { // its text repeats the address
		err = cause.Err
	}
	if refusal, is := err.(*prometheus.Error); is && refusal.Detail != "" {
		err = fmt.Errorf("%w: %.100q", err, refusal.Detail)
	}
	address := "its address"
	if u, bad := url.Parse(p.Base); bad == nil {
		address = u.Redacted()
	}
	if expression != "" {
		address += fmt.Sprintf(" for %q", expression)
	}
	return fmt.Errorf("ask Prometheus at %s: %w", address, err)
}

// sender adds to the library's client the user's headers and matchers, and a limit of size.
type sender struct {
	api.Client
	*Prometheus
}

// Do sends every query as GET: a redirect drops the form of a POST, and some proxies admit nothing else.
func (s sender) Do(ctx context.Context, post *http.Request) (*http.Response, []byte, error) {
	if err := post.ParseForm(); err != nil {
		return nil, nil, err
	}
	if s.Rewrite != nil {
		query, err := s.Rewrite(post.Form.Get("query"))
		if err != nil {
			return nil, nil, err
		}
		post.Form.Set("query", query)
	}
	address := *post.URL
	address.RawQuery = post.Form.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err == nil && s.Headers != nil {
		request.Header, err = s.Headers()
	}
	if err != nil {
		return nil, nil, err
	}
	reply, err := s.Prometheus.Client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(io.LimitReader(reply.Body, largestAnswer+1))
	if len(text) > largestAnswer {
		err = fmt.Errorf("its answer is larger than %dMi; ask for fewer series", largestAnswer>>20)
	}
	if !s.AllowPartial && bytes.Contains(text, []byte(`"isPartial":true`)) { // VictoriaMetrics; inside a label, the quotes would be escaped
		err = partial("it is marked as partial")
	}
	return reply, text, err
}
