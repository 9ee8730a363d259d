package policy

import (
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// term matches an amount of memory or a percentage in a reason.
var term = regexp.MustCompile(`([\d.]+)(Mi|%)`)

// fromLeftToRight returns the Mi at which a reader arrives who adds each amount and each percentage in turn.
func fromLeftToRight(why string) (sum float64) {
	why, _, _ = strings.Cut(why, "; a heap of") // what a smaller heap would save is no part of the sum
	for _, found := range term.FindAllStringSubmatch(why, -1) {
		number, _ := strconv.ParseFloat(found[1], 64)
		if found[2] == "%" {
			number *= sum / 100
		}
		sum += number
	}
	return sum
}

func TestTheArithmeticOfAReasonGivesItsAmount(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	sometimes := func(mib float64) float64 { return float64(random.IntN(2)) * mib * mi * random.Float64() }
	checked := map[trial.FloorSource]int{}
	for range 500 {
		need := 50 + 300*random.Float64()
		e := Evidence{Searched: memory, Need: figure(need), Used: figure(need), Measured: true}
		e.Files = sometimes(50)
		e.Shared = sometimes(50)
		survival := Survival{Limit: 4096 * mi, Held: need*mi + sometimes(200), Usual: need*mi - sometimes(20)}
		survival.CappedGrowth = sometimes(30)
		survival.Waiting = random.IntN(100)
		if random.IntN(2) == 0 {
			e.Heap = &trial.Heap{Source: "a flag", Least: 300 * mi, Fillable: true}
			survival.FullHeap = true
			survival.Held += 300 * mi
		}
		e.Stall = []*Stall{nil, {}, {Untested: true}, {Survivals: []Survival{survival}}}[random.IntN(4)]
		if random.IntN(3) == 0 {
			e.Production = seen(live(trial.LiveCache, 200))
		}
		sizes := Size(having(scenarios.LowestLimit, 0, 0), e)
		for _, f := range append(sizes.Limit.Floors, sizes.Request.Floors...) {
			if !strings.Contains(f.Why, ", plus ") && !strings.Contains(f.Why, ", and ") {
				continue
			}
			checked[f.Source]++
			// Each term is rounded to a whole Mi, and the amount is rounded up by less than 1%.
			if got := fromLeftToRight(f.Why); math.Abs(got-float64(f.Amount)/mi) > 3+got/100 {
				t.Fatalf("%q gives %.0fMi, but its amount is %dMi", f.Why, got, f.Amount/mi)
			}
		}
	}
	if len(checked) < 5 {
		t.Errorf("only these kinds of reasons were checked: %v", checked)
	}
}
