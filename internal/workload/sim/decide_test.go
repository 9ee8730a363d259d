package sim

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/trial"
	"github.com/plimsoll/plimsoll/tuner"
)

// BenchmarkDecide times the decision after the longest of 200 searches of a noisy service of one container (two limits) and of
// two (four limits). user-ns/op is the CPU time it took, which other work on the machine hardly changes.
func BenchmarkDecide(b *testing.B) {
	for _, containers := range []int{1, 2} {
		goal, trials := longSearch(b, containers)
		b.Run(fmt.Sprintf("%d limits/%d trials", len(goal.Limits), len(trials)), func(b *testing.B) {
			b.ReportAllocs()
			before := userTime(b)
			for b.Loop() {
				tuner.Decide(goal, trials)
			}
			b.ReportMetric(float64(userTime(b)-before)/float64(b.N), "user-ns/op")
		})
	}
}

func longSearch(b *testing.B, containers int) (goal trial.Goal, longest []trial.Trial) {
	f := file(0.25, 3)
	if containers > 1 {
		proxy := f.Workload.Containers[0]
		proxy.Name = "proxy"
		f.Workload.Containers = append(f.Workload.Containers, proxy)
	}
	goal = trial.NewGoal(f)
	for seed := range uint64(200) {
		f.Workload.Simulated.Seed = seed
		if trials, _ := searched(b, goal, New(f)); len(trials) > len(longest) {
			longest = trials
		}
	}
	return goal, longest
}

// userTime is the CPU time that this process took outside of the kernel.
func userTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano())
}
