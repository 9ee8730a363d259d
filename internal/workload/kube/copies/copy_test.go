package copies

import "testing"

// The copy runs beside the live Pods, so all of its Pod has to fit into what is free.
func TestRoomInQuota(t *testing.T) {
	for free, want := range map[int64]int64{2000: 1000, 1000: 0} {
		if got := (&Copy{}).RoomInQuota(free, 1000); got != want {
			t.Errorf("%dm are free: room for %dm more, want %dm", free, got, want)
		}
	}
}
