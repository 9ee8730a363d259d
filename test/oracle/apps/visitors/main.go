// Command visitors browses the applications of test/oracle/apps, or those that are named. visit.sh starts it.
//
// It prints each failed hit with its time, and keeps a file of the hits and failures of each application up to date.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
	"github.com/plimsoll/plimsoll/test/oracle/apps/gateway"
)

func main() {
	length := flag.Duration("for", 2*time.Hour, "end after this time")
	services := flag.String("services", "", "NAME=ADDRESS of each Service, with spaces between them")
	file := flag.String("counts", "visitors.json", "file of the counts since the start, written each second")
	flag.Parse()
	apps, err := catalog.Choose(flag.Args())
	if err != nil {
		log.Fatal(err)
	}
	addresses := map[string]string{}
	for service := range strings.FieldsSeq(*services) {
		name, address, _ := strings.Cut(service, "=")
		addresses[name] = address
	}
	for _, app := range apps {
		if addresses[app.Name] == "" {
			log.Fatalf("%s has no Service", app.Name)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, *length)
	defer cancel()

	all := &counts{of: map[string]count{}}
	var visitors sync.WaitGroup
	for _, app := range apps {
		visitors.Go(func() { visit(ctx, app, addresses[app.Name], all) })
	}
	for ctx.Err() == nil {
		all.write(*file)
		time.Sleep(time.Second)
	}
	visitors.Wait()
	all.write(*file)
	for _, app := range apps {
		fmt.Printf("%-10s %6d hits, %d failed\n", app.Name, all.of[app.Name].Hits, all.of[app.Name].Failed)
	}
}

func visit(ctx context.Context, app catalog.App, address string, all *counts) {
	gateway.Gateway{Timeout: 30 * time.Second}.Visit(ctx, app, address, func(hit gateway.Hit) {
		if hit.Err != nil {
			log.Printf("%s %s: %v", app.Name, hit.Path, hit.Err)
		}
		all.add(app.Name, hit.Err != nil)
	})
}

type count struct {
	Hits   int `json:"hits"`
	Failed int `json:"failed"`
}

type counts struct {
	sync.Mutex
	of map[string]count
}

func (c *counts) add(name string, failed bool) {
	c.Lock()
	defer c.Unlock()
	n := c.of[name]
	n.Hits++
	if failed {
		n.Failed++
	}
	c.of[name] = n
}

// write replaces the file at once, so that nobody reads half of it.
func (c *counts) write(file string) {
	c.Lock()
	defer c.Unlock()
	text, err := json.Marshal(c.of)
	if err := errors.Join(err, os.WriteFile(file+".new", text, 0o644), os.Rename(file+".new", file)); err != nil {
		log.Fatal(err)
	}
}
