package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// call gets each of the URLs, which have commas between them. The server closes each connection, so it is as hard to see as any.
func call(ctx context.Context, urls string) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	for url := range strings.FieldsFuncSeq(urls, func(r rune) bool { return r == ',' }) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		request.Close = true
		reply, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		_, _ = io.Copy(io.Discard, reply.Body) // the status is enough
		if _ = reply.Body.Close(); reply.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %s", url, reply.Status)
		}
	}
	return nil
}
