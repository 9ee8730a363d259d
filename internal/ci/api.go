package ci

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/plimsoll/plimsoll/internal/sleep"
)

// api calls that of GitHub or GitLab. key is the header that has the token.
type api struct{ key, token string }

func gitHub(token string) api { return api{"Authorization", "Bearer " + token} }
func gitLab(token string) api { return api{"PRIVATE-TOKEN", token} }

// pageSize is the most that both hosts give.
const pageSize = 100

// matching reads all pages of a list. url ends in ? or &. A page of GitLab may be short, as it hides entries after paging.
func matching[T any](ctx context.Context, a api, url string, matches func(T) bool) (found []T, err error) {
	for page := 1; ; page++ {
		var all []T
		header, err := a.call(ctx, http.MethodGet, fmt.Sprintf("%sper_page=%d&page=%d", url, pageSize, page), nil, &all)
		if err != nil {
			return nil, err
		}
		last := len(all) < pageSize && !strings.Contains(header.Get("Link"), `rel="next"`)
		if found = append(found, slices.DeleteFunc(all, func(entry T) bool { return !matches(entry) })...); last {
			return found, nil
		}
	}
}

// errForbidden is a refusal that no pause helps against.
var errForbidden = errors.New("403 Forbidden")

// A call that meets a rate limit is repeated, unless the host asks for a longer pause.
const (
	retries      = 2
	longestPause = 2 * time.Minute
)

// call sends one request, and reads the reply into into if that is not nil.
func (a api) call(ctx context.Context, method, url string, body, into any) (http.Header, error) {
	for try := 0; ; try++ {
		reply, text, err := a.send(ctx, method, url, body)
		switch {
		case err != nil:
			return nil, err
		case reply.StatusCode < 300 && into == nil:
			return reply.Header, nil
		case reply.StatusCode < 300:
			return reply.Header, json.Unmarshal(text, into)
		}
		switch pause, limited := rateLimit(reply, text); {
		case !limited && reply.StatusCode == http.StatusForbidden:
			return nil, fmt.Errorf("%s %s: %w: %.200s", method, url, errForbidden, text)
		case !limited || try == retries || pause > longestPause:
			return nil, fmt.Errorf("%s %s: %s: %.200s", method, url, reply.Status, text)
		case !sleep.For(ctx, pause):
			return nil, ctx.Err()
		}
	}
}

// rateLimit says whether a reply is a refusal for too many calls, and how long to wait. GitHub sends 403 or 429, GitLab 429.
func rateLimit(reply *http.Response, text []byte) (pause time.Duration, limited bool) {
	if reply.StatusCode != http.StatusTooManyRequests && reply.StatusCode != http.StatusForbidden {
		return 0, false
	}
	if seconds, err := strconv.ParseInt(reply.Header.Get("Retry-After"), 10, 32); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	if reset, err := strconv.ParseInt(reply.Header.Get("X-RateLimit-Reset"), 10, 64); err == nil && reply.Header.Get("X-RateLimit-Remaining") == "0" {
		return time.Until(time.Unix(reset, 0)), true
	}
	return time.Minute, reply.StatusCode == http.StatusTooManyRequests || bytes.Contains(text, []byte("secondary rate limit"))
}

func (a api) send(ctx context.Context, method, url string, body any) (*http.Response, []byte, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var sent io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, nil, err
		}
		sent = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, method, url, sent)
	if err != nil {
		return nil, nil, err
	}
	request.Header.Set(a.key, a.token)
	request.Header.Set("Content-Type", "application/json")
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer reply.Body.Close()
	text, err := io.ReadAll(io.LimitReader(reply.Body, 64<<20))
	return reply, text, err
}
