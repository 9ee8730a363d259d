// Command broken is a bad release of the demo service: /healthz on $PORT answers, and /work does not.
package main

import (
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
)

func main() {
	host := flag.String("host", "127.0.0.1", "address to listen on")
	good := flag.Int64("good", 0, "how many requests succeed first")
	status := flag.Int("status", 0, "status of the other requests; 0: the process crashes")
	flag.Parse()
	var requests atomic.Int64
	http.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/work", func(w http.ResponseWriter, _ *http.Request) {
		switch {
		case requests.Add(1) <= *good:
		case *status == 0:
			os.Exit(3)
		default:
			w.WriteHeader(*status)
		}
	})
	log.Fatal(http.ListenAndServe(net.JoinHostPort(*host, os.Getenv("PORT")), nil))
}
