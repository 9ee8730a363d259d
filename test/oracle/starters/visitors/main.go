// Command visitors browses the services of test/oracle/starters through Traefik. prove.sh starts it.
//
// Its arguments are their files service.json. It logs each failure, and at the end prints what it has sent.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const meanPause = time.Second / 5

var (
	length  = flag.Duration("for", time.Minute, "end after this time")
	traefik = flag.String("traefik", "", "address of Traefik's Service")
	agent   = flag.String("agent", "", "the User-Agent")
	token   = flag.String("token", "", "the test token")
	// Unlike the default transport, this one uses no proxy.
	client = http.Client{Timeout: 30 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 20}}
)

type service struct {
	name   string
	Scheme string   `json:"scheme"`
	Paths  []string `json:"paths"`
}

func main() {
	flag.Parse()
	var services []service
	for _, file := range flag.Args() {
		s := service{name: filepath.Base(filepath.Dir(file))}
		text, err := os.ReadFile(file)
		if err := errors.Join(err, json.Unmarshal(text, &s)); err != nil {
			log.Fatalf("%s: %v", file, err)
		}
		if len(s.Paths) == 0 {
			log.Fatalf("%s has no paths", file)
		}
		services = append(services, s)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, *length)
	defer cancel()
	var visitors sync.WaitGroup
	for _, s := range services {
		visitors.Go(func() { s.visit(ctx) })
	}
	visitors.Wait()
}

// visit sends at random instants, without waiting for answers: visitors don't know of each other.
func (s service) visit(ctx context.Context) {
	var requests sync.WaitGroup
	var failed atomic.Int64
	for sent := 0; ; sent++ {
		select {
		case <-ctx.Done():
			requests.Wait()
			fmt.Printf("%s: %d sent, %d failed\n", s.name, sent, failed.Load())
			return
		case <-time.After(time.Duration(rand.ExpFloat64() * float64(meanPause))):
		}
		requests.Go(func() {
			path := strings.ReplaceAll(s.Paths[rand.N(len(s.Paths))], "{n}", strconv.Itoa(1+rand.N(100)))
			if err := s.get(path); err != nil {
				failed.Add(1)
				log.Printf("%s %s: %v", s.name, path, err)
			}
		})
	}
}

func (s service) get(path string) error {
	request, err := http.NewRequest(http.MethodGet, "http://"+*traefik+path, nil)
	if err != nil {
		return err
	}
	request.Host = s.name + ".example.test"
	request.Header.Set("User-Agent", *agent)
	if s.Scheme != "" {
		request.Header.Set("Authorization", s.Scheme+" "+*token)
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}
