package main

import (
	"errors"
	"io/fs"
	"path/filepath"
)

const (
	confirmed      = "confirmed"
	fromProduction = "from production"
	noValues       = "no values"
)

// values are those of the container with the application's name. nil: not known, or not set.
type values struct {
	Outcome string `json:"outcome"`
	// Reported is the outcome in the words of report.json; empty without one.
	Reported string `json:"reported_outcome"`
	resources
	// Rate and SoakCPU are of the confirming soak.
	Rate    *float64 `json:"tested_hits_per_second"`
	SoakCPU *float64 `json:"soak_cpu_millicores"`
	// Forecast is the growth of memory that the result has printed, in bytes per hour.
	Forecast *float64 `json:"forecast_bytes_per_hour"`
}

type resources struct {
	CPURequest    *float64 `json:"cpu_request_millicores"`
	MemoryRequest *float64 `json:"memory_request_bytes"`
	MemoryLimit   *float64 `json:"memory_limit_bytes"`
}

// report is the little that is needed of reports/schema.json.
type report struct {
	Result struct {
		Outcome  string
		Verified bool
		Settings []struct {
			Container string
			resources
		}
		Untested *proposal
	}
	Trials []struct {
		Step    struct{ Purpose string }
		Verdict struct {
			Judgement string
			Growth    []growth
		}
		Observation observation
	}
}

type growth struct {
	Container, Trend string
	PerHour          *float64 `json:"per_hour"`
}

type proposal struct {
	Missing string
	Values  []struct {
		Container, Resource, Setting string
		New                          *float64
	}
}

type observation struct {
	Load struct {
		Offered *float64 `json:"offered_hits_per_second"`
	}
	Containers []struct {
		Container string
		Cores     *float64 `json:"cpu_cores"`
	}
}

// readValues reads the report in the folder in which tune ran.
func readValues(work, container string) (values, error) {
	var r report
	err := readJSON(filepath.Join(work, "plimsoll-report/latest/report.json"), &r)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return values{}, err
	}
	v := values{Outcome: noValues, Reported: r.Result.Outcome}
	switch p := r.Result.Untested; {
	case p != nil && p.Missing == "":
		v.Outcome, v.resources = fromProduction, p.of(container)
	case r.Result.Verified:
		v.Outcome = confirmed
		for _, s := range r.Result.Settings {
			if s.Container == container {
				v.resources = s.resources
			}
		}
		for _, t := range r.Trials {
			if t.Step.Purpose == "confirm" && t.Verdict.Judgement == "pass" {
				v.Rate, v.SoakCPU = t.Observation.Load.Offered, t.Observation.meanMilliCPU(container)
			}
			for _, g := range t.Verdict.Growth {
				if g.Container == container && g.Trend == "slow" {
					v.Forecast = g.PerHour
				}
			}
		}
	}
	return v, nil
}

func (p proposal) of(container string) resources {
	all := map[string]*float64{}
	for _, v := range p.Values {
		if v.Container == container {
			all[v.Resource+" "+v.Setting] = v.New
		}
	}
	return resources{all["cpu request"], all["memory request"], all["memory limit"]}
}

// meanMilliCPU is that of one replica.
func (o observation) meanMilliCPU(container string) *float64 {
	var sum, replicas float64
	for _, c := range o.Containers {
		if c.Container == container && c.Cores != nil {
			sum, replicas = sum+*c.Cores, replicas+1
		}
	}
	if replicas == 0 {
		return nil
	}
	return new(1000 * sum / replicas)
}
