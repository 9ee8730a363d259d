package scan

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
)

// sizedDays are those that the values come from. The day after them judges the values.
const sizedDays = 14

// recorded is a workload with the memory of the day that no tool has seen.
type recorded struct {
	workload
	lastDay []float64
}

// readTraces makes count workloads of the virtual machines in a month of the Bitbrains trace GWA-T-12, in the order of
// their numbers. It begins again if they run out.
func readTraces(t *testing.T, folder string, count int) (all []recorded) {
	var machines []recorded
	for number := 1; len(machines) < count; number++ {
		text, err := os.ReadFile(filepath.Join(folder, fmt.Sprint(number, ".csv")))
		if errors.Is(err, os.ErrNotExist) {
			break
		}
		must(t, err)
		if machine, ran := machineIn(string(text)); ran {
			machines = append(machines, machine)
		}
	}
	if len(machines) == 0 {
		t.Fatalf("%s has no trace of 15 days in 1.csv and the following files", folder)
	}
	t.Logf("%d workloads follow %d machines", count, len(machines))
	for i := range count {
		w := machines[i%len(machines)]
		w.number(i)
		all = append(all, w)
	}
	return all
}

// machineIn is false unless the machine was on for 15 days.
func machineIn(text string) (w recorded, ran bool) {
	const sized, steps = sizedDays * stepsOfADay, (sizedDays + 1) * stepsOfADay
	lines := strings.Split(text, "\n")
	if w.extend(lines[min(1+*skippedDays*stepsOfADay, len(lines)):], steps); len(w.cores) < steps {
		return w, false
	}
	w.cores, w.bytes, w.lastDay = w.cores[:sized], w.bytes[:sized], w.bytes[sized:]
	return w, slices.Max(w.bytes[:stepsOfADay]) > 0 && slices.Max(w.lastDay) > 0
}

// extend adds rows of a trace until w has so many steps, or the machine is off. It takes the size of the machine for
// today's limits, and half of it for the requests.
func (w *workload) extend(lines []string, steps int) {
	const seconds, cores, hertz, usedHertz, kib, usedKiB = 0, 1, 2, 3, 5, 6
	var first float64
	earlier := len(w.cores)
	for _, line := range lines {
		row := lists.Map(strings.Split(line, ";"), func(field string) float64 {
			number, _ := strconv.ParseFloat(strings.TrimSpace(field), 64)
			return number
		})
		if len(row) <= usedKiB || row[hertz] == 0 || row[kib] == 0 || len(w.cores) == steps {
			break
		}
		first = cmp.Or(first, row[seconds])
		step := min(earlier+int(math.Round((row[seconds]-first)/traceStep.Seconds())), steps-1)
		if step-len(w.cores) > stepsOfADay/4 {
			break
		}
		for len(w.cores) <= step { // a short gap gets the next value
			w.cores = append(w.cores, row[cores]*row[usedHertz]/row[hertz])
			w.bytes = append(w.bytes, 1024*row[usedKiB])
		}
		w.today.CPULimit = max(w.today.CPULimit, scenarios.MilliCPU(1000*row[cores]))
		w.today.MemoryLimit = max(w.today.MemoryLimit, scenarios.Bytes(math.Ceil(row[kib]/1024))*mib)
	}
	w.today.CPURequest, w.today.MemoryRequest = w.today.CPULimit/2, w.today.MemoryLimit/2
}

// number names the workload at a position. 150 share 20 namespaces, and every third has two Pods.
func (w *workload) number(i int) {
	w.namespace, w.name, w.replicas = fmt.Sprint("team-", i*20/150), fmt.Sprint("service-", i), 1
	if i%3 == 0 {
		w.replicas = 2
	}
}

// readWeeks joins the three months of each machine with an even number that ran in all weeks. The rules of apply were
// chosen on the odd ones.
func readWeeks(t *testing.T, folder string, weeks int) (all []workload) {
	const machines, afterGap = 500, "1374098400" // the recording stops for a day in the middle of July
	for number := 2; number <= machines; number += 2 {
		var w workload
		for _, month := range []string{"2013-7", "2013-8", "2013-9"} {
			text, err := os.ReadFile(filepath.Join(folder, month, fmt.Sprint(number, ".csv")))
			must(t, err)
			lines := strings.Split(string(text), "\n")[1:]
			w.extend(slices.DeleteFunc(lines, func(line string) bool { return line < afterGap }), weeks*stepsOfAWeek)
		}
		ran := len(w.bytes) == weeks*stepsOfAWeek
		for week := range slices.Chunk(w.bytes, stepsOfAWeek) {
			ran = ran && slices.Max(week) > 0
		}
		if ran {
			w.number(len(all))
			all = append(all, w)
		}
	}
	return all
}
