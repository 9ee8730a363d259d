// Command tuner measures the search for limits on fleets of simulated services, with the budget that users get.
//
//	go run ./bench/tuner -out rows.json
//
// The search is told neither the noise nor the need. A noise of 5% is the standard deviation of ln(p99) from run to run; that of
// memory is 0.4 of it, that of CPU usage 0.1. docs/evidence.md defines the figures.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string, w io.Writer) error {
	flags := flag.NewFlagSet("tuner", flag.ContinueOnError)
	out := flags.String("out", "", "file for the rows, as a JSON array")
	services := flags.Int("services", 2000, "services at each level of noise")
	seed := flags.Uint64("seed", uint64(time.Now().UnixNano()), "seed of the fleet; fresh and printed unless given")
	show := flags.Int("show", -1, "print the trials of this service and stop")
	hostile := flags.Bool("hostile", false, "-show: of the hostile fleet")
	noise := flags.Float64("noise", 0.1, "-show: the level of noise")
	worst := flags.Int("worst", 0, "list this many services that ended worst")
	growth := flags.Bool("growth", false, "measure only the verdict on growth over a soak")
	memory := flags.Bool("memory", false, "measure only whether memory limits last, on services that fill or leak")
	newServices := flags.Bool("first-day", false, "measure only whether the values of new services fit after 45 minutes")
	kept := flags.Bool("kept", false, "-memory: each service has a generous limit above its request, which stays")
	live := flags.Bool("live", false, "-memory: a live Pod holds as much as the tested one does at first")
	applications := flags.Int("applications", 0, "measure only the search of whole applications, with so many of each size")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if *applications > 0 {
		return measureApplications(w, *applications, *seed, *show)
	}
	if *newServices {
		return measureFirstDay(w, *services, *seed)
	}
	if *memory {
		return measureMemory(w, *services, *seed, *show, *kept, *live)
	}
	if *show >= 0 {
		f := fleets()[0]
		if *hostile {
			f = fleets()[1]
		}
		return showOne(w, f, *seed, *show, *noise)
	}
	if *growth {
		writeText(w, growthRows(*seed, growthRuns))
		return nil
	}
	fmt.Fprintf(w, "seed %d, %d services at each level of noise\n", *seed, *services)
	rows, err := measure(w, *services, *seed, *worst)
	if err != nil {
		return err
	}
	writeText(w, rows)
	if *out == "" {
		return nil
	}
	f, err := os.Create(*out)
	if err != nil {
		return err
	}
	if err := writeJSON(f, rows); err != nil {
		f.Close()
		return err
	}
	return f.Close()
}

// growthRuns is the number of series of each kind.
const growthRuns = 1000

// levels of noise, as the standard deviation of ln(p99).
var levels = []float64{0.05, 0.1, 0.2}

func levelText(noise float64) string { return fmt.Sprintf("noise %.0f%%", noise*100) }

// fleet is one kind of services.
type fleet struct {
	name string
	draw func(*rand.Rand, float64) specimen
	size int // in parts of -services
}

func fleets() []fleet { return []fleet{{"", newSpecimen, 1}, {"hostile, ", newHostile, 2}} }

func measure(w io.Writer, services int, seed uint64, worst int) ([]row, error) {
	rows := []row{plain("seed", float64(seed), ""), plain("services at each level of noise", float64(services), "services")}
	for _, f := range fleets() {
		for level, noise := range levels {
			name := f.name + levelText(noise)
			all := f.specimens(services/f.size, seed, noise)
			endings, err := searchAll(all)
			if err != nil {
				return nil, err
			}
			ours := summarise(endings)
			fmt.Fprintf(w, "%s: %s\n", name, ours.outcomesText())
			listWorst(w, endings, worst)
			rows = append(rows, ours.rowsOf(name, level)...)
			for _, st := range strategies() {
				p := summarise(tryAll(st, all))
				rows = append(rows, plain(name+": "+st.name+": true pass, mean", p.pass, "ratio"))
			}
			if f.name != "" {
				rows = append(rows, traitRows(name, endings)...)
			}
		}
	}
	return append(rows, growthRows(seed, growthRuns)...), nil
}

func traitRows(name string, all []ending) []row {
	var rows []row
	for _, t := range traits() {
		s := summarise(slices.DeleteFunc(slices.Clone(all), func(e ending) bool { return e.specimen.trait != t.name }))
		rows = append(rows, plain(fmt.Sprintf("%s: %s: true pass, mean", name, t.name), s.pass, "ratio"),
			plain(fmt.Sprintf("%s: %s: without values", name, t.name), s.none, "ratio"),
			plain(fmt.Sprintf("%s: %s: recommended above need, median", name, t.name), s.overMedian, "ratio"))
	}
	return rows
}

// specimens draws services that work with ample resources. The same seed draws the same ones at every level of noise.
func (f fleet) specimens(services int, seed uint64, noise float64) []*specimen {
	var all []*specimen
	for i := range services {
		if s := f.draw(rand.New(rand.NewPCG(seed, uint64(i))), noise); s.works() {
			all = append(all, &s)
		}
	}
	return all
}

func searchAll(fleet []*specimen) ([]ending, error) {
	endings := make([]ending, len(fleet))
	errs := make([]error, len(fleet))
	parallel(len(fleet), func(i int) { endings[i], errs[i] = search(fleet[i]) })
	return endings, errors.Join(errs...)
}

func tryAll(st strategy, fleet []*specimen) []ending {
	endings := make([]ending, len(fleet))
	parallel(len(fleet), func(i int) { endings[i] = try(st, fleet[i]) })
	return endings
}

func parallel(n int, do func(i int)) {
	var wg sync.WaitGroup
	workers := runtime.GOMAXPROCS(0)
	for k := range workers {
		wg.Go(func() {
			for i := k; i < n; i += workers {
				do(i)
			}
		})
	}
	wg.Wait()
}

func listWorst(w io.Writer, all []ending, n int) {
	for i, e := range all {
		bad := e.truths == nil || e.cut
		for _, t := range e.truths {
			bad = bad || t.pass < 0.9 || t.derived > 1.5*t.demand
		}
		if bad && n > 0 {
			n--
			fmt.Fprintf(w, "  %d %s %s trials %d cliff %v leaks %v warms %v joint %.2f %v %s\n", i, e.specimen.trait, e.outcome, e.trials, e.specimen.cliff, e.specimen.leaks, e.specimen.warms, e.joint, e.truths, e.why)
		}
	}
}

func showOne(w io.Writer, f fleet, seed uint64, i int, noise float64) error {
	all := f.specimens(i*2+20, seed, noise)
	e, err := search(all[i])
	if err == nil {
		e.show(w)
	}
	return err
}

func (e ending) show(w io.Writer) {
	for _, t := range e.history {
		fmt.Fprintf(w, "%d %s %v %s | %s %s\n", t.Number, t.Step.Purpose, t.Step.Settings, t.Step.Reason, t.Verdict.Judgement, t.Verdict.Why)
	}
	fmt.Fprintln(w, e.outcome, e.why, e.joint, e.truths)
}
