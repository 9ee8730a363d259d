// Command prove tunes the applications of test/oracle/apps as a new user would, applies the values, watches what
// follows, and prints a table. prove.sh starts it; -table and -list need no cluster.
//
// It keeps APP.json in the folder of the results, and skips the stages that the file has. APP/ beside it holds the
// transcripts, what was printed as the result, and the folder in which plimsoll ran.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/plimsoll/plimsoll/test/oracle/apps/catalog"
)

type options struct {
	plimsoll, kubeconfig, results string
	before, limit, hold, further  time.Duration
	apply, visitors, table        bool
	list                          string
}

func main() {
	var o options
	flag.StringVar(&o.plimsoll, "plimsoll", "bin/plimsoll", "the built program")
	flag.StringVar(&o.kubeconfig, "kubeconfig", "", "that of the user who runs plimsoll; KUBECONFIG is the admin's")
	flag.StringVar(&o.results, "results", ".cache/oracle/ordinary", "folder of the results")
	flag.DurationVar(&o.before, "before", 5*time.Minute, "least time of visits before a tune")
	flag.DurationVar(&o.limit, "limit", 20*time.Minute, "interrupt a tune after this time")
	flag.DurationVar(&o.hold, "hold", 15*time.Minute, "time of visits after apply")
	flag.DurationVar(&o.further, "further", 30*time.Minute, "time of visits after that, if tune has forecast growth")
	flag.BoolVar(&o.apply, "apply", true, "false: end after the tune")
	flag.BoolVar(&o.visitors, "visitors", true, "false: start no visitors, and tune at once")
	flag.BoolVar(&o.table, "table", false, "only print the table")
	flag.StringVar(&o.list, "list", "", "only print the applications' names, their databases, or those untuned")
	flag.Parse()
	log.SetFlags(log.Ltime)
	if err := o.run(flag.Args()); err != nil {
		log.Fatal(err)
	}
}

func (o options) run(names []string) error {
	apps, err := catalog.Choose(names)
	if err != nil {
		return err
	}
	if o.results, err = filepath.Abs(o.results); err != nil {
		return err
	}
	records, err := readRecords(o.results, apps)
	switch {
	case err != nil:
		return err
	case o.list != "":
		return list(o.list, records)
	case !o.table:
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
		defer stop()
		err = errors.Join(o.prove(ctx, records), ctx.Err())
	}
	fmt.Print(table(records))
	return err
}

// list prints one line, for a shell.
func list(what string, records []*record) error {
	if !slices.Contains([]string{"names", "databases", "untuned"}, what) {
		return fmt.Errorf("-list: %q given; allowed: names, databases, untuned", what)
	}
	var names []string
	for _, r := range records {
		switch {
		case what == "names", what == "untuned" && r.Tune == nil:
			names = append(names, r.app.Name)
		case what == "databases" && r.app.Database != "" && !slices.Contains(names, r.app.Database):
			names = append(names, r.app.Database)
		}
	}
	fmt.Println(strings.Join(names, " "))
	return nil
}
