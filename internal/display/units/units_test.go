package units

import (
	"testing"
	"time"

	"github.com/plimsoll/plimsoll/scenarios"
)

func TestUnits(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Number(0), "0"},
		{Number(0.01234), "0.0123"},
		{Number(-3.254), "-3.25"},
		{Number(-0.0000001), "0"},
		{Number(12.04), "12"},
		{Number(1234.4), "1234"},
		{Number(120), "120"},
		{Percent(0), "0%"},
		{Percent(0.314), "31%"},
		{Percent(0.042), "4.2%"},
		{Percent(0.02), "2%"},
		{Percent(0.001), "0.1%"},
		{Percent(0.0042), "0.42%"},
		{Percent(0.00001), "<0.01%"},
		{Percent(0.9951), "99.51%"},
		{Percent(0.9999), "99.99%"},
		{Percent(0.99999), ">99.99%"},
		{Percent(1), "100%"},
		{Percent(-0.25), "-25%"},
		{Time(0), "0 s"},
		{Time(850 * time.Nanosecond), "850 ns"},
		{Time(340 * time.Microsecond), "340 µs"},
		{Time(12_400 * time.Microsecond), "12.4 ms"},
		{Time(-200 * time.Millisecond), "-200 ms"},
		{Time(1240 * time.Millisecond), "1.24 s"},
		{Time(5 * time.Second), "5 s"},
		{Time(200 * time.Second), "3 min 20 s"},
		{Time(5 * time.Minute), "5 min"},
		{Time(59*time.Minute + 59600*time.Millisecond), "1 h"},
		{Time(65 * time.Minute), "1 h 05 min"},
		{Startup(0), "under 1 s"},
		{Startup(2 * time.Second), "2 s"},
		{Rate(199.6), "200/s"},
		{Rate(0.5), "0.5/s"},
		{Cores(0.2431), "243m"},
		{Memory(640 * scenarios.KiB), "640Ki"},
		{Memory(82 * scenarios.MiB), "82Mi"},
		{Memory(93*scenarios.MiB + 420*scenarios.KiB), "93.4Mi"},
		{Memory(3 * scenarios.GiB / 2), "1.5Gi"},
		{Count(1, "trial"), "1 trial"},
		{Count(0, "trial"), "0 trials"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
