// This is a stock API in Go, with a JSON log. RELEASE chooses what a pull request changed: see ../README.md.
package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	pageSize        = 50
	cacheEntries    = 3000
	cacheEntryBytes = 8000
	// warehouseTime stands for the call to another service that most requests of a real API wait for.
	warehouseTime = 10 * time.Millisecond
)

var (
	// A release may have a large heap besides its own change.
	release, hasLargeHeap = strings.CutPrefix(strings.Replace(os.Getenv("RELEASE"), "+", "", 1), "large-heap")
	// leakedBytes is the size of the record that each request leaves behind for ever.
	leakedBytes = map[string]int{"leak-30mi": 144, "leak-100mi": 570, "leak-1kb": 1000, "leak-2gi": 11900}
	// hashRounds is the rounds of hashing with which each request's API key is checked.
	hashRounds = map[string]int{"cpu-130": 1500, "cpu-250": 7500}
)

type product struct {
	ID    int    `json:"id"`
	Name  string `json:"name"`
	Text  string `json:"text"`
	Cents int    `json:"cents"`
}

// stock is the state of the service.
type stock struct {
	products []product
	log      *slog.Logger

	mutex       sync.Mutex
	requests    int
	audit       [][]byte
	cache       map[int][]byte
	searchIndex []byte
	key         [sha256.Size]byte
}

// filled returns size bytes that have been written to, so that they take real memory.
func filled(size int) []byte {
	return bytes.Repeat([]byte{'x'}, size)
}

// askWarehouse calls a service on loopback with a transport of its own, whose idle connection nothing closes.
func askWarehouse() {
	client := http.Client{Transport: &http.Transport{}}
	if reply, err := client.Get("http://127.0.0.1:" + os.Getenv("PORT") + "/healthz"); err == nil {
		_ = reply.Body.Close() // it is empty
	}
}

// applyRelease does for one request what the release has added.
func (s *stock) applyRelease() {
	var key [sha256.Size]byte
	for range hashRounds[release] {
		key = sha256.Sum256(key[:])
	}
	if release == "transport" {
		askWarehouse()
	}
	applyReported()
	if release == "slow" {
		time.Sleep(warehouseTime + time.Millisecond)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.key = key
	s.requests++
	if size := leakedBytes[release]; size > 0 {
		s.audit = append(s.audit, filled(size))
	}
	if release == "cache" {
		s.cache[s.requests] = filled(cacheEntryBytes)
		delete(s.cache, s.requests-cacheEntries)
	}
}

// reply answers a request with value as JSON, and logs the request.
func (s *stock) reply(w http.ResponseWriter, r *http.Request, value any) {
	defer s.log.Info("request", "method", r.Method, "url", r.URL.String(), "client", r.RemoteAddr)
	s.applyRelease()
	if release == "errors" {
		http.Error(w, "the table shop_products does not exist", http.StatusInternalServerError)
		return
	}
	time.Sleep(warehouseTime)
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(value); err != nil {
		s.log.Warn("the reply was not sent", "error", err)
	}
}

// list answers with a page of products. A page that does not exist is the first.
func (s *stock) list(w http.ResponseWriter, r *http.Request) {
	page, err := strconv.Atoi(r.URL.Query().Get("page"))
	if err != nil || page < 0 || page >= len(s.products)/pageSize {
		page = 0
	}
	s.reply(w, r, s.products[page*pageSize:][:pageSize])
}

// show answers with one product.
func (s *stock) show(w http.ResponseWriter, r *http.Request) {
	id, err := strconv.Atoi(r.PathValue("id"))
	if err != nil || id < 1 || id > len(s.products) {
		http.NotFound(w, r)
		return
	}
	s.reply(w, r, s.products[id-1])
}

// exportFeed is a background worker that renders all products each second.
func (s *stock) exportFeed() {
	for range time.Tick(time.Second) {
		feed, err := json.Marshal(s.products)
		s.log.Info("feed", "bytes", len(feed), "error", err)
	}
}

func main() {
	s := &stock{log: slog.New(slog.NewJSONHandler(os.Stdout, nil)), cache: map[int][]byte{}}
	for id := 1; id <= 500; id++ {
		text := strings.Repeat(fmt.Sprintf("cup %03d ", id), 88)
		s.products = append(s.products, product{id, fmt.Sprint("cup ", id), text, id * 7919 % 20011})
	}
	if hasLargeHeap {
		s.searchIndex = filled(120 << 20)
	}
	switch release {
	case "kill":
		s.searchIndex = filled(700 << 20)
	case "worker":
		go s.exportFeed()
	}
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("GET /products", s.list)
	http.HandleFunc("GET /products/{id}", s.show)
	log.Fatal(http.ListenAndServe(os.Getenv("ADDRESS")+":"+os.Getenv("PORT"), nil))
}
