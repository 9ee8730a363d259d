package lists

import (
	"slices"
	"strconv"
	"testing"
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
