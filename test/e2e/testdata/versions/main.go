// Command server has a cache, does some work for each request, and waits as if for a database. Each pull request of a test changes one constant.
package main

import (
	"bytes"
	"crypto/sha256"
	"log"
	"net/http"
	"os"
	"runtime/debug"
	"sync"
	"time"
)

const (
	rounds   = 6_000
	cacheMi  = 40
	lostEach = 0
	slowMs   = 20
)

var kept = [][]byte{bytes.Repeat([]byte{1}, cacheMi<<20)}

func main() {
	debug.SetGCPercent(10)
	hits := 0
	var mutex sync.Mutex
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		sum := sha256.Sum256([]byte(r.URL.Path))
		for range rounds {
			sum = sha256.Sum256(sum[:])
		}
		wait := 5 * time.Millisecond
		mutex.Lock()
		if hits++; hits%20 == 0 {
			wait = slowMs * time.Millisecond
		}
		if lostEach > 0 {
			kept = append(kept, bytes.Repeat([]byte{1}, lostEach))
		}
		mutex.Unlock()
		time.Sleep(wait)
		_, _ = w.Write(sum[:])
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
