// Package livepage shows a run while it goes on: its report to browsers on this machine, and its figures to Prometheus.
package livepage

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/plimsoll/plimsoll/internal/session/runner"
	"github.com/plimsoll/plimsoll/reports"
	"github.com/plimsoll/plimsoll/trial"
)

// Page serves the report of a run that goes on. Only browsers on this machine reach it, and only with the token in its address.
type Page struct {
	address, token string
	server         *http.Server

	mu  sync.Mutex
	run reports.Run
	now trial.Trial
	// number counts the pages; final is the last, the saved report.
	number int
	final  []byte
	// following browsers have yet to get the final page.
	following int
	changed   chan struct{}
}

// NewPage serves until Close.
func NewPage(run reports.Run) (*Page, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("serve the report: %w", err)
	}
	p := &Page{address: listener.Addr().String(), token: rand.Text(), run: run, now: trial.Trial{Number: len(run.Trials) + 1}, changed: make(chan struct{})}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /"+p.token+"/{$}", p.page)
	mux.HandleFunc("GET /"+p.token+"/events", p.events)
	p.server = &http.Server{Handler: p.guarded(mux), ReadHeaderTimeout: 5 * time.Second}
	go func() { _ = p.server.Serve(listener) }() // it ends by Close
	return p, nil
}

// URL has the token.
func (p *Page) URL() string { return "http://" + p.address + "/" + p.token + "/" }

// guarded refuses pages of other origins, also those that give this machine a name of their own.
func (p *Page) guarded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		origin := r.Header.Get("Origin")
		if r.Host != p.address || origin != "" && origin != "http://"+p.address || r.Header.Get("Sec-Fetch-Site") == "cross-site" && r.Header.Get("Sec-Fetch-Mode") != "navigate" {
			http.Error(w, "this page is for browsers that opened the address that Plimsoll printed", http.StatusForbidden)
			return
		}
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("Content-Security-Policy", "frame-ancestors 'none'")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("X-Content-Type-Options", "nosniff")
		next.ServeHTTP(w, r)
	})
}

// tell wakes all browsers. The caller holds mu.
func (p *Page) tell() {
	close(p.changed)
	p.changed = make(chan struct{})
}

// Progress takes what the running trial does.
func (p *Page) Progress(e runner.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.Phase == runner.Starting {
		p.now = trial.Trial{Number: len(p.run.Trials) + 1, Step: e.Step}
		p.now.Observation.Warmup = e.Step.Load(p.run.Goal.Scenario(e.Step.Scenario)).Warmup
		p.number++
	}
	if e.Second != nil {
		o := &p.now.Observation
		if n := len(o.Seconds); n > 0 && o.Seconds[n-1].At >= e.Second.At {
			return
		}
		o.Containers = e.Containers
		o.Seconds = append(o.Seconds, *e.Second) // readers see only what was there before
	}
	p.tell()
}

// Ended takes a trial that has ended.
func (p *Page) Ended(t trial.Trial) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.run.Trials = append(p.run.Trials[:len(p.run.Trials):len(p.run.Trials)], t)
}

// page answers with the saved report once there is one.
func (p *Page) page(w http.ResponseWriter, _ *http.Request) {
	p.mu.Lock()
	run, now, number, final := p.run, p.now, p.number, p.final
	p.mu.Unlock()
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if final != nil {
		_, _ = w.Write(final) // an error: the browser has gone
		p.mu.Lock()
		defer p.mu.Unlock()
		p.following = max(p.following-1, 0)
		p.tell()
		return
	}
	var b bytes.Buffer
	if err := reports.HTMLLive(&b, run, now, number); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(b.Bytes()) // an error: the browser has gone
}

// events are server-sent ones (https://html.spec.whatwg.org/multipage/server-sent-events.html). A slow browser gets fewer.
func (p *Page) events(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	p.mu.Lock()
	p.following++
	p.mu.Unlock()
	for {
		p.mu.Lock()
		run, now, number, changed := p.run, p.now, p.number, p.changed
		newer := r.FormValue("page") != fmt.Sprint(number)
		if newer && p.final == nil {
			p.following--
		}
		p.mu.Unlock()
		if newer {
			fmt.Fprint(w, "event: page\ndata:\n\n")
			return
		}
		if len(now.Observation.Seconds) > 0 {
			figures, err := reports.LiveFigures(run, now)
			if err != nil {
				return
			}
			fmt.Fprintf(w, "event: figures\ndata: %s\n\n", figures)
		}
		if http.NewResponseController(w).Flush() != nil {
			return
		}
		select {
		case <-changed:
		case <-r.Context().Done():
			p.mu.Lock()
			defer p.mu.Unlock()
			p.following--
			return
		}
	}
}

// lastPage is how long browsers have to get the saved report.
const lastPage = 3 * time.Second

// Close gives every browser that follows the saved report, and ends the server.
func (p *Page) Close(saved []byte) {
	limited, cancel := context.WithTimeout(context.Background(), lastPage)
	defer cancel()
	p.mu.Lock()
	p.final, p.number = saved, p.number+1
	p.tell()
	for p.following > 0 && limited.Err() == nil {
		changed := p.changed
		p.mu.Unlock()
		select {
		case <-changed:
		case <-limited.Done():
		}
		p.mu.Lock()
	}
	p.mu.Unlock()
	if p.server.Shutdown(limited) != nil {
		_ = p.server.Close()
	}
}
