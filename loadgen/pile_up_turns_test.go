package loadgen

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"
)

// pool returns a server that reads whole requests, as a proxy does, and gives each to one of its workers. It has two
// workers. If requests have waited for one without a break for the time of growsAfter, it starts enough for all.
func pool(t *testing.T, growsAfter time.Duration) *httptest.Server {
	const most, page = 16, 100 * time.Millisecond
	idle := make(chan struct{}, most)
	start := func(workers int) {
		for range workers {
			idle <- struct{}{}
		}
	}
	start(2)
	grow := sync.OnceFunc(func() { start(most - 2) })
	var mu sync.Mutex
	var inFlight int
	var busySince time.Time
	count := func(change int) {
		mu.Lock()
		defer mu.Unlock()
		if inFlight == 0 {
			busySince = time.Now()
		}
		inFlight += change
		if time.Since(busySince) >= growsAfter {
			grow()
		}
	}
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		count(1)
		worker := <-idle
		time.Sleep(page)
		idle <- worker
		count(-1)
	}))
	t.Cleanup(server.Close)
	return server
}

func TestPileUpTellsAFixedPoolFromOneThatGrows(t *testing.T) {
	for name, c := range map[string]struct {
		growsAfter time.Duration
		inTurns    bool
	}{
		"fixed":              {time.Hour, true},
		"grows if kept busy": {2 * time.Second, false}, // 16 requests at once take 0.8 s
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pace := quickPace()
			pace.control = 0
			pace.connect = 50 * time.Millisecond
			pace.busy = 3 * time.Second
			steps := pileUpAt(t.Context(), t, pileUpPlan(pool(t, c.growsAfter).URL, 16), pace).PileUp.Steps
			if last := steps[len(steps)-1]; !last.KeptBusy || last.InTurns != c.inTurns || last.Answered != 16 {
				t.Errorf("%+v", steps)
			}
		})
	}
}

func TestWhichPathsNameFiles(t *testing.T) {
	for target, want := range map[string]bool{"/a/style.CSS?v=1": true, "/page.php?as=x.css": false, "/": false} {
		if namesFile(target) != want {
			t.Errorf("%s: %v", target, !want)
		}
	}
}
