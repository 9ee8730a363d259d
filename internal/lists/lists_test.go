package lists

import (
	"io"
	"math"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestAppendNew(t *testing.T) {
	if got, want := AppendNew([]int{2, 2}, 1, 2, 3, 1), []int{2, 2, 1, 3}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestMap(t *testing.T) {
	if got, want := Map([]int{2, 1}, strconv.Itoa), []string{"2", "1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Map([]int{}, strconv.Itoa); got != nil {
		t.Errorf("got %#v for no entry, want nil", got)
	}
}

func TestFilter(t *testing.T) {
	all, even := []int{1, 4, 2}, func(n int) bool { return n%2 == 0 }
	if got := Filter(all, even); !slices.Equal(got, []int{4, 2}) || all[0] != 1 {
		t.Errorf("got %v, and %v is left of the list", got, all)
	}
	if got := Filter([]int{1}, even); got != nil {
		t.Errorf("got %#v for no match, want nil", got)
	}
}

func TestSum(t *testing.T) {
	if got := Sum([]string{"ab", "c"}, func(s string) int { return len(s) }); got != 3 {
		t.Errorf("got %d, want 3", got)
	}
}

func TestFind(t *testing.T) {
	even := func(n int) bool { return n%2 == 0 }
	if got, found := Find([]int{1, 4, 2}, even); got != 4 || !found {
		t.Errorf("got %v, %v; want the first match", got, found)
	}
	if got, found := Find([]int{1}, even); got != 0 || found {
		t.Errorf("got %v, %v; want none", got, found)
	}
}

func TestEach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		errs := Each([]error{nil, io.EOF, nil, nil, io.ErrClosedPipe}, 2, func(_ int, err error) error {
			time.Sleep(time.Second)
			return err
		})
		if !slices.Equal(errs, []error{nil, io.EOF, nil, nil, io.ErrClosedPipe}) || time.Since(began) != 3*time.Second {
			t.Errorf("five calls of a second, two at once, took %v and returned %v", time.Since(began), errs)
		}
	})
}

func TestKnownCountsWhatIsNotNaN(t *testing.T) {
	if n := Known([]float64{0, math.NaN(), 2}); n != 2 {
		t.Errorf("got %d, want 2", n)
	}
}
