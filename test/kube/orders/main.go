// Command orders is a service that writes: POST /orders inserts a row into the PostgreSQL of DATABASE_URL, through psql.
// GET /ready makes no connection.
package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"time"
)

func main() {
	sql := func(statement string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if out, err := exec.CommandContext(r.Context(), "psql", os.Getenv("DATABASE_URL"), "-c", statement).CombinedOutput(); err != nil {
				http.Error(w, fmt.Sprintf("%v: %s", err, out), http.StatusInternalServerError)
			}
		}
	}
	http.HandleFunc("GET /ready", func(http.ResponseWriter, *http.Request) {})
	http.Handle("GET /orders", sql("select 1"))
	http.Handle("POST /orders", sql("select pg_advisory_xact_lock(1); create table if not exists orders (id serial); insert into orders default values"))
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: 10 * time.Second}
	fmt.Fprintln(os.Stderr, "orders:", server.ListenAndServe())
	os.Exit(1)
}
