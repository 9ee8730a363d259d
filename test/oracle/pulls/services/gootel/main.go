//go:build ignore

// This is a stock API in Go that wraps its transport with otelhttp for each request. install.sh builds it in a module
// of its own, with one version of otelhttp.
package main

import (
	"fmt"
	"log"
	"net/http"
	_ "net/http/pprof"
	"os"

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
)

// answer makes the client with which it would call the warehouse, and answers with the path.
func answer(w http.ResponseWriter, r *http.Request) {
	client := http.Client{Transport: otelhttp.NewTransport(http.DefaultTransport)}
	defer client.CloseIdleConnections()
	fmt.Fprintf(w, "{%q: %q}\n", "path", r.URL.Path)
}

func main() {
	http.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/products", answer)
	http.HandleFunc("/products/", answer)
	log.Fatal(http.ListenAndServe(":"+os.Getenv("PORT"), nil))
}
