package owners

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/plimsoll/plimsoll/internal/lists"
	"github.com/plimsoll/plimsoll/scenarios"
	"github.com/plimsoll/plimsoll/trial"
)

// minimum is for every container if it names none.
type minimum struct {
	trial.Limit
	amount int64
}

const (
	example = `write it like "cpu=200m, memory=512Mi, proxy/cpu=20m"`
	// longestMinimums is in bytes.
	longestMinimums = 4096
	// More cores than mostCores are millicores without their unit.
	mostCores = 64
)

func parseMinimums(text string, containers []string) (all []minimum, err error) {
	if len(text) > longestMinimums {
		return nil, fmt.Errorf("it is longer than %d bytes; %s", longestMinimums, example)
	}
	for _, entry := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == '\n' }) {
		if entry = strings.TrimSpace(entry); entry == "" {
			continue
		}
		m, err := parseMinimum(entry)
		switch {
		case err != nil:
			return nil, err
		case m.Container != "" && containers != nil && !slices.Contains(containers, m.Container):
			return nil, fmt.Errorf("there is no container %q; it has %s", m.Container, strings.Join(containers, ", "))
		case slices.ContainsFunc(all, func(other minimum) bool { return other.Limit == m.Limit }):
			return nil, fmt.Errorf("%q sets a request a second time; keep one of the two", entry)
		}
		all = append(all, m)
	}
	if len(all) == 0 {
		return nil, errors.New("it is empty; " + example)
	}
	return all, nil
}

func parseMinimum(entry string) (m minimum, err error) {
	name, amount, _ := strings.Cut(entry, "=")
	name, amount = strings.TrimSpace(name), strings.TrimSpace(amount)
	if container, resource, named := strings.Cut(name, "/"); named {
		m.Container, name = container, resource
	}
	switch m.Resource = trial.Resource(strings.ToLower(name)); m.Resource {
	case trial.CPU:
		cpu, err := scenarios.ParseMilliCPU(amount)
		if cpu.Cores() > mostCores && !strings.HasSuffix(amount, "m") {
			err = fmt.Errorf("%q asks for that many cores; write it in millicores, like 200m", entry)
		}
		return minimum{m.Limit, int64(cpu)}, err
	case trial.Memory:
		memory, err := scenarios.ParseBytes(amount)
		if memory > 0 && memory < scenarios.MiB {
			err = fmt.Errorf("%q is less than 1Mi; write it with a unit, like 512Mi", entry)
		}
		return minimum{m.Limit, int64(memory)}, err
	}
	return m, fmt.Errorf("%q given; %s", entry, example)
}

// Minimums are those of containers that have these settings today. They raise no limit.
func (d Decision) Minimums(today trial.Settings) (all []trial.Minimum) {
	for _, c := range today {
		for _, r := range []trial.Resource{trial.CPU, trial.Memory} {
			l := trial.Limit{Container: c.Container, Resource: r}
			amount := d.minimumOf(l)
			if amount == 0 {
				continue
			}
			why := fmt.Sprintf("%s asks for %s", d.minimumsBy, r.Text(amount))
			if limit := today.Limit(l); limit > 0 && amount > limit {
				amount, why = limit, why+"; cut to today's limit"
			}
			all = append(all, trial.Minimum{Limit: l, Amount: amount, Why: why})
		}
	}
	return all
}

// minimumOf prefers the entry that names the container.
func (d Decision) minimumOf(l trial.Limit) int64 {
	for _, wanted := range []trial.Limit{l, {Resource: l.Resource}} {
		if m, found := lists.Find(d.minimums, func(m minimum) bool { return m.Limit == wanted }); found {
			return m.amount
		}
	}
	return 0
}
