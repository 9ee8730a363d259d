package main

import (
	"fmt"
	"net/http"
)

// privateAPI is like a company's own: it wants a token, and has no log and no metrics.
func privateAPI(token string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/ready", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("/items/", func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer "+token {
			http.Error(w, "no access for "+got, http.StatusUnauthorized)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	return mux
}
