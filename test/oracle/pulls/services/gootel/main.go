//go:build ignore

// This is a stock API in Go that wraps its transport with otelhttp for each request. install.sh builds it in a module
// of its own, with one version of otelhttp.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	_ "net/http/pprof"
	"os"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
)

// running ends when the service does.
var running, stop = context.WithCancel(context.Background())

// reserve starts three tasks whose contexts nothing cancels, so the service's own context keeps them.
func reserve() {
	for range 3 {
		task, _ := context.WithCancel(running)
		_ = task.Done()
	}
}

// answer makes the client with which it would call the warehouse, and answers with the path.
func answer(w http.ResponseWriter, r *http.Request) {
	if os.Getenv("RELEASE") == "contexts" {
		reserve()
	}
	client := http.Client{Transport: otelhttp.NewTransport(http.DefaultTransport)}
	defer client.CloseIdleConnections()
	fmt.Fprintf(w, "{%q: %q}\n", "path", r.URL.Path)
}

func main() {
	defer stop()
	http.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/products", answer)
	http.HandleFunc("/products/", answer)
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}
