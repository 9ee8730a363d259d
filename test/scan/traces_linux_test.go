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
// their numbers. It begins again if they run out. 150 workloads share 20 namespaces, and every third has two Pods.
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
		w.namespace, w.name, w.replicas = fmt.Sprint("team-", i*20/150), fmt.Sprint("service-", i), 1
		if i%3 == 0 {
			w.replicas = 2
		}
		all = append(all, w)
	}
	return all
}

// machineIn takes the size of the machine for today's limits, and half of it for the requests. ran is false unless the
// machine was on for 15 days.
func machineIn(text string) (w recorded, ran bool) {
	const seconds, cores, hertz, usedHertz, kib, usedKiB = 0, 1, 2, 3, 5, 6
	const steps = (sizedDays + 1) * stepsOfADay
	var first float64
	lines := strings.Split(text, "\n")
	for _, line := range lines[min(1+*skippedDays*stepsOfADay, len(lines)):] {
		row := lists.Map(strings.Split(line, ";"), func(field string) float64 {
			number, _ := strconv.ParseFloat(strings.TrimSpace(field), 64)
			return number
		})
		if len(row) <= usedKiB || row[hertz] == 0 || row[kib] == 0 || len(w.cores) == steps {
			break
		}
		first = cmp.Or(first, row[seconds])
		step := min(int(math.Round((row[seconds]-first)/traceStep.Seconds())), steps-1)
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
	if len(w.cores) < steps {
		return w, false
	}
	w.today.CPURequest, w.today.MemoryRequest = w.today.CPULimit/2, w.today.MemoryLimit/2
	const sized = sizedDays * stepsOfADay
	w.cores, w.bytes, w.lastDay = w.cores[:sized], w.bytes[:sized], w.bytes[sized:]
	return w, slices.Max(w.bytes[:stepsOfADay]) > 0 && slices.Max(w.lastDay) > 0
}
