package subject

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestLeastShare(t *testing.T) {
	for _, c := range []struct {
		replicas, pods []int
		share          float64
	}{{[]int{20, 10, 21}, []int{2, 1, 2}, 0.1}, {[]int{3, 2}, []int{3, 2}, 1}, {[]int{4, 4}, []int{1, 1}, 0.25}, {[]int{6, 1}, []int{6, 1}, 1}} {
		if share, pods := leastShare(c.replicas); share != c.share || !slices.Equal(pods, c.pods) {
			t.Errorf("%v: %v on %v", c.replicas, share, pods)
		}
	}
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		replicas := []int{1 + r.IntN(60), 1 + r.IntN(60), 1 + r.IntN(60)}
		share, pods := leastShare(replicas)
		for i, live := range replicas {
			if load := share * float64(live) / float64(pods[i]); load < 0.9999 || load > mostOverload+0.0001 {
				t.Fatalf("%v: a Pod of %v has %v times the load of a live one", replicas, pods, load)
			}
		}
	}
}
