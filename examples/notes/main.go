// Command notes is a small service with a database, for docs/tutorial-kind.md. It serves notes from Redis.
// "notes seed" fills the database.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	_ "net/http/pprof" // with a heap profile, Plimsoll can name the line that leaks
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	allNotes  = 15000
	noteBytes = 10000
)

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

// run fills the database or serves it, as the arguments say.
func run(ctx context.Context) error {
	options, err := redis.ParseURL(os.Getenv("DATABASE_URL"))
	if err != nil {
		return fmt.Errorf("DATABASE_URL: %w", err)
	}
	db := redis.NewClient(options)
	if len(os.Args) > 1 && os.Args[1] == "seed" {
		return seed(ctx, db)
	}
	s := &service{db: db}
	http.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("GET /note", s.randomNote)
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: time.Minute}
	return server.ListenAndServe()
}

// keyOf returns the key of a note in the database.
func keyOf(id int) string { return "note:" + strconv.Itoa(id) }

// seed writes all notes into the database.
func seed(ctx context.Context, db *redis.Client) error {
	for id := range allNotes {
		text := strings.Repeat(fmt.Sprintf("%09d ", id), noteBytes/10)
		if err := db.Set(ctx, keyOf(id), text, 0).Err(); err != nil {
			return fmt.Errorf("write note %d: %w", id, err)
		}
	}
	return nil
}

// service answers the HTTP requests.
type service struct {
	db *redis.Client
}

// randomNote answers with any note, and counts that view in the database.
func (s *service) randomNote(w http.ResponseWriter, r *http.Request) {
	id := rand.IntN(allNotes)
	note, err := s.db.Get(r.Context(), keyOf(id)).Result()
	if err = errors.Join(err, s.db.Incr(r.Context(), "views").Err()); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = fmt.Fprintln(w, note) // it fails only if the client has gone
}
