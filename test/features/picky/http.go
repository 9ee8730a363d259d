package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"
)

// mostSessions is far less than the requests of a trial.
const mostSessions = 12

// accepting answers 400 unless the request is right.
func accepting(right func(*http.Request) bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !right(r) {
			http.Error(w, "not as the scenario file says", http.StatusBadRequest)
		}
	}
}

func bodyOf(r *http.Request) string {
	body, _ := io.ReadAll(r.Body) // a part of it is wrong, too
	return string(body)
}

func newServer() *http.Server {
	var isSetUp atomic.Bool
	mux := http.NewServeMux()
	for pattern, right := range map[string]func(*http.Request) bool{
		"/work":            func(*http.Request) bool { return true },
		"PUT /orders/{id}": func(r *http.Request) bool { return bodyOf(r) == "ordered by user-"+r.PathValue("id") },
		"POST /upload":     func(r *http.Request) bool { return strconv.Itoa(len(bodyOf(r))) == r.URL.RawQuery },
		"/secrets": func(r *http.Request) bool {
			return r.Header.Get("X-Variable") == "from-a-variable" && r.Header.Get("X-File") == "from-a-file"
		},
		"/account":    func(r *http.Request) bool { return r.Header.Get("Authorization") == "Bearer token-of-ann" },
		"POST /setup": func(*http.Request) bool { return !isSetUp.Swap(true) }, // only a teardown allows a second
		"POST /clear": func(*http.Request) bool { return isSetUp.Swap(false) },
		"/stock":      func(*http.Request) bool { return isSetUp.Load() },
		"/site":       func(r *http.Request) bool { return r.Host == "shop.example" },
		"/http2":      func(r *http.Request) bool { return r.ProtoMajor == 2 },
		"/patched":    func(*http.Request) bool { return os.Getenv("PATCHED") != "" },
	} {
		mux.Handle(pattern, accepting(right))
	}
	mux.Handle("/moved", http.RedirectHandler("/work", http.StatusFound))
	mux.Handle("/visit", &visits{})
	mux.HandleFunc("POST /login", logIn)
	mux.HandleFunc("/busy", func(http.ResponseWriter, *http.Request) {
		for end := time.Now().Add(5 * time.Millisecond); time.Now().Before(end); {
		}
	})
	return &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute}
}

func logIn(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	if bodyOf(r) == "ann" {
		fmt.Fprint(w, `{"token": "token-of-ann"}`)
	}
}

// visits runs out of sessions unless the users send their cookies back.
type visits struct{ sessions atomic.Int64 }

func (v *visits) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if _, err := r.Cookie("session"); err == nil {
		return
	}
	session := v.sessions.Add(1)
	http.SetCookie(w, &http.Cookie{Name: "session", Value: strconv.FormatInt(session, 10)})
	if session > mostSessions {
		http.Error(w, "too many sessions", http.StatusBadRequest)
	}
}

func serveTLS(listener net.Listener, keyPair string) error {
	text, err := base64.StdEncoding.DecodeString(keyPair)
	if err != nil {
		return err
	}
	own, err := tls.X509KeyPair(text, text)
	if err != nil {
		return err
	}
	clients := x509.NewCertPool()
	clients.AddCert(own.Leaf)
	server := newServer()
	server.TLSConfig = &tls.Config{
		Certificates: []tls.Certificate{own}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert,
	}
	return server.ServeTLS(listener, "", "")
}
