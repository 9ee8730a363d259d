package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"
)

// forecast compares the growth that tune has forecast with that of the live Pod, in bytes per hour.
type forecast struct {
	// Expected is the forecast, scaled from the tested rate to that of the visitors.
	Expected float64 `json:"expected_bytes_per_hour"`
	Seen     float64 `json:"seen_bytes_per_hour"`
}

// borneOut reports whether memory has grown at half the expected pace or more.
func (f forecast) borneOut() bool { return f.Seen >= f.Expected/2 }

// checkForecast watches the memory of the live Pod for a further while, if tune has forecast that it grows.
func (j *job) checkForecast(ctx context.Context) error {
	if j.Tune.Forecast == nil || j.Tune.Rate == nil || j.crowd == nil || j.further == 0 || j.Forecast != nil {
		return nil
	}
	log.Printf("%s: checking the forecast for %s", j.app.Name, j.further)
	first, err := j.leastMemory(ctx)
	if err != nil {
		return err
	}
	if err := sleep(ctx, j.further-lookFor); err != nil {
		return err
	}
	last, err := j.leastMemory(ctx)
	if err != nil {
		return err
	}
	share := min(j.app.Rate / *j.Tune.Rate, 1)
	j.Forecast = &forecast{Expected: share * *j.Tune.Forecast, Seen: (last - first) / j.further.Hours()}
	return j.save()
}

// lookFor is long enough for a garbage collection.
const lookFor = time.Minute

// leastMemory returns the least anonymous memory of the live container in the time of lookFor.
func (j *job) leastMemory(ctx context.Context) (float64, error) {
	stat, err := j.memoryStat()
	if err != nil {
		return 0, err
	}
	anonymous := regexp.MustCompile(`(?m)^(?:total_rss|anon) (\d+)$`) // cgroup v1 and v2
	least := math.Inf(1)
	for end := time.Now().Add(lookFor); time.Now().Before(end); {
		text, err := os.ReadFile(stat)
		found := anonymous.FindSubmatch(text)
		if found == nil {
			return 0, errors.Join(err, fmt.Errorf("%s has no anonymous memory", stat))
		}
		bytes, err := strconv.ParseFloat(string(found[1]), 64)
		if err := errors.Join(err, sleep(ctx, time.Second)); err != nil {
			return 0, err
		}
		least = min(least, bytes)
	}
	return least, nil
}

// memoryStat returns the path of memory.stat of the application's running container.
func (j *job) memoryStat() (string, error) {
	text, err := kubectl("get", "pods", "-l", "app="+j.app.Name, "-o", "json")
	if err != nil {
		return "", err
	}
	var list struct{ Items []pod }
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return "", err
	}
	for _, p := range list.Items {
		for _, c := range p.Status.ContainerStatuses {
			if c.Name == j.app.Name && c.State.Running != nil {
				return filepath.Join(filepath.Dir(findCounter(filepath.Base(c.ContainerID))), "memory.stat"), nil
			}
		}
	}
	return "", errors.New("no container of it runs")
}

// forecastCell returns the cell of the table.
func forecastCell(r *record) string {
	const mi = 1 << 20
	switch f := r.Forecast; {
	case r.Tune.Forecast == nil:
		return "none"
	case f == nil:
		return fmt.Sprintf("%.0fMi/h, not checked", *r.Tune.Forecast/mi)
	case f.borneOut():
		return fmt.Sprintf("borne out: %.0fMi/h of %.0f", f.Seen/mi, f.Expected/mi)
	default:
		return fmt.Sprintf("NOT borne out: %.0fMi/h of %.0f", f.Seen/mi, f.Expected/mi)
	}
}
