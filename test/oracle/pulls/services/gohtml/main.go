// This is a shop that serves compressed HTML. RELEASE chooses what a pull request changed: see ../README.md.
package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"html/template"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	pageSize = 50
	// warehouseTime stands for a call to the service that knows what is in stock.
	warehouseTime = 20 * time.Millisecond
	// viewLifetime is how long a page that was shown stays in the cache.
	viewLifetime = 45 * time.Second
)

var (
	release = os.Getenv("RELEASE")
	layout  = template.Must(template.New("page").Parse(`<!doctype html><title>Teapots</title><ul>
{{range .}}<li><h2>{{.Name}}</h2><p>{{.Description}}</p></li>
{{end}}</ul>`))
	compressors = sync.Pool{New: func() any { return gzip.NewWriter(io.Discard) }}
)

type product struct {
	Name, Description string
}

// shop is the state of the service.
type shop struct {
	products []product
	// views has the pages that were shown lately, by their request, so that support can see what a customer saw.
	views sync.Map
	// repriced is closed when the prices change.
	repriced chan struct{}
}

// watchPrices logs that a page is out of date when the prices change. It does not end with its request.
func (s *shop) watchPrices(url string) {
	<-s.repriced
	log.Printf("%s is out of date", url)
}

// render answers with a page that shows these products.
func (s *shop) render(w http.ResponseWriter, r *http.Request, shown []product) {
	time.Sleep(warehouseTime)
	if release == "call-each" {
		for range shown {
			time.Sleep(warehouseTime)
		}
	}
	var page bytes.Buffer
	if err := layout.Execute(&page, shown); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	switch release {
	case "views":
		key := new(string)
		*key = r.URL.String()
		s.views.Store(key, page.String())
		time.AfterFunc(viewLifetime, func() { s.views.Delete(key) })
	case "listener":
		go s.watchPrices(r.URL.String())
	}
	log.Printf("%s %s %s error=%v", r.RemoteAddr, r.Method, r.URL, send(w, r, page.Bytes()))
}

// send writes a page, and compresses it if the client accepts that.
func send(w http.ResponseWriter, r *http.Request, page []byte) error {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Vary", "Accept-Encoding")
	if !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		_, err := w.Write(page)
		return err
	}
	w.Header().Set("Content-Encoding", "gzip")
	compressor := compressors.Get().(*gzip.Writer)
	defer compressors.Put(compressor)
	compressor.Reset(w)
	if _, err := compressor.Write(page); err != nil {
		return err
	}
	return compressor.Close()
}

// list answers with a page of products.
func (s *shop) list(w http.ResponseWriter, r *http.Request) {
	page, err := strconv.Atoi(r.FormValue("page"))
	if err != nil || page < 0 || page >= len(s.products)/pageSize {
		http.NotFound(w, r)
		return
	}
	s.render(w, r, s.products[page*pageSize:(page+1)*pageSize])
}

// show answers with one product.
func (s *shop) show(w http.ResponseWriter, r *http.Request) {
	id, err := strconv.Atoi(r.PathValue("id"))
	if err != nil || id < 1 || id > len(s.products) {
		http.NotFound(w, r)
		return
	}
	s.render(w, r, s.products[id-1:id])
}

func main() {
	s := &shop{repriced: make(chan struct{})}
	for id := 1; id <= 500; id++ {
		name := fmt.Sprint("Teapot ", id)
		s.products = append(s.products, product{name, strings.Repeat(name+" is glazed by hand. ", 8)})
	}
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("GET /products", s.list)
	http.HandleFunc("GET /products/{id}", s.show)
	server := http.Server{Addr: os.Getenv("ADDRESS") + ":" + os.Getenv("PORT"), ReadHeaderTimeout: time.Minute}
	log.Fatal(server.ListenAndServe())
}
