// Command tracker tells where a parcel is, which it asks Redis. It is the Go service of "make stall":
// those that others wrote need more CPU at 500 hits a second than the test cluster has.
package main

import (
	"encoding/json"
	"log"
	"net/http"
	"time"

	"github.com/redis/go-redis/v9"
)

// patience is that of the gateway.
const patience = time.Minute

func main() {
	store := redis.NewClient(&redis.Options{Addr: "redis:6379", ReadTimeout: patience, PoolTimeout: patience})
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("GET /parcels/{id}", func(w http.ResponseWriter, r *http.Request) {
		parcel, err := store.HGetAll(r.Context(), "parcel-"+r.PathValue("id")).Result()
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadGateway)
		case len(parcel) == 0:
			http.NotFound(w, r)
		default:
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(parcel) // it fails only if the client has gone
		}
	})
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: patience}
	log.Fatal(server.ListenAndServe())
}
