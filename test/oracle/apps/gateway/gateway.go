// Package gateway sends the visitors of an application to one address, as the proxy in front of it would.
package gateway

import (
	"cmp"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/cookiejar"
	"sync"
	"sync/atomic"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

// ErrFull is the error of a hit that the gateway has refused.
var ErrFull = errors.New("too many hits in flight")

// hitsPerVisit is for how many hits a visitor keeps its cookies, on average.
const hitsPerVisit = 20

// Gateway has the bounds of the hits.
type Gateway struct {
	Timeout time.Duration
	// MostInFlight is 0 if there is no bound.
	MostInFlight int64
	// KeepAlive reuses connections. A kept connection stays with one Pod, whatever its Service has.
	KeepAlive bool
}

// Hit is one that has ended.
type Hit struct {
	Path string
	Took time.Duration
	// InFlight is how many were under way when it came, itself included.
	InFlight int64
	Err      error
}

// Visit sends hits at random instants until the context ends, and waits for the last of them.
// As with people, a slow reply does not delay the next hit. Calls of ended overlap.
func (g Gateway) Visit(ctx context.Context, app catalog.App, address string, ended func(Hit)) {
	client := &http.Client{
		Transport: &http.Transport{DisableKeepAlives: !g.KeepAlive, MaxIdleConnsPerHost: 32},
		// A redirect is a failure: it leads to a log-in, an installer or another host.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       g.Timeout,
	}
	defer client.CloseIdleConnections()
	var hits sync.WaitGroup
	defer hits.Wait()
	var inFlight atomic.Int64
	for next := time.Now(); ctx.Err() == nil; {
		if rand.IntN(hitsPerVisit) == 0 || client.Jar == nil {
			client = new(*client)
			client.Jar, _ = cookiejar.New(nil) // without options, it returns no error
		}
		// From the last planned instant, or late timers would lower a high rate.
		next = next.Add(time.Duration(rand.ExpFloat64() / app.Rate * float64(time.Second)))
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(next)):
		}
		if g.MostInFlight > 0 && inFlight.Load() >= g.MostInFlight {
			ended(Hit{Path: app.Path(), Err: ErrFull})
			continue
		}
		hit, began := Hit{Path: app.Path(), InFlight: inFlight.Add(1)}, time.Now()
		visitor := client
		hits.Go(func() {
			hit.Err = get(visitor, app, "http://"+address+hit.Path)
			hit.Took = time.Since(began)
			inFlight.Add(-1)
			ended(hit)
		})
	}
}

func get(client *http.Client, app catalog.App, url string) error {
	hit, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	hit.Host, hit.URL.User = cmp.Or(app.Host, app.Name), app.Login
	hit.Header.Set("User-Agent", "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0")
	reply, err := client.Do(hit)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return errors.New(reply.Status)
	}
	_, err = io.Copy(io.Discard, reply.Body)
	return err
}
